package io.whatnot.client.internal.peers;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Gives prepared answers for the namespace "prod". scripts/checks/kubernetes checks the same against a real server. */
final class FakeApiServer implements AutoCloseable {
    record Request(String line, String query, String authorization, String body) {}

    final List<Request> requests = new CopyOnWriteArrayList<>();

    private final Map<String, HttpHandler> handlers = new ConcurrentHashMap<>();
    private final HttpServer server;

    FakeApiServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Answers a request such as "GET pods/shop-1". Single quotes in the body stand for double ones. */
    void answer(String line, int code, String body) {
        on(line, exchange -> send(exchange, code, body));
    }

    void fail(String line, int code, String reason, String message) {
        answer(line, code, "{'kind': 'Status', 'reason': '" + reason + "', 'message': '" + message + "'}");
    }

    void on(String line, HttpHandler handler) {
        handlers.put(line, handler);
    }

    void forget(String line) {
        handlers.remove(line);
    }

    Request last() {
        return requests.get(requests.size() - 1);
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath().replaceFirst(".*/namespaces/prod/", "");
        String line = exchange.getRequestMethod() + " " + path;
        requests.add(new Request(
                line,
                String.valueOf(exchange.getRequestURI().getQuery()),
                String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")),
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
        String details = path.replaceFirst("(?:.*/)?(.*)/(.*)", "{'kind': '$1', 'name': '$2'}");
        handlers.getOrDefault(
                        line,
                        each -> send(each, 404, "{'kind': 'Status', 'reason': 'NotFound', 'details': " + details + "}"))
                .handle(exchange);
    }

    private static void send(HttpExchange exchange, int code, String body) throws IOException {
        byte[] bytes = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(code, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
