package io.whatnot.cli.bench;

import io.whatnot.client.NodeStatus;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * What a node has used during a measurement. What its platform does not report is empty.
 *
 * @param node its name
 * @param isLeader whether it led at the end
 * @param cpuMicros processor time
 * @param contextSwitches how often one of its threads waited
 * @param entries applied entries of the log
 * @param requests applied requests in these entries
 */
record NodeCost(
        String node,
        boolean isLeader,
        OptionalLong cpuMicros,
        OptionalLong contextSwitches,
        OptionalLong entries,
        OptionalLong requests) {
    static NodeCost between(NodeStatus before, NodeStatus after) {
        return new NodeCost(
                after.node(),
                after.role().equals("leader"),
                difference(before, after, "process_cpu_micros"),
                difference(before, after, "process_context_switches"),
                difference(before, after, "entries_applied"),
                difference(before, after, "requests_applied"));
    }

    /** Counters begin anew when a node restarts; then there is no difference. */
    private static OptionalLong difference(NodeStatus before, NodeStatus after, String counter) {
        Long first = before.counts().get(counter);
        Long last = after.counts().get(counter);
        return first == null || last == null || last < first || startMillis(before) != startMillis(after)
                ? OptionalLong.empty()
                : OptionalLong.of(last - first);
    }

    /** When the process of the node started; 0 if it does not report that. */
    static long startMillis(NodeStatus node) {
        return node.counts().getOrDefault("process_start_millis", 0L);
    }

    OptionalDouble requestsPerEntry() {
        return requests.isPresent() && entries.orElse(0) > 0
                ? OptionalDouble.of((double) requests.getAsLong() / entries.getAsLong())
                : OptionalDouble.empty();
    }
}
