package io.whatnot.node.port.etcd.json;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The health checks at etcd's paths. Each answers from the node's own knowledge, and needs no credentials. */
public final class HealthPages {
    /**
     * What the node says about itself.
     *
     * @param problem why it can't serve calls now; empty if it can
     * @param ownReadsProblem the same for serializable reads, which need no leader
     * @param isFull whether it refuses writes for lack of space
     */
    public record Node(
            Supplier<Optional<String>> problem,
            Supplier<Optional<String>> ownReadsProblem,
            BooleanSupplier isFull,
            BooleanSupplier isLearner) {}

    /** A check at {@code GROUP/NAME}. If it is essential, the group's own path fails with it. */
    private record Check(String group, String name, boolean isEssential, Supplier<Optional<String>> problem) {}

    private final Node node;
    private final List<Check> checks;

    public HealthPages(Node node) {
        this.node = node;
        this.checks = List.of(
                new Check("/livez", "serializable_read", true, Optional::empty), // a restart would not help
                new Check("/readyz", "data_corruption", true, Optional::empty), // a node whose state differs stops
                new Check("/readyz", "serializable_read", true, node.ownReadsProblem),
                new Check("/readyz", "linearizable_read", true, node.problem),
                new Check("/readyz", "non_learner", false, this::learning)); // a learner serves all calls
    }

    private Optional<String> learning() {
        return node.isLearner.getAsBoolean() ? Optional.of("this node is a learner") : Optional.empty();
    }

    /**
     * The response at a path; null if it is no health check.
     *
     * @param query the parts of the query, such as {@code exclude=NOSPACE}
     */
    @Nullable
    FullHttpResponse at(String path, List<String> query) {
        if (path.equals("/health")) {
            return health(query);
        }
        List<Check> asked = checks.stream()
                .filter(check ->
                        path.equals(check.group + "/" + check.name) || (path.equals(check.group) && check.isEssential))
                .toList();
        if (asked.isEmpty()) {
            return null;
        }
        StringBuilder lines = new StringBuilder();
        boolean isWell = true;
        for (Check check : asked) {
            if (!path.equals(check.group) || !query.contains("exclude=" + check.name)) {
                Optional<String> problem = check.problem.get();
                isWell &= problem.isEmpty();
                lines.append(problem.map(why -> "[-]" + check.name + " failed: " + why)
                                .orElse("[+]" + check.name + " ok"))
                        .append('\n');
            }
        }
        boolean isVerbose = query.stream().anyMatch(part -> part.equals("verbose") || part.startsWith("verbose="));
        String text = (isVerbose || !isWell ? lines : "") + (isWell ? "ok\n" : "");
        return Responses.whole(
                status(isWell), "text/plain; charset=utf-8", Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
    }

    /** With {@code serializable=true}, as in a liveness probe, only the process counts, and not the cluster. */
    private FullHttpResponse health(List<String> query) {
        Optional<String> problem = query.contains("serializable=true") ? Optional.empty() : node.problem.get();
        boolean lacksSpace = !query.contains("exclude=NOSPACE") && node.isFull.getAsBoolean();
        String reason = lacksSpace ? "ALARM NOSPACE" : problem.orElse("");
        return Responses.json(status(reason.isEmpty()), json -> {
            json.writeStringProperty("health", String.valueOf(reason.isEmpty()));
            json.writeStringProperty("reason", reason);
        });
    }

    private static HttpResponseStatus status(boolean isWell) {
        return isWell ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
    }
}
