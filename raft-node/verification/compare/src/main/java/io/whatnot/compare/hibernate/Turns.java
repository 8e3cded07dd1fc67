package io.whatnot.compare.hibernate;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** Runs and measures the turns of one service. */
final class Turns {
    /** A turn begins with full caches. So it first runs for this part of its length, while the misses reach their usual rate. */
    private static final int LEAD_IN_DIVISOR = 4;

    private static final int PASSES_MAX = 5;
    private static final int STATEMENTS_OF_CACHED_PASS_MAX = 100;

    private final Service service;
    private final Items items;
    private final Owners owners;

    Turns(Service service) {
        this.service = service;
        this.items = new Items(service);
        this.owners = new Owners(service);
        if (service.provider != Provider.NONE) {
            for (int instance = 0; instance < Service.INSTANCES; instance++) {
                requireHits(items, instance);
                requireHits(owners, instance);
            }
        }
    }

    private void requireHits(Workload workload, int instance) {
        long statements = 0;
        for (int pass = 0; pass < PASSES_MAX; pass++) {
            long before = service.statements();
            workload.readAll(instance);
            statements = service.statements() - before;
            if (statements <= STATEMENTS_OF_CACHED_PASS_MAX) {
                return;
            }
        }
        throw new IllegalStateException(
                "Instance " + instance + " with " + service.provider.title + " lacks hits: it has read the same rows "
                        + PASSES_MAX + " times, and the last time it still sent " + statements + " statements.");
    }

    /** The reads include those of the lead-in, so that no stale read is left out. */
    Turn run(Scenario scenario, Duration length) {
        Workload workload = scenario.hasOwners() ? owners : items;
        workload.trim();
        Reads reads = new Reads();
        if (!scenario.isWarmUp() && scenario != Scenario.CHANGE_ALL) {
            if (service.provider != Provider.NONE) {
                IntStream.range(0, Service.INSTANCES).forEach(workload::readAll);
            }
            repeat(scenario, workload, length.dividedBy(LEAD_IN_DIVISOR), reads);
        }
        long statements = service.statements();
        long began = System.nanoTime();
        long transactions = repeat(scenario, workload, length, reads);
        return new Turn(
                System.nanoTime() - began,
                transactions,
                service.statements() - statements,
                reads.all.sum(),
                reads.stale.sum());
    }

    private long repeat(Scenario scenario, Workload workload, Duration length, Reads reads) {
        long end = System.nanoTime() + length.toNanos();
        LongAdder done = new LongAdder();
        IntStream.range(0, scenario.threads)
                .mapToObj(thread -> CompletableFuture.runAsync(
                        () -> {
                            do {
                                transaction(scenario, workload, thread, reads);
                                done.increment();
                            } while (end - System.nanoTime() > 0);
                        },
                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        return done.sum();
    }

    private void transaction(Scenario scenario, Workload workload, int thread, Reads reads) {
        switch (scenario) {
            case CHANGE_ONE -> items.changeOne(reads);
            case CHANGE_ALL -> items.changeAll();
            default ->
                workload.transaction(
                        thread,
                        scenario.threads,
                        ThreadLocalRandom.current().nextInt(100) < scenario.writePercent,
                        reads);
        }
    }
}
