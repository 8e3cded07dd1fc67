package io.whatnot.compare.etcd;

import com.google.common.base.Splitter;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The program of {@code scripts/compare --etcd-api}, which prints rows of a table in Markdown. The speed of a shared machine changes
 * from minute to minute. So both clusters run all the time, and get their load in short turns.
 */
final class SpeedMain {
    /** Each figure is the median of this many turns. */
    private static final int ROUNDS = 7;

    private static final int WARM_UP_ROUNDS = 2;

    /** Java compiles for a while after each new kind of load, and longest after the first. etcd needs only the rounds above. */
    private static final int COMPILING_TURNS = 20;

    private static final int FIRST_COMPILING_TURNS = 120;

    /** After this many turns without load, the memory is read. */
    private static final int SETTLING_TURNS = 10;

    private interface Setup {
        Workload on(Cluster cluster) throws InterruptedException;
    }

    private final Cluster etcd;
    private final Cluster whatnot;
    private final String log;
    private final long turnMillis;
    private final List<Integer> callerCounts;
    private int compilingTurns = FIRST_COMPILING_TURNS;

    private SpeedMain(String[] arguments) throws InterruptedException {
        EventLoop loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
        etcd = new Cluster(loop, arguments[0], arguments[1]);
        whatnot = new Cluster(loop, arguments[2], arguments[3]);
        log = arguments[4];
        turnMillis = Long.parseLong(arguments[5]);
        callerCounts = Splitter.on(',')
                .splitToStream(arguments[6])
                .map(Integer::valueOf)
                .toList();
    }

    /**
     * The arguments are the URLs and the process ids of etcd, the same of Whatnot, the name of the log, the milliseconds of
     * a turn, the numbers of callers, and then the workloads.
     */
    public static void main(String[] arguments) {
        try {
            SpeedMain main = new SpeedMain(arguments);
            for (String workload : Arrays.asList(arguments).subList(7, arguments.length)) {
                main.run(workload);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private void run(String workload) throws IOException, InterruptedException {
        switch (workload) {
            case "memory" -> compareMemory();
            case "puts" -> compare("puts per second", KeyWorkloads::puts);
            case "txns" -> compare("Txns per second", KeyWorkloads::txns);
            case "reads" -> compare("linearizable reads per second", KeyWorkloads::reads);
            case "watches" -> compare("deliveries to 1,000 watches per second", WatchWorkload::new);
            default -> throw new IllegalArgumentException("there is no workload " + workload);
        }
        etcd.clear();
        whatnot.clear();
    }

    private void compareMemory() throws IOException, InterruptedException {
        int keys = Math.toIntExact(100 * turnMillis);
        printMemory("no keys");
        Turn.ofOperations(etcd, KeyWorkloads.puts(etcd, keys), keys);
        Turn.ofOperations(whatnot, KeyWorkloads.puts(whatnot, keys), keys);
        printMemory(String.format(Locale.ROOT, "%,d keys", keys));
    }

    private void printMemory(String content) throws IOException, InterruptedException {
        TimeUnit.MILLISECONDS.sleep(SETTLING_TURNS * turnMillis);
        double theirs = etcd.residentMebibytes();
        double ours = whatnot.residentMebibytes();
        System.out.printf(
                Locale.ROOT,
                "| %s | resident MiB of a member with %s | | %,.0f | %,.0f | %.2f | | | |%n",
                log,
                content,
                theirs,
                ours,
                ours / theirs);
    }

    private void compare(String name, Setup setup) throws InterruptedException {
        Workload theirs = setup.on(etcd);
        Workload ours = setup.on(whatnot);
        Turn.ofMillis(whatnot, ours, Workload.CALLERS_MAX, compilingTurns * turnMillis);
        compilingTurns = COMPILING_TURNS;
        for (int callers : callerCounts) {
            List<Turn> theirTurns = new ArrayList<>();
            List<Turn> ourTurns = new ArrayList<>();
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                Turn their = Turn.ofMillis(etcd, theirs, callers, turnMillis);
                Turn our = Turn.ofMillis(whatnot, ours, callers, turnMillis);
                if (round >= 0) {
                    theirTurns.add(their);
                    ourTurns.add(our);
                }
            }
            print(name, callers, theirTurns, ourTurns);
        }
        theirs.close();
        ours.close();
    }

    /** The ratio is the median of the rounds' ratios, so a slow moment of the machine affects both of its sides. */
    private void print(String name, int callers, List<Turn> theirs, List<Turn> ours) {
        double[] ratios = IntStream.range(0, ROUNDS)
                .mapToDouble(i -> ours.get(i).perSecond() / theirs.get(i).perSecond())
                .sorted()
                .toArray();
        System.out.printf(
                Locale.ROOT,
                "| %s | %s | %d | %,.0f | %,.0f | %.2f | %.2f to %.2f | %,.2f | %,.2f |%n",
                log,
                name,
                callers,
                median(theirs, Turn::perSecond),
                median(ours, Turn::perSecond),
                ratios[ROUNDS / 2],
                ratios[0],
                ratios[ROUNDS - 1],
                median(theirs, Turn::processorMicros),
                median(ours, Turn::processorMicros));
    }

    private static double median(List<Turn> turns, ToDoubleFunction<Turn> figure) {
        return turns.stream().mapToDouble(figure).sorted().toArray()[turns.size() / 2];
    }
}
