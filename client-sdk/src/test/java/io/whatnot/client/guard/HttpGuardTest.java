package io.whatnot.client.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service that holds a price, and processes that change it under a lease. */
@Timeout(60)
final class HttpGuardTest {
    private final NamespaceManager whatnot = NamespaceManager.local();
    private final Namespace shop = whatnot.namespace("shop");
    private final HttpGuard guard = new HttpGuard();
    private final HttpClient http = HttpClient.newHttpClient();
    private HttpServer server;
    private volatile String price = "100";

    /** The tokens of an elastic cluster, of which a floating-point number can't tell neighbours apart. */
    @BeforeEach
    void raiseTokens() throws InterruptedException {
        whatnot.admin().raiseTokensAbove(8_700L << 44);
    }

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/guarded", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            try {
                guard.run(exchange.getRequestHeaders().getFirst(HttpGuard.HEADER), () -> price = body);
                answer(exchange, 200, "");
            } catch (IllegalArgumentException e) {
                answer(exchange, 400, String.valueOf(e.getMessage()));
            } catch (WhatnotException e) {
                answer(exchange, 409, String.valueOf(e.getMessage()));
            } catch (Exception e) {
                answer(exchange, 500, e.toString());
            }
        });
        server.createContext("/open", exchange -> {
            price = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            answer(exchange, 200, "");
        });
        server.start();
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @AfterEach
    void close() {
        server.stop(0);
        whatnot.close();
    }

    private HttpResponse<String> put(String path, String newPrice, LeaseContext lease) throws Exception {
        URI uri = URI.create("http://localhost:" + server.getAddress().getPort() + path);
        return http.send(
                HttpRequest.newBuilder(uri)
                        .header(HttpGuard.HEADER, lease.token().toString())
                        .PUT(HttpRequest.BodyPublishers.ofString(newPrice))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private LeaseContext lease(String process) throws InterruptedException {
        return shop.lease("/price").owner(process).acquire();
    }

    @Test
    void withoutTheGuardAnUpdateIsLost() throws Exception {
        LeaseContext sleeper = lease("sleeper");
        whatnot.admin().revoke(sleeper.id());
        put("/open", "150", lease("other"));
        put("/open", "101", sleeper);
        assertThat(price).isEqualTo("101");
    }

    @Test
    void withTheGuardNoUpdateIsLost() throws Exception {
        LeaseContext sleeper = lease("sleeper");
        assertThat(put("/guarded", "120", sleeper).statusCode()).isEqualTo(200);
        whatnot.admin().revoke(sleeper.id());
        assertThat(put("/guarded", "150", lease("other")).statusCode()).isEqualTo(200);
        HttpResponse<String> refused = put("/guarded", "101", sleeper);
        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("your token is " + sleeper.token() + ": your lease is lost");
        assertThat(price).isEqualTo("150");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "0", "-5", "1.5", "99999999999999999999"})
    void aHeaderThatIsNoTokenIsRefused(String header) {
        assertThatThrownBy(() -> guard.run(header, () -> price = "0"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("Whatnot-Token is ")
                .hasMessageContaining("send lease.token()");
        assertThat(price).isEqualTo("100");
    }

    @Test
    void aRequestWithoutTheHeaderIsRefused() {
        assertThatThrownBy(() -> guard.run(null, () -> price = "0"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("the request has no header Whatnot-Token; send lease.token()");
    }
}
