package io.whatnot.cli.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/**
 * {@code scripts/compare}: measures ZooKeeper and Whatnot with the same workloads, and prints a table in Markdown. The speed of a shared machine
 * changes from minute to minute. So both clusters run all the time, and get their load in short turns.
 */
public final class CompareMain {
    /** Each figure is the median of this many turns. */
    private static final int TURNS = 9;

    /** Turns before each row that don't count. A new kind of load makes Java compile some code again. */
    private static final int WARM_UP_TURNS = 8;

    /** Turns that create elements end after about this many, so that the elements fit into the cluster even on a fast machine. */
    private static final int WRITES_MAX = 12_000;

    private static final int WATCHED_WRITES_MAX = 2_000;
    private static final long COUNT_MILLIS = 20;

    private static final int WARM_UP_STEPS = 24;
    private static final int MANY_WATCHERS = 1_000;
    private static final long MILLIS_BETWEEN_EVENTS = 20;

    private interface Setup {
        Workload on(ComparedSystem system) throws Exception;
    }

    private record Pair(Workload zooKeeper, Workload whatnot, long operationsMax) {}

    private record Turn(double perSecond, double medianMicros) {}

    private record Round(Turn zooKeeper, Turn whatnot) {}

    private final ComparedSystem zooKeeper;
    private final ComparedSystem whatnot;
    /** The length of a turn. All other times are multiples of it. */
    private final long turnMillis;

    private CompareMain(ComparedSystem zooKeeper, ComparedSystem whatnot, long turnMillis) {
        this.zooKeeper = zooKeeper;
        this.whatnot = whatnot;
        this.turnMillis = turnMillis;
    }

    /** The arguments are a folder for ZooKeeper, the endpoints of a new Whatnot cluster, and the milliseconds of a turn. */
    public static void main(String[] args) {
        try {
            new CompareMain(
                            new ComparedZooKeeper(Path.of(args[0])),
                            new ComparedWhatnot(args[1]),
                            Long.parseLong(args[2]))
                    .run();
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0); // also ends all clients, and the servers of ZooKeeper
    }

    private void run() throws Exception {
        System.out.println("| workload | workers | ZooKeeper | Whatnot | Whatnot / ZooKeeper | range |"
                + "\n|---|---|---|---|---|---|");
        Pair locks = prepare(ComparedWorkloads::locks, Long.MAX_VALUE);
        double whatnotSeconds = secondsUntilWarm(locks.whatnot);
        double zooKeeperSeconds = secondsUntilWarm(locks.zooKeeper);
        print(
                "seconds until a new cluster has 80 % of its rate",
                64, zooKeeperSeconds, whatnotSeconds, List.of(whatnotSeconds / zooKeeperSeconds));
        compare("lock and release, per second", locks, Turn::perSecond, 64, 16, 1, 256);

        Pair contended = prepare(ComparedWorkloads::contended, Long.MAX_VALUE);
        compare("hand-overs of one lock per second", contended, Turn::perSecond, 64);

        Pair gets = prepare(ComparedWorkloads::gets, Long.MAX_VALUE);
        takeTurns(gets, 256, 2 * WARM_UP_TURNS);
        compare("linearizable reads per second", gets, Turn::perSecond, 256);

        Pair busy = prepare(system -> ComparedWorkloads.watches(system, 1), WATCHED_WRITES_MAX);
        takeTurns(busy, 16, 2 * WARM_UP_TURNS);
        takeTurns(busy, 1, 2 * WARM_UP_TURNS);
        Pair sparse = new Pair(
                ComparedWorkloads.withPauses(busy.zooKeeper, MILLIS_BETWEEN_EVENTS),
                ComparedWorkloads.withPauses(busy.whatnot, MILLIS_BETWEEN_EVENTS),
                Long.MAX_VALUE);
        compare("microseconds until a watcher on a follower has an event, p50", sparse, Turn::medianMicros, 1);

        Pair puts = prepare(ComparedWorkloads::puts, WRITES_MAX);
        compare("new elements of 128 bytes per second", puts, Turn::perSecond, 1, 64, 256);

        // This comes last, because ZooKeeper's thousand sessions would slow down other workloads.
        Pair many = prepare(system -> ComparedWorkloads.watches(system, MANY_WATCHERS), WATCHED_WRITES_MAX);
        compare("deliveries to 1,000 watchers per second", many, turn -> turn.perSecond * MANY_WATCHERS, 16);
    }

    private Pair prepare(Setup setup, long operationsMax) throws Exception {
        return new Pair(setup.on(zooKeeper), setup.on(whatnot), operationsMax);
    }

    /** The end of the first step with 80 % of the final rate, which is the median of the last quarter of the steps. */
    private double secondsUntilWarm(Workload workload) throws InterruptedException {
        List<Double> rates = new ArrayList<>();
        List<Double> ends = new ArrayList<>();
        long start = System.nanoTime();
        while (rates.size() < WARM_UP_STEPS) {
            rates.add(measure(workload, 64, 5 * turnMillis, Long.MAX_VALUE).perSecond);
            ends.add((System.nanoTime() - start) / 1e9);
        }
        double warm = 0.8 * median(rates.subList(WARM_UP_STEPS * 3 / 4, WARM_UP_STEPS));
        return ends.get((int) rates.stream().takeWhile(rate -> rate < warm).count());
    }

    private void compare(String name, Pair pair, ToDoubleFunction<Turn> figure, int... workerCounts)
            throws InterruptedException {
        for (int workers : workerCounts) {
            takeTurns(pair, workers, WARM_UP_TURNS);
            List<Double> theirs = new ArrayList<>();
            List<Double> ours = new ArrayList<>();
            List<Double> ratios = new ArrayList<>();
            for (Round round : takeTurns(pair, workers, TURNS)) {
                theirs.add(figure.applyAsDouble(round.zooKeeper));
                ours.add(figure.applyAsDouble(round.whatnot));
                ratios.add(figure.applyAsDouble(round.whatnot) / figure.applyAsDouble(round.zooKeeper));
            }
            print(name, workers, median(theirs), median(ours), ratios);
        }
    }

    private List<Round> takeTurns(Pair pair, int workers, int turns) throws InterruptedException {
        List<Round> rounds = new ArrayList<>();
        while (rounds.size() < turns) {
            rounds.add(new Round(
                    measure(pair.zooKeeper, workers, turnMillis, pair.operationsMax),
                    measure(pair.whatnot, workers, turnMillis, pair.operationsMax)));
        }
        return rounds;
    }

    /** Counts all operations until the last one has ended. Fails if an operation fails. */
    private static Turn measure(Workload workload, int workers, long millis, long operationsMax)
            throws InterruptedException {
        long start = System.nanoTime();
        ClosedLoop loop = new ClosedLoop(workload, workers);
        do {
            TimeUnit.MILLISECONDS.sleep(COUNT_MILLIS);
        } while (System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(millis)
                && Arrays.stream(loop.done()).sum() < operationsMax);
        loop.stop();
        double seconds = (System.nanoTime() - start) / 1e9;
        if (loop.failures() > 0) {
            throw new IllegalStateException(loop.failures() + " operations of the workload " + workload.name()
                    + " failed; the first: " + loop.firstFailure());
        }
        Histogram latency = loop.takeLatency();
        return new Turn(latency.getTotalCount() / seconds, latency.getValueAtPercentile(50) / 1e3);
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    /** The ratio is the median of the rounds' ratios, so a slow moment of the machine affects both of its sides. */
    private static void print(String name, int workers, double theirs, double ours, List<Double> ratios) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %d | %,.0f | %,.0f | %.2f | %.2f to %.2f |%n",
                name,
                workers,
                theirs,
                ours,
                median(ratios),
                Collections.min(ratios),
                Collections.max(ratios));
    }
}
