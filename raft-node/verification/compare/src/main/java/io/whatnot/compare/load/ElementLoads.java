package io.whatnot.compare.load;

import io.whatnot.compare.clients.Clients;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Workloads that write, read and watch elements. Their folder must exist. */
public final class ElementLoads {
    private static final int ELEMENTS_TO_READ = 10_000;
    private static final int FOLDERS = 1_000;

    /** Turns that create elements end after about this many, so that the elements fit into the cluster even on a fast machine. */
    private static final int WRITES_MAX = 12_000;

    private static final int WATCHED_WRITES_MAX = 2_000;
    static final long MILLIS_BETWEEN_EVENTS = 20;

    private record Delivery(AtomicInteger missing, CompletableFuture<Boolean> done) {}

    private ElementLoads() {}

    public static Load puts(Clients clients, String folder, int workers) throws Exception {
        Threads.forEach(FOLDERS, number -> clients.createFolder(folder + "/" + number));
        AtomicInteger written = new AtomicInteger();
        return Rate.ofCallbacks(workers, WRITES_MAX, worker -> {
            int number = written.getAndIncrement();
            return clients.create(worker % Clients.NODES, folder + "/" + number % FOLDERS + "/" + number);
        });
    }

    public static Load reads(Clients clients, String folder, int workers) throws Exception {
        Threads.forEach(
                ELEMENTS_TO_READ,
                number -> clients.create(number % Clients.NODES, folder + "/" + number)
                        .join());
        return Rate.ofCallbacks(workers, Long.MAX_VALUE, worker -> {
            int client = worker % Clients.NODES;
            int number = ThreadLocalRandom.current().nextInt(ELEMENTS_TO_READ / Clients.NODES) * Clients.NODES + client;
            return clients.read(client, folder + "/" + number).thenAccept(size -> {
                if (size != Clients.VALUE_BYTES) {
                    throw new IllegalStateException(
                            "The read of " + folder + "/" + number + " did not return its value.");
                }
            });
        });
    }

    /** The time from a write to its event, when events are rare. The warm-up has no pauses, so that Java compiles this code. */
    public static Load eventLatency(Clients clients, String folder) throws Exception {
        Rate.Operation event = writeAndAwaitEvents(clients, folder, 1);
        Load busy = Rate.ofCallbacks(4, WATCHED_WRITES_MAX, event);
        Load sparse = Latency.of(
                () -> TimeUnit.MILLISECONDS.sleep(MILLIS_BETWEEN_EVENTS),
                () -> event.start(0).get(30, TimeUnit.SECONDS));
        return new Load() {
            @Override
            public double turn(Duration length) throws Exception {
                return sparse.turn(length);
            }

            @Override
            public double warmUp(Duration length) throws Exception {
                return busy.turn(length);
            }
        };
    }

    public static Load deliveries(Clients clients, String folder, int workers, int watchers) throws Exception {
        Load writes = Rate.ofCallbacks(workers, WATCHED_WRITES_MAX, writeAndAwaitEvents(clients, folder, watchers));
        return length -> writes.turn(length) * watchers;
    }

    /** Writes an element at the leader, and ends when all watchers have its event. */
    private static Rate.Operation writeAndAwaitEvents(Clients clients, String folder, int watchers) throws Exception {
        Map<String, Delivery> deliveries = new ConcurrentHashMap<>();
        Threads.forEach(
                watchers,
                watcher -> clients.watch(watcher, folder, path -> {
                    Delivery delivery = deliveries.get(path);
                    if (delivery != null && delivery.missing.decrementAndGet() == 0) {
                        deliveries.remove(path);
                        delivery.done.complete(true);
                    }
                }));
        AtomicInteger written = new AtomicInteger();
        return worker -> {
            String path = folder + "/" + written.getAndIncrement();
            Delivery delivery = new Delivery(new AtomicInteger(watchers), new CompletableFuture<>());
            deliveries.put(path, delivery);
            clients.create(Clients.AT_LEADER, path).whenComplete((result, failure) -> {
                if (failure != null) {
                    delivery.done.completeExceptionally(failure);
                }
            });
            return delivery.done;
        };
    }
}
