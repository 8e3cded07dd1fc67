package io.whatnot.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Answers health checks over HTTP with {@link NamespaceManager#health}: status 200 and {@code {"healthy":true}}, or status 503
 * and {@code {"healthy":false,"problem":"..."}}. An answer needs no request to the cluster. GET and HEAD are allowed; other
 * methods get status 405.
 *
 * <p>{@link #readiness} and {@link #liveness} answer in the same way, for probes.
 *
 * <p>The problem may contain names of nodes, so don't make it public. Needs the JDK's module {@code jdk.httpserver}.
 */
public final class HealthHandler implements HttpHandler {
    private static final JsonFactory JSON = new JsonFactory();

    private final Supplier<Optional<String>> problem;

    /** Creates a handler for the health of this manager. The manager opens its session now, if it has none. */
    public HealthHandler(NamespaceManager manager) {
        this(() -> manager.health().problem());
        checked(manager).health();
    }

    private HealthHandler(Supplier<Optional<String>> problem) {
        this.problem = problem;
    }

    /** Returns a handler for a readiness probe, which answers with {@link NamespaceManager#readiness}. */
    public static HealthHandler readiness(NamespaceManager manager) {
        checked(manager);
        return new HealthHandler(() -> manager.readiness().problem());
    }

    /** Returns a handler for a liveness probe, which answers with {@link NamespaceManager#liveness}. */
    public static HealthHandler liveness(NamespaceManager manager) {
        checked(manager);
        return new HealthHandler(() -> manager.liveness().problem());
    }

    private static NamespaceManager checked(NamespaceManager manager) {
        return Objects.requireNonNull(manager, "manager must not be null");
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            switch (exchange.getRequestMethod()) {
                case "GET" -> answer(exchange, true);
                case "HEAD" -> answer(exchange, false);
                default -> {
                    exchange.getResponseHeaders().set("Allow", "GET, HEAD");
                    exchange.sendResponseHeaders(405, -1);
                }
            }
        }
    }

    private void answer(HttpExchange exchange, boolean withBody) throws IOException {
        Optional<String> now = problem.get();
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        byte[] body = json(now).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(now.isEmpty() ? 200 : 503, withBody ? body.length : -1);
        if (withBody) {
            exchange.getResponseBody().write(body);
        }
    }

    private static String json(Optional<String> problem) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            json.writeBooleanProperty("healthy", problem.isEmpty());
            problem.ifPresent(why -> json.writeStringProperty("problem", why));
            json.writeEndObject();
        }
        return text.toString();
    }
}
