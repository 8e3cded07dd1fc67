package io.whatnot.cli.bench;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.core.time.ProcessUsage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/**
 * What was measured of a workload with one number of workers.
 *
 * @param workload its name
 * @param workers that took part
 * @param warmUp the time before
 * @param seconds how long it was measured
 * @param operations how many succeeded in that time
 * @param latency in nanoseconds, of these operations and of those still running at the end, which may be the slowest
 * @param failures how many operations failed, those during the warm-up too
 * @param firstFailure what the first of them was told
 * @param operationsMin of the worker that did the fewest operations
 * @param operationsMax of the worker that did the most
 * @param clientCpuMicros processor time of this process
 * @param clientContextSwitches how often a thread of this process waited
 * @param nodes what each node used, the leader first
 * @param clusterChanged whether a node stopped, started or changed its role or term during the measurement
 */
public record Measurement(
        String workload,
        int workers,
        WarmUp warmUp,
        double seconds,
        long operations,
        Histogram latency,
        long failures,
        Optional<String> firstFailure,
        long operationsMin,
        long operationsMax,
        OptionalLong clientCpuMicros,
        OptionalLong clientContextSwitches,
        List<NodeCost> nodes,
        boolean clusterChanged) {

    /**
     * Has that many workers do the workload until the rate is steady, and then measures.
     *
     * @param observer asks the nodes what they have used
     * @param warmUpSecondsMax the limit of the warm-up
     * @param seconds how long to measure
     */
    public static Measurement of(
            Workload workload, int workers, NamespaceManager observer, double warmUpSecondsMax, double seconds)
            throws InterruptedException {
        workload.prepare(workers);
        ClosedLoop loop = new ClosedLoop(workload, workers);
        try {
            WarmUp warmUp = WarmUp.await(loop, warmUpSecondsMax);
            List<NodeStatus> nodesBefore = observer.nodes();
            ProcessUsage before = ProcessUsage.now();
            long[] doneBefore = loop.done();
            loop.takeLatency();
            long begin = System.nanoTime();

            TimeUnit.NANOSECONDS.sleep((long) (seconds * 1e9));

            double measured = (System.nanoTime() - begin) / 1e9;
            long[] done = loop.done();
            Arrays.setAll(done, worker -> done[worker] - doneBefore[worker]);
            ProcessUsage after = ProcessUsage.now();
            loop.stop();
            Histogram latency = loop.takeLatency();
            List<NodeStatus> nodesAfter = observer.nodes();
            return new Measurement(
                    workload.name(),
                    workers,
                    warmUp,
                    measured,
                    Arrays.stream(done).sum(),
                    latency,
                    loop.failures(),
                    Optional.ofNullable(loop.firstFailure()),
                    Arrays.stream(done).min().orElse(0),
                    Arrays.stream(done).max().orElse(0),
                    difference(before.cpuNanos(), after.cpuNanos(), 1000),
                    difference(before.contextSwitches(), after.contextSwitches(), 1),
                    costs(nodesBefore, nodesAfter),
                    hasChanged(nodesBefore, nodesAfter));
        } finally {
            loop.stop();
        }
    }

    private static OptionalLong difference(OptionalLong before, OptionalLong after, long unit) {
        return before.isPresent() && after.isPresent()
                ? OptionalLong.of((after.getAsLong() - before.getAsLong()) / unit)
                : OptionalLong.empty();
    }

    /** Whether other nodes answer now, or one has restarted, or has another role or term. */
    public static boolean hasChanged(List<NodeStatus> before, List<NodeStatus> after) {
        return !roles(before).equals(roles(after));
    }

    private static Set<String> roles(List<NodeStatus> nodes) {
        return nodes.stream()
                .filter(node -> node.problem().isEmpty())
                .map(node -> node.node() + " " + node.role() + " " + node.term() + " " + NodeCost.startMillis(node))
                .collect(Collectors.toSet());
    }

    private static List<NodeCost> costs(List<NodeStatus> before, List<NodeStatus> after) {
        List<NodeCost> costs = new ArrayList<>();
        for (NodeStatus last : after) {
            before.stream()
                    .filter(first -> first.problem().isEmpty() && last.problem().isEmpty())
                    .filter(first -> first.node().equals(last.node()))
                    .forEach(first -> costs.add(NodeCost.between(first, last)));
        }
        costs.sort(Comparator.comparing(NodeCost::isLeader).reversed().thenComparing(NodeCost::node));
        return List.copyOf(costs);
    }

    /** The main figures by name, for programs. */
    public Map<String, Object> summary() {
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("benchmark", workload);
        figures.put("workers", workers);
        figures.put("operationsPerSecond", Math.round(rate()));
        latencyMillis(50).ifPresent(millis -> figures.put("p50Micros", Math.round(millis * 1000)));
        latencyMillis(99).ifPresent(millis -> figures.put("p99Micros", Math.round(millis * 1000)));
        latencyMillis(99.9).ifPresent(millis -> figures.put("p999Micros", Math.round(millis * 1000)));
        perOperation(clientCpuMicros).ifPresent(micros -> figures.put("clientCpuMicrosPerOperation", micros));
        Map<String, Double> nodeCpu = new LinkedHashMap<>();
        nodes.forEach(node -> perOperation(node.cpuMicros()).ifPresent(micros -> nodeCpu.put(node.node(), micros)));
        figures.put("nodeCpuMicrosPerOperation", nodeCpu);
        perOperation(contextSwitches()).ifPresent(count -> figures.put("contextSwitchesPerOperation", count));
        requestsPerEntry().ifPresent(count -> figures.put("commandsPerEntry", count));
        figures.put("workerOperationsMin", operationsMin);
        figures.put("workerOperationsMax", operationsMax);
        figures.put("steady", warmUp.steady());
        figures.put("clusterChanged", clusterChanged);
        figures.put("errors", failures);
        figures.put("firstError", firstFailure);
        return figures;
    }

    /** Operations a second. */
    public double rate() {
        return operations() / seconds;
    }

    /** The latency that this percentage of the operations did not exceed, in milliseconds; empty if none succeeded. */
    public OptionalDouble latencyMillis(double percentile) {
        return latency.getTotalCount() == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(latency.getValueAtPercentile(percentile) / 1e6);
    }

    /** Such an amount for each operation. */
    public OptionalDouble perOperation(OptionalLong amount) {
        return amount.isPresent() && operations() > 0
                ? OptionalDouble.of((double) amount.getAsLong() / operations())
                : OptionalDouble.empty();
    }

    /** How often a thread waited, in this process and all nodes together. */
    public OptionalLong contextSwitches() {
        long sum = clientContextSwitches.orElse(0);
        for (NodeCost node : nodes) {
            if (node.contextSwitches().isEmpty()) {
                return OptionalLong.empty();
            }
            sum += node.contextSwitches().getAsLong();
        }
        return clientContextSwitches.isEmpty() ? OptionalLong.empty() : OptionalLong.of(sum);
    }

    /** How many requests shared an entry of the log, on average. */
    public OptionalDouble requestsPerEntry() {
        return nodes.stream()
                .map(NodeCost::requestsPerEntry)
                .filter(OptionalDouble::isPresent)
                .findFirst()
                .orElse(OptionalDouble.empty());
    }
}
