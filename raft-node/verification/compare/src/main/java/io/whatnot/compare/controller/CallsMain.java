package io.whatnot.compare.controller;

import io.whatnot.client.ClusterCounter;
import io.whatnot.client.ClusterSemaphore;
import io.whatnot.client.Leadership;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.client.SubtreeCache;
import io.whatnot.core.model.Value;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Times each call of a controller against its nearest relative, in turns. Prints a table in Markdown. */
public final class CallsMain {
    private static final int ROUNDS = 5;
    private static final int WARM_UP_ROUNDS = 60;
    private static final long ROUND_NANOS = 400_000_000;
    private static final int AT_ONCE = 64;
    private static final int BRANCH = 100;
    private static final Value VALUE = Value.of("12345");

    private interface Call {
        Object run() throws Exception;
    }

    private CallsMain() {}

    /** The argument has the endpoints of a new cluster. */
    public static void main(String[] args) throws Exception {
        try (NamespaceManager whatnot = NamespaceManager.connect(args[0])) {
            Namespace ns = whatnot.namespace("bench");
            ClusterCounter counter = ns.counter("/a/counter");
            Call put = () -> ns.put("/a/put", VALUE);
            for (int round = 0; round < WARM_UP_ROUNDS; round++) { // lets Java compile the nodes' code
                var _ = micros(() -> atOnce(
                        () -> counter.addAndGetAsync(1).thenCompose(_ -> ns.putAsync("/a/put", VALUE, Put.with()))));
            }
            IO.println("| call | µs | against | µs |\n|---|--:|---|--:|");
            compare("adding to a counter", counter::incrementAndGet, "a put", put);
            compare(
                    AT_ONCE + " additions at once",
                    () -> atOnce(() -> counter.addAndGetAsync(1)),
                    AT_ONCE + " puts",
                    () -> atOnce(() -> ns.putAsync("/a/put", VALUE, Put.with())));
            compare(
                    "a put that requires its parent",
                    () -> ns.put("/a/put", VALUE, Put.with().ifParentExists()),
                    "a put",
                    put);

            ClusterSemaphore kept = ns.semaphore("/a/kept", 1);
            compare(
                    "a permit of a new semaphore",
                    () -> permit(ns.semaphore("/users/" + UUID.randomUUID(), 1)),
                    "one of a used semaphore",
                    () -> permit(kept));

            for (int candidates : List.of(3, 300)) {
                Leadership election = ns.leadership("/election" + candidates);
                for (int i = 0; i < candidates; i++) {
                    election.run("10.0.0.1:" + i, _ -> new CountDownLatch(1).await());
                }
                compare(
                        "listing " + candidates + " participants",
                        election::participants,
                        "a get",
                        () -> ns.get("/a/put"));
            }

            for (int branch = 0; branch < 1_000; branch++) {
                String parent = "/large/" + branch + "/";
                ns.transact()
                        .then(IntStream.range(0, BRANCH)
                                .mapToObj(i -> Op.put(parent + i, VALUE))
                                .toArray(Op[]::new))
                        .commit();
            }
            SubtreeCache<String> large = ns.cache("/large", Value::text);
            SubtreeCache<String> small = ns.cache("/large/500", Value::text);
            compare(
                    "reading a branch of 100 in a cache of 100,000",
                    () -> List.copyOf(large.contents().below("/large/500").values()),
                    "a cache of 100",
                    () -> List.copyOf(small.contents().values().values()));
            compare(
                    "a value with its version from that cache",
                    () -> large.contents().versioned("/large/500/50"),
                    "the value alone",
                    () -> large.get("/large/500/50"));
        }
    }

    private static Object permit(ClusterSemaphore semaphore) throws InterruptedException {
        semaphore.acquire();
        semaphore.release();
        return semaphore;
    }

    private static Object atOnce(Supplier<CompletableFuture<?>> call) {
        return Stream.generate(call).limit(AT_ONCE).toList().stream()
                .map(CompletableFuture::join)
                .toList();
    }

    /** Prints the medians. The first rounds let Java compile the code. */
    private static void compare(String name, Call call, String otherName, Call other) throws Exception {
        double[] own = new double[ROUNDS];
        double[] others = new double[ROUNDS];
        for (int round = -ROUNDS; round < ROUNDS; round++) {
            own[Math.max(0, round)] = micros(call);
            others[Math.max(0, round)] = micros(other);
        }
        Arrays.sort(own);
        Arrays.sort(others);
        IO.println(String.format(
                Locale.ROOT, "| %s | %,.2f | %s | %,.2f |", name, own[ROUNDS / 2], otherName, others[ROUNDS / 2]));
    }

    private static double micros(Call call) throws Exception {
        long start = System.nanoTime();
        long calls = 0;
        for (; System.nanoTime() - start < ROUND_NANOS; calls++) {
            Objects.requireNonNull(call.run());
        }
        return (System.nanoTime() - start) / 1e3 / calls;
    }
}
