package io.whatnot.node.port.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.protocol.v1.V1;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Health checks for load balancers and Kubernetes. {@code /livez} succeeds whenever the process can respond: a node
 * that can't continue exits by itself, so there is no other reason to restart it. {@code /readyz} returns 503 while the
 * node serves no clients, and {@code /healthz} gives the reason.
 */
final class HealthChecks {
    private final Engine engine;
    private final Supplier<V1.StatusReply> status;

    HealthChecks(Engine engine, Supplier<V1.StatusReply> status) {
        this.engine = engine;
        this.status = status;
    }

    void addTo(Routes routes) {
        routes.health("/livez", exchange -> exchange.json(HttpResponseStatus.OK, "{\"live\":true}"));
        routes.health("/readyz", exchange -> {
            boolean isReady = engine.problem().isEmpty();
            exchange.json(status(isReady), "{\"ready\":" + isReady + "}");
        });
        routes.health("/healthz", this::health);
    }

    private static HttpResponseStatus status(boolean isReady) {
        return isReady ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
    }

    /** For a new node, replaces the general problem text with what the node is waiting for. */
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
            if (!now.getLeader().getWarning().isEmpty()) {
                json.writeStringProperty("warning", now.getLeader().getWarning());
            }
            if (now.getRecoveryLeftMillis() > 0) {
                json.writeNumberProperty("recoveryLeftMillis", now.getRecoveryLeftMillis());
            }
            json.writeStringProperty("node", now.getNode());
            json.writeStringProperty("role", now.getRole());
        }));
    }
}
