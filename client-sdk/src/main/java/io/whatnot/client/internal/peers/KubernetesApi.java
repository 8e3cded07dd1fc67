package io.whatnot.client.internal.peers;

import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.wire.CertificateDates;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * Requests to the API server, in one namespace. Each has its own connection, so no thread remains. An outcome counts only if
 * the answer has Kubernetes' own form: a proxy's "404" does not say that an object is gone.
 *
 * <p>A request has 5 s to connect, 5 s until the answer begins, and 5 s until it ends. The answer has up to 64 MiB.
 */
final class KubernetesApi {
    static final int ANSWER_BYTES_MAX = 64 << 20;

    private static final int QUOTE_CHARACTERS_MAX = 400;
    private static final Set<String> STATUS_FIELDS = Set.of("kind", "message", "reason", "details", "name");

    /** A kind of object, and the rule of a role that Whatnot needs for it. */
    enum Resource {
        PODS("Pod", "/api/v1", "pods", "{apiGroups: [\"\"], resources: [pods], verbs: [get, list]}"),
        NODES("Node", "/api/v1", "nodes", "{apiGroups: [\"\"], resources: [nodes], verbs: [get]}"),
        LEASES(
                "Lease",
                "/apis/coordination.k8s.io/v1",
                "leases",
                "{apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create, get, update]}");

        private final String kind;
        private final String group;
        private final String plural;
        private final String rule;

        Resource(String kind, String group, String plural, String rule) {
            this.kind = kind;
            this.group = group;
            this.plural = plural;
            this.rule = rule;
        }
    }

    private record Request(String verb, String method, Resource resource, String name, String query) {}

    private record Answer(int code, Json body, String retryAfter) {
        boolean isStale() {
            return body.textAt("message").contains("Too large resource version");
        }

        boolean isOverloaded() {
            return (code == 429 || code >= 500) && !isStale();
        }

        boolean is(String kind) {
            return code / 100 == 2 && body.textAt("kind").equals(kind);
        }

        boolean failedWith(int expected, String reason) {
            return code == expected && isStatus() && body.textAt("reason").equals(reason);
        }

        boolean isStatus() {
            return body.textAt("kind").equals("Status");
        }

        boolean lacks(Request request) {
            return failedWith(404, "NotFound")
                    && body.textAt("details", "kind").equals(request.resource().plural)
                    && body.textAt("details", "name").equals(request.name());
        }
    }

    private final URI server;
    private final ServiceAccount account;
    private final String namespace;
    private final InstantSource clock;
    private final Duration timeout;
    private final Function<Resource, ApiPause> pauses;

    KubernetesApi(
            URI server,
            ServiceAccount account,
            String namespace,
            InstantSource clock,
            Duration timeout,
            Function<Resource, ApiPause> pauses) {
        this.pauses = pauses;
        this.server = server;
        this.account = account;
        this.namespace = namespace;
        this.clock = clock;
        this.timeout = timeout;
    }

    String namespace() {
        return namespace;
    }

    String host() {
        return server.getHost();
    }

    /** Null if there is no such object. The request names no version, so the server reads the newest. */
    @Nullable
    Json get(Resource resource, String name) throws IOException {
        Request request = new Request("get", "GET", resource, name, "");
        Answer answer = send(request, null, KubernetesApi::isContent);
        if (answer.is(resource.kind)
                && answer.body().textAt("metadata", "name").equals(name)
                && answer.body().has("metadata", "uid")) {
            return answer.body();
        }
        if (answer.lacks(request)) {
            return null;
        }
        throw refusal(request, answer);
    }

    /** A list that has only the properties with the given names, at any depth. */
    Json list(Resource resource, Map<String, String> parameters, Set<String> fields) throws IOException {
        String query = new TreeMap<>(parameters)
                .entrySet().stream()
                        .map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue(), StandardCharsets.UTF_8))
                        .collect(Collectors.joining("&", "?", ""));
        Request request = new Request("list", "GET", resource, "", query);
        Answer answer = send(request, null, name -> fields.contains(name) || STATUS_FIELDS.contains(name));
        if (answer.is(resource.kind + "List")) {
            return answer.body();
        }
        if (answer.failedWith(400, "BadRequest") && parameters.containsKey("labelSelector")) {
            throw new SetupException("Kubernetes refuses the selector \"" + parameters.get("labelSelector") + "\": "
                    + quote(answer) + ". Write it as for kubectl get pods --selector, such as app=shop");
        }
        throw refusal(request, answer);
    }

    /** Returns false if there is an object of that name. */
    boolean create(Resource resource, Map<String, ?> object) throws IOException {
        Request request = new Request("create", "POST", resource, "", "");
        Answer answer = send(request, object, KubernetesApi::isContent);
        if (answer.is(resource.kind) || answer.failedWith(409, "AlreadyExists")) {
            return answer.is(resource.kind);
        }
        throw refusal(request, answer);
    }

    /** Returns false if the stored object is gone, or has another UID or version. */
    boolean update(Resource resource, String name, Map<String, ?> object) throws IOException {
        Request request = new Request("update", "PUT", resource, name, "");
        Answer answer = send(request, object, KubernetesApi::isContent);
        if (answer.is(resource.kind) || answer.failedWith(409, "Conflict") || answer.lacks(request)) {
            return answer.is(resource.kind);
        }
        throw refusal(request, answer);
    }

    private static boolean isContent(String property) {
        return !property.equals("managedFields");
    }

    private Answer send(Request request, @Nullable Map<String, ?> object, Predicate<String> wanted) throws IOException {
        ApiPause pause = pauses.apply(request.resource());
        pause.require();
        Answer answer = exchange(request, object, wanted);
        if (answer.isOverloaded()) {
            pause.begin(String.valueOf(refusal(request, answer).getMessage()), answer.retryAfter());
        } else {
            pause.answered();
        }
        return answer;
    }

    private Answer exchange(Request request, @Nullable Map<String, ?> object, Predicate<String> wanted)
            throws IOException {
        HttpURLConnection connection = open(request);
        try {
            if (object != null) {
                byte[] bytes = Json.write(object);
                connection.setRequestProperty("Content-Type", "application/json");
                connection.setDoOutput(true);
                // Without this, the JDK repeats a write whose answer is lost, and a write that happened looks like a
                // conflict.
                connection.setFixedLengthStreamingMode(bytes.length);
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(bytes);
                }
            }
            return receive(connection, wanted);
        } catch (IOException e) {
            throw failure(request, e);
        } finally {
            connection.disconnect();
        }
    }

    private HttpURLConnection open(Request request) throws IOException {
        String path =
                request.resource().group + (request.resource() == Resource.NODES ? "" : "/namespaces/" + namespace)
                        + "/" + request.resource().plural + (request.name().isEmpty() ? "" : "/" + request.name());
        HttpURLConnection connection = (HttpURLConnection)
                URI.create(server + path + request.query()).toURL().openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(account.sockets());
            secure.setHostnameVerifier(
                    (host, session) -> false); // asked after a mismatch; the application's may accept it
        }
        connection.setRequestMethod(request.method());
        connection.setConnectTimeout((int) timeout.toMillis());
        connection.setReadTimeout((int) timeout.toMillis());
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        connection.setRequestProperty("Connection", "close");
        connection.setRequestProperty("Accept", "application/json");
        connection.setRequestProperty("User-Agent", "whatnot");
        connection.setRequestProperty("Authorization", "Bearer " + account.token());
        return connection;
    }

    private Answer receive(HttpURLConnection connection, Predicate<String> wanted) throws IOException {
        int code = connection.getResponseCode();
        String retryAfter = Objects.requireNonNullElse(connection.getHeaderField("Retry-After"), "");
        InputStream body = code < 400 ? connection.getInputStream() : connection.getErrorStream();
        try {
            return new Answer(code, body == null ? Json.MISSING : Json.read(new Limited(body), wanted), retryAfter);
        } catch (Json.UnreadableException e) {
            if (code / 100 == 2) {
                throw e;
            }
            return new Answer(code, Json.MISSING, retryAfter); // a proxy's page
        }
    }

    private IOException failure(Request request, IOException cause) {
        Optional<String> outdated = CertificateDates.problemOfPeer(cause);
        String why;
        if (cause instanceof SocketTimeoutException) {
            why = "did not answer within " + ReadableDuration.of(timeout)
                    + ". Check its load, and that no NetworkPolicy blocks the way from this pod";
        } else if (cause instanceof Json.UnreadableException) {
            why = "sent an answer that is " + cause.getMessage()
                    + ". Check the address, and that the labels select only the pods of this service";
        } else if (outdated.isPresent()) {
            why = "can't be trusted: " + outdated.get();
        } else if (cause.getCause() instanceof CertificateException
                || String.valueOf(cause.getMessage()).contains("hostname wrong")) {
            return new SetupException(
                    cannot(request) + "has a certificate that is not valid for this address and "
                            + account.folder().resolve("ca.crt") + " (" + cause.getMessage() + "). Check both",
                    cause);
        } else {
            why = "is not reachable (" + cause + "). Check that it runs, and that this pod may connect to it";
        }
        return new IOException(cannot(request) + why, cause);
    }

    private IOException refusal(Request request, Answer answer) {
        String start = cannot(request);
        if (answer.code() == 401) {
            return new IOException(start + "refuses the token in " + account.folder()
                    + ". A token ends with its pod or its service account; check that both exist");
        }
        if (!answer.isStatus()) {
            return new IOException(start + "answered with HTTP status " + answer.code()
                    + ", but not in the form of Kubernetes. Check the address, and any proxy on the way");
        }
        if (answer.code() == 403) {
            return new SetupException(start + "forbids it: " + quote(answer)
                    + ". The pod's service account needs a Role and a RoleBinding with this rule: "
                    + request.resource().rule);
        }
        if (answer.isStale()) {
            return stale();
        }
        return new IOException(start + "answered with HTTP status " + answer.code() + ": " + quote(answer)
                + (answer.isOverloaded()
                        ? ". Check the health and the load of the control plane"
                        : ". Check the address and the namespace"));
    }

    /** The failure for an answer that is older than what an instance has already seen. */
    private IOException stale() {
        return new IOException("The Kubernetes API at " + server + " is stale: it is behind a version that an instance"
                + " has seen. Check the health of the control plane, and that no cache is on the way");
    }

    private String cannot(Request request) {
        return "Can't " + request.verb() + " " + request.resource().plural
                + (request.name().isEmpty() ? "" : "/" + request.name()) + " in the namespace " + namespace
                + ": the Kubernetes API at " + server + " ";
    }

    private static String quote(Answer answer) {
        String message = answer.body().textAt("message").replaceAll("\\p{Cntrl}+", " ");
        return message.substring(0, Math.min(message.length(), QUOTE_CHARACTERS_MAX));
    }

    /** Ends an answer that is too long, or that trickles in: the socket's time-out covers only a single read. */
    private final class Limited extends FilterInputStream {
        private Instant deadline = Instant.MAX;
        private long bytes;

        Limited(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (bytes == 0) { // not earlier: a new JVM with little CPU needs seconds to load TLS and the parser
                deadline = clock.instant().plus(timeout);
            } else if (clock.instant().isAfter(deadline)) {
                throw new SocketTimeoutException("the answer is not complete");
            }
            int count = super.read(buffer, offset, length);
            bytes += Math.max(0, count);
            if (bytes > ANSWER_BYTES_MAX) {
                throw new Json.UnreadableException("larger than the limit of " + (ANSWER_BYTES_MAX >> 20) + " MiB");
            }
            return count;
        }
    }
}
