package io.whatnot.client.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Runs seeds, as many at once as there are processors; see {@code scripts/checks/simulate}. */
final class SimulationMain {
    /** In so many seeds of the caching world, all that it counts must happen. */
    private static final int SEEDS_THAT_SEE_ALL = 100;

    private final AtomicLong next;
    private final long end;
    private final LongFunction<SeedRun> worlds;
    private final boolean hashes;
    private long operations;
    private long faults;
    private long violations;

    private SimulationMain(long first, long seeds, LongFunction<SeedRun> worlds, boolean hashes) {
        this.next = new AtomicLong(first);
        this.end = first + seeds;
        this.worlds = worlds;
        this.hashes = hashes;
    }

    /**
     * Runs them; the last line tells how many there were and what was found.
     *
     * @param args {@code --seeds N}, {@code --seed S} for the first, {@code --steps N}, {@code --hashes} to print each,
     *     {@code --etcd} for the world of etcd's clients, {@code --caching} for that of cached leases
     */
    public static void main(String[] args) throws InterruptedException {
        long seeds = 200;
        long first = 1;
        boolean etcd = List.of(args).contains("--etcd");
        boolean caching = List.of(args).contains("--caching");
        if (etcd && caching) {
            throw new IllegalArgumentException("--etcd and --caching are two worlds; give only one");
        }
        int steps = etcd ? EtcdSimulator.FAULTS_OF_A_SEED : caching ? CachingSimulator.ROUNDS_OF_A_SEED : 2_000;
        boolean hashes = false;
        for (int i = 0; i < args.length; i++) {
            switch (args[i]) {
                case "--seeds" -> seeds = Long.parseLong(args[++i]);
                case "--seed" -> first = Long.parseLong(args[++i]);
                case "--steps" -> steps = Integer.parseInt(args[++i]);
                case "--hashes" -> hashes = true;
                case "--etcd", "--caching" -> {}
                default -> throw new IllegalArgumentException("unknown option " + args[i]);
            }
        }
        int count = steps;
        Tally tally = new Tally();
        LongFunction<SeedRun> worlds = caching
                ? seed -> counted(SeedRun.ofCachingWorld(seed, count), tally)
                : seed -> etcd ? SeedRun.ofEtcdWorld(seed, count) : SeedRun.of(seed, count);
        SimulationMain main = new SimulationMain(first, seeds, worlds, hashes);
        main.run();
        if (caching) {
            System.out.println(tally);
            if (seeds >= SEEDS_THAT_SEE_ALL && !tally.missing().isEmpty()) {
                main.violations++;
                System.out.println("The run proves too little, because these never happened: " + tally.missing());
            }
        }
        System.out.println("seeds=" + seeds + " operations=" + main.operations + " faults=" + main.faults
                + " violations=" + main.violations);
        System.exit(main.violations == 0 ? 0 : 1);
    }

    private static SeedRun counted(SeedRun run, Tally tally) {
        tally.add(run.outcome().counts());
        return run;
    }

    private void run() throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            Thread thread = new Thread(this::runSeeds, "simulation-" + i);
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private void runSeeds() {
        for (long seed = next.getAndIncrement(); seed < end; seed = next.getAndIncrement()) {
            add(worlds.apply(seed));
        }
    }

    private synchronized void add(SeedRun run) {
        operations += run.outcome().operations();
        faults += run.outcome().faults();
        if (hashes) {
            System.out.println(
                    "seed " + run.seed() + " " + Long.toHexString(run.outcome().hash()) + " "
                            + run.outcome().counts());
        }
        if (run.failure().isPresent()) {
            violations++;
            System.out.println(run.failure().get());
        }
    }
}
