package io.whatnot.cli.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.whatnot.client.Credentials;
import io.whatnot.core.input.Secrets;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * Sends requests to one side's JSON API. It logs in, and repeats a request at the next member while a member or the
 * leader is missing. So each request must be safe to repeat.
 */
final class Calls {
    static final int ANSWER_BYTES_MAX = 16 << 20;

    private static final int HTTP_TOO_MANY_REQUESTS = 429;
    private static final long PAUSE_MILLIS = 200;
    private static final int CONNECT_MILLIS_MAX = 5_000;
    private static final int QUOTED_CHARACTERS_MAX = 400;
    /** A server at a wrong port may list all its routes. */
    private static final int NOT_FOUND_CHARACTERS_MAX = 60;

    private final Side side;
    private final Duration timeout;
    private @Nullable SSLSocketFactory sockets;
    private int member;
    private boolean hasAnswered;

    /** Null before the login; empty if the store has no users. */
    private @Nullable String token;

    /** An answer is larger than {@link #ANSWER_BYTES_MAX}. */
    static final class TooLarge extends IOException {
        private static final long serialVersionUID = 1;

        TooLarge(String message) {
            super(message);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    private record Response(int status, byte[] body) {}

    /** @param timeout the time to wait for an answer, and to repeat a request */
    Calls(Side side, Duration timeout) throws IOException {
        this.side = side;
        this.timeout = timeout;
        if (side.urls().stream().anyMatch(url -> url.getScheme().equals("https"))) {
            sockets = side.sockets();
        }
    }

    Answer get(String route) throws IOException {
        return answerIn(send(route, null, ""));
    }

    Answer post(String route, String json) throws IOException {
        Response response = send(route, json, token());
        if (response.status == HttpURLConnection.HTTP_UNAUTHORIZED && side.credentials() != null) {
            token = null; // it has expired, or another member gave it
            response = send(route, json, token());
        }
        return answerIn(response);
    }

    /** For messages. */
    String name() {
        return side.role().title + " " + side.urls().get(member);
    }

    private String token() throws IOException {
        if (side.credentials() instanceof Credentials.Token tokens) {
            return Secrets.clean(tokens.tokens().get());
        }
        if (token == null) {
            token = side.credentials() instanceof Credentials.Password password ? logIn(password) : "";
        }
        return token;
    }

    private String logIn(Credentials.Password login) throws IOException {
        String json =
                "{\"name\":" + quoted(login.user()) + ",\"password\":" + quoted(Secrets.clean(login.password())) + "}";
        try {
            return answerIn(send("/v3/auth/authenticate", json, "")).at("token").text();
        } catch (Refusal refusal) {
            if (refusal.says(Refusal.NO_AUTHENTICATION)) {
                return "";
            }
            throw refusal;
        }
    }

    private static String quoted(String text) {
        StringBuilder json = new StringBuilder("\"");
        JsonStringEncoder.getInstance().quoteAsString(text, json);
        return json.append('"').toString();
    }

    /** A side that has never answered gets one try at each member: its URL is probably wrong. */
    private Response send(String route, @Nullable String json, String token) throws IOException {
        long began = System.nanoTime();
        for (int tries = 1; ; tries++) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted");
            }
            boolean mayGiveUp = tries >= side.urls().size();
            try {
                Response response = exchange(side.urls().get(member).resolve(route), json, token);
                hasAnswered = true;
                if (!isTemporary(response) || (mayGiveUp && isOver(began))) {
                    return response;
                }
            } catch (TooLarge e) {
                throw e;
            } catch (IOException e) {
                if (mayGiveUp && (!hasAnswered || isOver(began))) {
                    throw new IOException(name() + " " + Advice.onSilence(side, e, hasAnswered), e);
                }
            }
            member = (member + 1) % side.urls().size();
            pause();
        }
    }

    private boolean isOver(long beganNanos) {
        return System.nanoTime() - beganNanos > timeout.toNanos();
    }

    /** A full store answers with the same status as a busy one. */
    private static boolean isTemporary(Response response) {
        return response.status == HttpURLConnection.HTTP_UNAVAILABLE
                || response.status == HttpURLConnection.HTTP_GATEWAY_TIMEOUT
                || (response.status != HttpURLConnection.HTTP_OK
                        && errorIn(response).contains("too many requests"));
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Response exchange(URI url, @Nullable String json, String token) throws IOException {
        HttpURLConnection http = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
        if (http instanceof HttpsURLConnection https && sockets != null) {
            https.setSSLSocketFactory(sockets);
        }
        int timeoutMillis = (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
        http.setConnectTimeout(Math.min(timeoutMillis, CONNECT_MILLIS_MAX));
        http.setReadTimeout(timeoutMillis);
        http.setInstanceFollowRedirects(false);
        http.setRequestProperty("Accept", "application/json");
        if (!token.isEmpty()) {
            http.setRequestProperty("Authorization", token);
        }
        if (json != null) {
            http.setRequestProperty("Content-Type", "application/json");
            http.setDoOutput(true);
            try (OutputStream out = http.getOutputStream()) {
                out.write(json.getBytes(UTF_8));
            }
        }
        int status = http.getResponseCode();
        try (InputStream in =
                status < HttpURLConnection.HTTP_BAD_REQUEST ? http.getInputStream() : http.getErrorStream()) {
            byte[] body = in == null ? new byte[0] : in.readNBytes(ANSWER_BYTES_MAX + 1);
            if (body.length > ANSWER_BYTES_MAX) {
                http.disconnect();
                throw new TooLarge(name() + " has answered with more than " + (ANSWER_BYTES_MAX >> 20) + " MiB");
            }
            return new Response(status, body);
        }
    }

    private Answer answerIn(Response response) throws IOException {
        if (response.status != HttpURLConnection.HTTP_OK) {
            String error = errorIn(response);
            throw new Refusal(
                    name() + " answered \"" + error + "\"" + Advice.onRefusal(side, response.status, error),
                    response.status == HTTP_TOO_MANY_REQUESTS);
        }
        return Answer.parse(response.body)
                .orElseThrow(() -> new IOException(
                        name() + " answered with something that is not JSON. Check " + side.role().urlOption));
    }

    private static String errorIn(Response response) {
        Optional<String> message =
                Answer.parse(response.body).map(error -> error.at("message").text());
        String text = message.filter(said -> !said.isEmpty())
                .orElseGet(() -> ("HTTP " + response.status + " " + new String(response.body, UTF_8)).strip());
        int most =
                response.status == HttpURLConnection.HTTP_NOT_FOUND ? NOT_FOUND_CHARACTERS_MAX : QUOTED_CHARACTERS_MAX;
        return text.length() > most ? text.substring(0, most) + "..." : text;
    }
}
