package io.whatnot.cli.bench;

import java.nio.file.Path;
import java.util.ArrayList;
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
    private static final int TURNS = 5;

    private static final int WARM_UP_STEPS = 24;
    private static final int MANY_WATCHERS = 1_000;
    private static final long MILLIS_BETWEEN_EVENTS = 20;

    private interface Setup {
        Workload on(ComparedSystem system) throws Exception;
    }

    private record Pair(Workload zooKeeper, Workload whatnot) {}

    private record Turn(double perSecond, double medianMicros) {}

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
        System.out.println("| workload | workers | ZooKeeper | Whatnot | Whatnot / ZooKeeper |\n|---|---|---|---|---|");
        Pair locks = prepare(ComparedWorkloads::locks);
        double whatnotSeconds = secondsUntilWarm(locks.whatnot);
        print(
                "seconds until a new cluster has 80 % of its rate",
                64, secondsUntilWarm(locks.zooKeeper), whatnotSeconds);
        compare("lock and release, per second", locks, Turn::perSecond, 1, 16, 64, 256);
        compare("hand-overs of one lock per second", warm(ComparedWorkloads::contended, 64), Turn::perSecond, 64);
        compare("linearizable reads per second", warm(ComparedWorkloads::gets, 256), Turn::perSecond, 256);

        Pair busy = warm(system -> ComparedWorkloads.watches(system, 1), 4);
        Pair sparse = new Pair(
                ComparedWorkloads.withPauses(busy.zooKeeper, MILLIS_BETWEEN_EVENTS),
                ComparedWorkloads.withPauses(busy.whatnot, MILLIS_BETWEEN_EVENTS));
        compare("microseconds until a watcher on a follower has an event, p50", sparse, Turn::medianMicros, 1);
        compare("new elements of 128 bytes per second", warm(ComparedWorkloads::puts, 2), Turn::perSecond, 1, 64, 256);

        // This comes last, because ZooKeeper's thousand sessions would slow down other workloads.
        Pair many = warm(system -> ComparedWorkloads.watches(system, MANY_WATCHERS), 16);
        compare("deliveries to 1,000 watchers per second", many, turn -> turn.perSecond * MANY_WATCHERS, 16);
    }

    private Pair prepare(Setup setup) throws Exception {
        return new Pair(setup.on(zooKeeper), setup.on(whatnot));
    }

    private Pair warm(Setup setup, int workers) throws Exception {
        Pair pair = prepare(setup);
        measure(pair.zooKeeper, workers, 15 * turnMillis);
        measure(pair.whatnot, workers, 15 * turnMillis);
        return pair;
    }

    /** The end of the first step with 80 % of the final rate, which is the median of the last quarter of the steps. */
    private double secondsUntilWarm(Workload workload) throws InterruptedException {
        List<Double> rates = new ArrayList<>();
        List<Double> ends = new ArrayList<>();
        long start = System.nanoTime();
        while (rates.size() < WARM_UP_STEPS) {
            rates.add(measure(workload, 64, 5 * turnMillis).perSecond);
            ends.add((System.nanoTime() - start) / 1e9);
        }
        double warm = 0.8 * median(rates.subList(WARM_UP_STEPS * 3 / 4, WARM_UP_STEPS));
        return ends.get((int) rates.stream().takeWhile(rate -> rate < warm).count());
    }

    private void compare(String name, Pair pair, ToDoubleFunction<Turn> figure, int... workerCounts)
            throws InterruptedException {
        for (int workers : workerCounts) {
            List<Double> theirs = new ArrayList<>();
            List<Double> ours = new ArrayList<>();
            for (int turn = 0; turn < TURNS; turn++) {
                theirs.add(figure.applyAsDouble(measure(pair.zooKeeper, workers, turnMillis)));
                ours.add(figure.applyAsDouble(measure(pair.whatnot, workers, turnMillis)));
            }
            print(name, workers, median(theirs), median(ours));
        }
    }

    /** Counts all operations until the last one has ended. Fails if an operation fails. */
    private static Turn measure(Workload workload, int workers, long millis) throws InterruptedException {
        long start = System.nanoTime();
        ClosedLoop loop = new ClosedLoop(workload, workers);
        TimeUnit.MILLISECONDS.sleep(millis);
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

    private static void print(String name, int workers, double theirs, double ours) {
        System.out.printf(
                Locale.ROOT, "| %s | %d | %,.0f | %,.0f | %.2f |%n", name, workers, theirs, ours, ours / theirs);
    }
}
