package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class HealthHandlerTest {
    private final NamespaceManager whatnot = NamespaceManager.local();
    private final HttpClient client = HttpClient.newHttpClient();

    @SuppressWarnings("NullAway.Init")
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/health", new HealthHandler(whatnot));
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        whatnot.close();
    }

    private HttpResponse<String> ask(String method, String path) throws IOException, InterruptedException {
        URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
        return client.send(
                HttpRequest.newBuilder(address)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                BodyHandlers.ofString());
    }

    @Test
    void aClientThatIsServedIsHealthyAndAClosedOneIsNot() throws Exception {
        await().untilAsserted(
                        () -> assertThat(ask("GET", "/health").statusCode()).isEqualTo(200));
        assertThat(ask("GET", "/health").body()).isEqualTo("{\"healthy\":true}");
        assertThat(ask("HEAD", "/health").statusCode()).isEqualTo(200);

        whatnot.close();

        assertThat(ask("GET", "/health").statusCode()).isEqualTo(503);
        assertThat(ask("GET", "/health").body()).isEqualTo("{\"healthy\":false,\"problem\":\"this client is closed\"}");
        assertThat(ask("HEAD", "/health").statusCode()).isEqualTo(503);
        assertThat(ask("HEAD", "/health").body()).isEmpty();
    }

    @Test
    void aClientThatReachesNoNodeSaysSo() throws Exception {
        try (NamespaceManager unreachable = NamespaceManager.connect("127.0.0.1:1")) {
            server.createContext("/unreachable", new HealthHandler(unreachable));
            await().untilAsserted(() ->
                    assertThat(ask("GET", "/unreachable").body()).contains("\"problem\":", "127.0.0.1:1"));
            assertThat(ask("GET", "/unreachable").statusCode()).isEqualTo(503);

            server.createContext("/ready", HealthHandler.readiness(unreachable));
            server.createContext("/live", HealthHandler.liveness(unreachable));
            assertThat(ask("GET", "/ready").statusCode()).isEqualTo(503);
            assertThat(ask("GET", "/live").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void otherMethodsAreRefused() throws Exception {
        for (String method : new String[] {"POST", "PUT", "DELETE"}) {
            HttpResponse<String> refused = ask(method, "/health");
            assertThat(refused.statusCode()).isEqualTo(405);
            assertThat(refused.headers().firstValue("Allow")).contains("GET, HEAD");
        }
    }

    @Test
    @SuppressWarnings("NullAway") // as a caller without such a check does
    void aHandlerNeedsAManager() {
        assertThatThrownBy(() -> new HealthHandler(null)).hasMessage("manager must not be null");
    }
}
