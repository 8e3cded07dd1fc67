package io.whatnot.node.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.protocol.v1.V1;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Whether the node is fine, for load balancers and Kubernetes. {@code /livez} answers as long as the process can: a node that can't go on ends by itself, so
 * there is nothing else to restart it for. {@code /readyz} is 503 while the node serves no clients, and {@code /healthz} says why.
 */
final class HealthChecks {
    private final Engine engine;
    private final Supplier<V1.StatusReply> status;

    HealthChecks(Engine engine, Supplier<V1.StatusReply> status) {
        this.engine = engine;
        this.status = status;
    }

    void addTo(Routes routes) {
        routes.open("/livez", exchange -> exchange.json(HttpResponseStatus.OK, "{\"live\":true}"));
        routes.open("/readyz", exchange -> {
            boolean isReady = engine.problem().isEmpty();
            exchange.json(status(isReady), "{\"ready\":" + isReady + "}");
        });
        routes.open("/healthz", this::health);
    }

    private static HttpResponseStatus status(boolean isReady) {
        return isReady ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
    }

    /** What a new node waits for, which the general problem does not say. */
    private static String problem(String role, String general) {
        return switch (role) {
            case "founding" -> "it waits until it can reach all other nodes of the new cluster";
            case "joining" -> "it waits to be added: run \"whatnot member add\" with its endpoint for other nodes";
            default -> general;
        };
    }

    private void health(Exchange exchange) {
        V1.StatusReply now = status.get();
        Optional<String> problem = engine.problem().map(general -> problem(now.getRole(), general));
        exchange.json(status(problem.isEmpty()), Json.object(json -> {
            json.writeBooleanProperty("ready", problem.isEmpty());
            problem.ifPresent(why -> json.writeStringProperty("problem", why));
            json.writeStringProperty("node", now.getNode());
            json.writeStringProperty("role", now.getRole());
        }));
    }
}
