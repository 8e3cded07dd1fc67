package io.whatnot.cli.bench;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The workloads of {@link CompareMain}, which are the same for both systems. Each method creates the data that its workload needs. */
final class ComparedWorkloads {
    private static final int ELEMENTS_TO_READ = 10_000;
    private static final int FOLDERS = 1_000;

    private record Named(String name, IntFunction<CompletableFuture<Long>> operation) implements Workload {
        @Override
        public CompletableFuture<Long> operate(int worker) {
            return operation.apply(worker);
        }
    }

    private record Delivery(AtomicInteger missing, CompletableFuture<Boolean> done) {}

    private ComparedWorkloads() {}

    static Workload locks(ComparedSystem system) {
        system.create(0, "/locks").join();
        return timed("locks", worker -> system.lockAndRelease(worker, "/locks/worker" + worker));
    }

    static Workload contended(ComparedSystem system) {
        return timed("contended", worker -> system.lockAndRelease(worker, "/contended"));
    }

    static Workload gets(ComparedSystem system) {
        createWithChildren(system, "/gets", ELEMENTS_TO_READ);
        return timed(
                "gets",
                worker -> system.get(
                        worker, "/gets/" + ThreadLocalRandom.current().nextInt(ELEMENTS_TO_READ)));
    }

    static Workload puts(ComparedSystem system) {
        createWithChildren(system, "/puts", FOLDERS);
        AtomicInteger written = new AtomicInteger();
        return timed("puts", worker -> {
            int number = written.getAndIncrement();
            return system.create(worker, "/puts/" + number % FOLDERS + "/" + number);
        });
    }

    /** An operation writes an element at the leader, and ends when all watchers have its event. */
    static Workload watches(ComparedSystem system, int watchers) throws Exception {
        String folder = "/watched-by-" + watchers;
        system.create(0, folder).join();
        Map<String, Delivery> deliveries = new ConcurrentHashMap<>();
        for (int watcher = 0; watcher < watchers; watcher++) {
            system.watch(watcher, folder, path -> {
                Delivery delivery = deliveries.get(path);
                if (delivery != null && delivery.missing.decrementAndGet() == 0) {
                    deliveries.remove(path);
                    delivery.done.complete(true);
                }
            });
        }
        AtomicInteger written = new AtomicInteger();
        return timed("watches", worker -> {
            String path = folder + "/" + written.getAndIncrement();
            Delivery delivery = new Delivery(new AtomicInteger(watchers), new CompletableFuture<>());
            deliveries.put(path, delivery);
            system.create(ComparedSystem.WORKER_AT_LEADER, path).whenComplete((result, failure) -> {
                if (failure != null) {
                    delivery.done.completeExceptionally(failure);
                }
            });
            return delivery.done;
        });
    }

    /** Adds a pause before each operation. The pause is not part of the latency. */
    static Workload withPauses(Workload workload, long millis) {
        return new Named(
                workload.name(),
                worker -> new CompletableFuture<Integer>()
                        .completeOnTimeout(worker, millis, TimeUnit.MILLISECONDS)
                        .thenCompose(workload::operate));
    }

    private static Workload timed(String name, IntFunction<CompletableFuture<?>> operation) {
        return new Named(name, worker -> {
            long start = System.nanoTime();
            return operation.apply(worker).thenApply(result -> System.nanoTime() - start);
        });
    }

    private static void createWithChildren(ComparedSystem system, String folder, int children) {
        system.create(0, folder).join();
        IntStream.range(0, children)
                .mapToObj(i -> system.create(i, folder + "/" + i))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
