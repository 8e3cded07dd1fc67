package io.whatnot.compare.catchup;

import io.whatnot.cli.bench.ClosedLoop;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * {@code scripts/compare --catch-up}: measures the latency of locks while a follower catches up from a large snapshot, and prints a table in Markdown.
 * The follower was either paused, so that its JVM is warm, or it is a new process.
 */
public final class CatchUpMain {
    private static final int WORKERS = 16;
    private static final long POLL_MILLIS = 250;
    private static final long WAIT_SECONDS_MAX = 300;

    /**
     * Nodes write their own snapshots about twice a minute, which raises the latency as much as a catch-up does. So the
     * normal latency is measured for long enough to include some of them.
     */
    private static final int BEFORE_IN_SETTLE_TIMES = 3;

    /** The start of the command line that runs {@code scripts/cluster}. */
    private final List<String> script = new ArrayList<>();

    private final Path clusterFolder;
    private final int elements;
    private final int rounds;
    /** The pause before each round. The other waiting times are multiples of this. */
    private final long settleMillis;

    private final CatchUpLoad load;
    private final NamespaceManager client;
    private final NodeStatus leader;
    private final String follower;

    private CatchUpMain(String[] args) throws InterruptedException {
        script.add(args[0]);
        clusterFolder = Path.of(args[1]);
        elements = Integer.parseInt(args[3]);
        settleMillis = Long.parseLong(args[4]);
        rounds = Integer.parseInt(args[5]);
        load = new CatchUpLoad(args[2]);
        client = NamespaceManager.connect(args[2]);
        List<NodeStatus> nodes = client.nodes();
        leader = nodes.stream().filter(CatchUpMain::leads).findAny().orElseThrow();
        follower = nodes.stream()
                .filter(node -> !leads(node))
                .findAny()
                .orElseThrow()
                .node();
    }

    /** The arguments are {@code scripts/cluster}, the folder and the endpoints of a new cluster, the number of elements,
     * {@link #settleMillis}, and the number of rounds for each case. */
    public static void main(String[] args) {
        try {
            new CatchUpMain(args).run();
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0); // also ends all clients
    }

    private static boolean leads(NodeStatus node) {
        return node.role().equals("leader");
    }

    private void run() throws Exception {
        ClosedLoop puts = new ClosedLoop(load.puts(), 256);
        await("the elements", () -> Arrays.stream(puts.done()).sum() >= elements || puts.failures() > 0);
        stop(puts);
        ClosedLoop locks = new ClosedLoop(load.locks(), WORKERS);
        System.out.println("| the follower was | seconds to catch up | p99 before, ms | p99 meanwhile, ms | ratio |"
                + "\n|---|---|---|---|---|");
        TimeUnit.MILLISECONDS.sleep(5 * settleMillis);
        measure("paused", "pause", "resume", locks);
        measure("killed", "kill", "restart", locks);
        giveTheFollowerItsOwnCore();
        measure("killed, and has its own core", "kill", "restart", locks);
        stop(locks);
    }

    /** As if the follower had its own machine. Then only its cost for the leader affects the latency. */
    private void giveTheFollowerItsOwnCore() throws IOException, InterruptedException {
        int last = Runtime.getRuntime().availableProcessors() - 1;
        String others = "0-" + (last - 1);
        for (NodeStatus node : client.nodes()) {
            String pid = Files.readString(clusterFolder.resolve(node.node()).resolve("pid"))
                    .strip();
            execute(List.of("taskset", "-apc", node.node().equals(follower) ? String.valueOf(last) : others, pid));
        }
        execute(List.of(
                "taskset",
                "-apc",
                others,
                String.valueOf(ProcessHandle.current().pid())));
        script.addAll(0, List.of("taskset", "-c", String.valueOf(last)));
    }

    /** Prints a row for each round, and one for the operations of all rounds together. */
    private void measure(String name, String stopCommand, String startCommand, ClosedLoop locks) throws Exception {
        Histogram allBefore = new Histogram(3);
        Histogram allMeanwhile = new Histogram(3);
        long allNanos = 0;
        for (int round = 0; round < rounds; round++) {
            TimeUnit.MILLISECONDS.sleep(settleMillis); // the last round has made Java compile some code again
            locks.takeLatency();
            TimeUnit.MILLISECONDS.sleep(BEFORE_IN_SETTLE_TIMES * settleMillis);
            Histogram before = locks.takeLatency();

            cluster(stopCommand);
            cutTheLog();
            TimeUnit.MILLISECONDS.sleep(settleMillis / 2); // until the other nodes have finished their snapshots
            locks.takeLatency();
            long nanos = catchUp(startCommand);
            Histogram meanwhile = locks.takeLatency();

            print(name, nanos, before, meanwhile);
            allBefore.add(before);
            allMeanwhile.add(meanwhile);
            allNanos += nanos;
        }
        print("**" + name + ", all rounds**", allNanos / rounds, allBefore, allMeanwhile);
    }

    /** Starts the follower, and returns the nanoseconds until it has caught up. */
    private long catchUp(String startCommand) throws Exception {
        long restores = restores();
        long start = System.nanoTime();
        cluster(startCommand);
        await("a snapshot on " + follower, () -> restores() > restores);
        await("the latest entries on " + follower, this::hasCaughtUp);
        return System.nanoTime() - start;
    }

    private static void print(String name, long nanos, Histogram before, Histogram meanwhile) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %.1f | %.1f | %.1f | %.2f |%n",
                name,
                nanos / 1e9,
                before.getValueAtPercentile(99) / 1e6,
                meanwhile.getValueAtPercentile(99) / 1e6,
                (double) meanwhile.getValueAtPercentile(99) / before.getValueAtPercentile(99));
    }

    /** Writes until the leader has deleted the entries that the follower needs. That takes two new snapshots, and one may be running already. */
    private void cutTheLog() throws Exception {
        Namespace namespace = client.namespace("padding");
        Value padding = Value.of(new byte[64 << 10], "");
        long wanted = snapshotsOfLeader() + 3;
        await("snapshots on the leader", () -> {
            for (int i = 0; i < 64; i++) {
                namespace.put("/padding", padding);
            }
            return snapshotsOfLeader() >= wanted;
        });
    }

    /** Asks until the leader answers. The time-out is short because of the stopped follower, so a busy leader can miss it. */
    private long snapshotsOfLeader() throws Exception {
        List<Long> answers = new ArrayList<>();
        await("the status of " + leader.node(), () -> {
            for (NodeStatus node : client.nodes(Duration.ofMillis(POLL_MILLIS))) {
                if (node.node().equals(leader.node()) && node.counts().containsKey("snapshots")) {
                    answers.add(node.counts().get("snapshots"));
                }
            }
            return !answers.isEmpty();
        });
        return answers.get(0);
    }

    /** Whether the follower applies the entries that the leader has now within one interval of polling. */
    private boolean hasCaughtUp() throws InterruptedException {
        long wanted = client.nodes().stream()
                .mapToLong(NodeStatus::appliedIndex)
                .max()
                .orElseThrow();
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        return client.nodes().stream().allMatch(node -> node.problem().isEmpty() && node.appliedIndex() >= wanted);
    }

    private long restores() throws IOException {
        return Files.readAllLines(clusterFolder.resolve(follower).resolve("log")).stream()
                .filter(line -> line.contains("Restored the state from a snapshot"))
                .count();
    }

    private void cluster(String command) throws IOException, InterruptedException {
        execute(Stream.concat(script.stream(), Stream.of(command, follower)).toList());
    }

    private static void execute(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (process.waitFor() != 0) {
            throw new IllegalStateException("this command failed: " + String.join(" ", command));
        }
    }

    private static void await(String what, Callable<Boolean> isThere) throws Exception {
        long start = System.nanoTime();
        while (!isThere.call()) {
            if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX)) {
                throw new IllegalStateException("waited " + WAIT_SECONDS_MAX + " s for " + what);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS / 5);
        }
    }

    private static void stop(ClosedLoop loop) throws InterruptedException {
        loop.stop();
        if (loop.failures() > 0) {
            throw new IllegalStateException(loop.failures() + " operations failed; the first: " + loop.firstFailure());
        }
    }
}
