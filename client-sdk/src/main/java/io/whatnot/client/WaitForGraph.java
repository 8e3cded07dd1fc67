package io.whatnot.client;

import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The graph of waiting requests at one revision. It has an edge from each waiting request to the leases and earlier requests that
 * block it; of many, only the first few. A cycle that contains no pool with several slots is a deadlock. The cluster breaks
 * deadlocks, unless deadlock detection is disabled.
 *
 * @param revision the revision
 * @param edges the edges, in the order of the requests
 */
public record WaitForGraph(Revision revision, List<Edge> edges) {
    /** The graph. */
    public WaitForGraph {
        edges = List.copyOf(edges);
    }

    /**
     * An edge: a request waits.
     *
     * @param request the waiting request
     * @param blocker the lease or earlier request that blocks it
     */
    public record Edge(Blocker request, Blocker blocker) {}

    /** The graph for a result of {@link Namespace#locks}. */
    public static WaitForGraph of(Result.Locks locks) {
        List<Edge> edges = new ArrayList<>();
        for (Result.Waiting waiting : locks.waiting()) {
            waiting.blockers().forEach(blocker -> edges.add(new Edge(waiting.request(), blocker)));
        }
        return new WaitForGraph(locks.revision(), edges);
    }

    /** The graph for a session, from a result of {@link Admin#sessionTrace}. */
    public static WaitForGraph of(Result.SessionTrace trace) {
        List<Edge> edges = new ArrayList<>();
        for (Result.Traced request : trace.requests()) {
            request.blockers().forEach(blocker -> edges.add(new Edge(request.request(), blocker)));
        }
        return new WaitForGraph(trace.revision(), edges);
    }

    /**
     * The graph in the DOT language of Graphviz. Its nodes are owners. A solid edge leads to the holder of a lease, a dashed edge
     * to an earlier request in the queue.
     */
    public String toDot() {
        Map<String, String> owners = new LinkedHashMap<>();
        StringBuilder lines = new StringBuilder();
        for (Edge edge : edges) {
            owners.putIfAbsent(owner(edge.request), label(edge.request));
            owners.putIfAbsent(owner(edge.blocker), label(edge.blocker));
            lines.append("  ")
                    .append(quoted(owner(edge.request)))
                    .append(" -> ")
                    .append(quoted(owner(edge.blocker)))
                    .append(" [label=")
                    .append(quoted(edge.request.target()
                            + (edge.blocker.waiting() ? " behind " : " held as ")
                            + edge.blocker.target()
                            + (edge.blocker.caching() == Caching.RECALLED ? ", recalled" : "")))
                    .append(edge.blocker.waiting() ? ", style=dashed];\n" : "];\n");
        }
        StringBuilder dot = new StringBuilder("digraph waits {\n  node [shape=box];\n");
        owners.forEach((owner, label) -> dot.append("  ")
                .append(quoted(owner))
                .append(" [label=")
                .append(quoted(label))
                .append("];\n"));
        return dot.append(lines).append("}\n").toString();
    }

    /** What tells owners apart: those without a label are each one of their own. */
    private static String owner(Blocker of) {
        return of.id().session() + "/" + (of.owner().isEmpty() ? "#" + of.id().sequence() : of.owner());
    }

    private static String label(Blocker of) {
        return of.holder()
                + (of.owner().isEmpty() ? "" : " " + of.owner())
                + (of.label().isEmpty() ? "" : ": " + of.label());
    }

    private static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                quoted.append('\\').append(c);
            } else {
                quoted.append(Character.isISOControl(c) ? ' ' : c);
            }
        }
        return quoted.append('"').toString();
    }
}
