package io.whatnot.compare.crowds;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.client.WatchRequest;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The process of a crowd of watchers. It prepares its pattern, prints a line, and waits for a line. Then it sets the crowd off, and prints
 * the seconds until every watch had all its events.
 */
public final class WatchCrowd {
    private static final int WRITES_AT_ONCE = 200;
    private static final Value LARGE = Value.of("x".repeat(60_000));

    enum Pattern {
        FAN_OUT("%,d watches of 10 clients get 2,000 puts", 10_000),
        ONE_DELETE("%,d watches get one delete of 10,000 elements", 5_000),
        LARGE_VALUES("%,d clients get ten values of 60 KB", 1_000),
        STATES_IN_GROUPS("%,d clients load a state of 3 MB, in groups of 50", 400),
        STATES_AT_ONCE("%,d clients load a state of 3 MB at once", 400);

        final String text;
        final int size;

        Pattern(String text, int size) {
            this.text = text;
            this.size = size;
        }
    }

    private interface Work {
        void run() throws InterruptedException;
    }

    private final String endpoints;
    private final String name = "crowd" + ProcessHandle.current().pid();
    private final NamespaceManager writer;
    private final Namespace shop;

    private WatchCrowd(String endpoints) {
        this.endpoints = endpoints;
        this.writer = NamespaceManager.connect(endpoints);
        this.shop = writer.namespace(name);
    }

    /** The arguments are the endpoints, the pattern and its size. */
    public static void main(String[] args) throws IOException, InterruptedException {
        WatchCrowd crowd = new WatchCrowd(args[0]);
        Work work = crowd.prepare(Pattern.valueOf(args[1]), Integer.parseInt(args[2]));
        IO.println("ready");
        IO.readln();
        long start = System.nanoTime();
        work.run();
        IO.println((System.nanoTime() - start) / 1e9);
        IO.readln(); // until it is killed
    }

    private Work prepare(Pattern pattern, int size) throws InterruptedException {
        return switch (pattern) {
            case FAN_OUT -> puts(watches(10, size, 2_000), 2_000, Value.of("x"));
            case LARGE_VALUES -> puts(watches(size, size, 10), 10, LARGE);
            case ONE_DELETE -> {
                fill(9_999, 100, Value.of("x"));
                CountDownLatch done = watches(1, size, 1);
                yield () -> {
                    shop.deleteRecursive("/items", Put.with());
                    done.await();
                };
            }
            case STATES_IN_GROUPS -> states(size, 50);
            case STATES_AT_ONCE -> states(size, size);
        };
    }

    private void fill(int count, int inTransaction, Value value) throws InterruptedException {
        for (List<Integer> some : IntStream.range(0, count)
                .boxed()
                .gather(Gatherers.windowFixed(inTransaction))
                .toList()) {
            shop.transact()
                    .then(some.stream().map(i -> Op.put("/items/" + i, value)).toArray(Op[]::new))
                    .commit();
        }
    }

    /** Connects clients, and lets each open its connection. */
    private List<WatchRequest> clients(int count) {
        return Stream.generate(() -> NamespaceManager.connect(endpoints).namespace(name))
                .limit(count)
                .map(namespace -> {
                    namespace.watch("/quiet").start((_, _) -> {});
                    return namespace.watch("/items").recursive();
                })
                .toList();
    }

    /** Returns a latch that opens when each watch has got so many revisions. A gap ends the process. */
    private CountDownLatch watches(int clients, int watches, int revisions) throws InterruptedException {
        shop.put("/items", Value.NONE);
        List<WatchRequest> requests = clients(clients);
        CountDownLatch done = new CountDownLatch(watches);
        for (int i = 0; i < watches; i++) {
            int[] left = {revisions};
            requests.get(i % clients).start((_, events) -> {
                if (events.getFirst().change() == Change.GAP) {
                    Runtime.getRuntime().halt(1);
                }
                if (--left[0] == 0) {
                    done.countDown();
                }
            });
        }
        return done;
    }

    private Work puts(CountDownLatch done, int count, Value value) {
        return () -> {
            Semaphore room = new Semaphore(WRITES_AT_ONCE);
            for (int i = 0; i < count; i++) {
                room.acquire();
                var _ = shop.putAsync("/items/" + i % 10, value, Put.with()).whenComplete((_, _) -> room.release());
            }
            done.await();
        };
    }

    private Work states(int clients, int atOnce) throws InterruptedException {
        fill(3_000, 100, Value.of("x".repeat(1_000)));
        List<WatchRequest> requests = clients(clients);
        load(requests.subList(0, Math.min(clients, 50))); // lets Java compile the client's code
        return () -> requests.stream().gather(Gatherers.windowFixed(atOnce)).forEach(WatchCrowd::load);
    }

    private static void load(List<WatchRequest> requests) {
        requests.stream()
                .map(request -> request.initialState().startInBackground((_, _) -> {}))
                .toList()
                .forEach(watch -> watch.started().join());
    }
}
