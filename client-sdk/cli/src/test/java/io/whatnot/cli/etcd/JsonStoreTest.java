package io.whatnot.cli.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.whatnot.client.Credentials;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The requests of a copy, against a server with scripted answers. */
final class JsonStoreTest {
    private static final String ONE_KEY = "200 {\"kvs\":[{\"key\":\"YQ==\"}]}";

    private final Queue<String> answers = new ConcurrentLinkedQueue<>();
    private final Queue<String> requests = new ConcurrentLinkedQueue<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    JsonStoreTest() throws IOException {
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestHeaders().getFirst("Authorization") + " "
                    + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            String answer = answers.remove();
            byte[] body = answer.substring(4).getBytes(UTF_8);
            exchange.sendResponseHeaders(Integer.parseInt(answer.substring(0, 3)), body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void aPageThatExceedsALimitOfTheStoreIsAskedForWithFewerKeys() throws IOException {
        answers.addAll(List.of("429 {\"message\":\"the answer has too many bytes\"}", ONE_KEY));

        assertThat(first(null)).extracting(Entry::key).isEqualTo(Key.of("a"));
        assertThat(requests).last().asString().endsWith("\"limit\":1}");
    }

    @Test
    void aRequestOutlastsAnElectionAndTheEndOfItsToken() throws IOException {
        answers.addAll(List.of(
                "200 {\"token\":\"old\"}",
                "503 {\"message\":\"etcdserver: no leader\"}",
                "401 {\"message\":\"etcdserver: invalid auth token\"}",
                "200 {\"token\":\"new\"}",
                ONE_KEY));

        assertThat(first(Credentials.password("reader", "a\"b"))).isNotNull();
        assertThat(requests).first().isEqualTo("null {\"name\":\"reader\",\"password\":\"a\\\"b\"}");
        assertThat(requests).last().asString().startsWith("new ");
    }

    @Test
    void aServerThatIsNoEtcdIsNamedWithTheWayOut() {
        answers.addAll(
                List.of("404 page not found", "200 <html>", "200 {\"kvs\":[", "200 {\"kvs\":[{\"key\":\"?\"}]}"));

        assertThatThrownBy(() -> first(null)).hasMessageContaining("with --enable-grpc-gateway");
        assertThatThrownBy(() -> first(null)).hasMessageEndingWith("is not JSON. Check --from");
        assertThatThrownBy(() -> first(null)).hasMessageEndingWith("is not JSON. Check --from");
        assertThatThrownBy(() -> first(null)).hasMessageEndingWith("has Base64. Check the URLs");
    }

    private @Nullable Entry first(@Nullable Credentials credentials) throws IOException {
        Side side = Side.of(Side.Role.SOURCE, "127.0.0.1:" + server.getAddress().getPort(), null, credentials);
        return new Cursor(new JsonStore(new Calls(side, Duration.ofMinutes(2))), KeyRange.ALL, Source.NOW).next();
    }
}
