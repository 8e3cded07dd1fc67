package io.whatnot.client.bench;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.client.SubtreeCache;
import io.whatnot.core.model.Value;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** What a read from a {@link SubtreeCache} costs, by the number of elements: {@code scripts/microbench cache}. */
final class CacheReads {
    private static final int READS = 200_000;
    private static final int ROUNDS = 11;

    /** Processor time does not depend on what else the machine does, or not much. */
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private CacheReads() {}

    public static void main(String[] arguments) throws Exception {
        for (int elements : new int[] {100, 10_000, 100_000}) {
            try (NamespaceManager whatnot = NamespaceManager.local()) {
                Namespace ns = whatnot.namespace("bench");
                CompletableFuture<?>[] puts = new CompletableFuture<?>[1_000];
                for (int i = 0; i < elements; i++) {
                    puts[i % puts.length] = ns.putAsync(path(i), Value.of("10.0.0.1:" + i), Put.with());
                    if (i % puts.length == Math.min(elements, puts.length) - 1) {
                        CompletableFuture.allOf(Arrays.copyOf(puts, Math.min(elements, puts.length)))
                                .join();
                    }
                }
                try (SubtreeCache<String> cache = ns.cache("/services", Value::text)) {
                    System.out.printf(
                            "%,d elements: %d ns of processor time a read%n", elements, medianNanos(cache, elements));
                }
            }
        }
    }

    private static String path(int element) {
        return "/services/billing/instance-" + element;
    }

    /** The median of some rounds, after as many to warm up. Each reads paths at random. */
    private static long medianNanos(SubtreeCache<String> cache, int elements) {
        Random random = new Random(7);
        String[] all = IntStream.range(0, elements).mapToObj(CacheReads::path).toArray(String[]::new);
        String[] paths = IntStream.generate(() -> random.nextInt(elements))
                .limit(READS)
                .mapToObj(i -> all[i])
                .toArray(String[]::new);
        long[] nanos = new long[ROUNDS];
        for (int round = -ROUNDS; round < ROUNDS; round++) {
            long start = THREADS.getCurrentThreadCpuTime();
            long characters = 0;
            for (String path : paths) {
                characters += cache.get(path).orElseThrow().length();
            }
            if (characters < READS) {
                throw new AssertionError("values are missing");
            }
            if (round >= 0) {
                nanos[round] = (THREADS.getCurrentThreadCpuTime() - start) / READS;
            }
        }
        Arrays.sort(nanos);
        return nanos[ROUNDS / 2];
    }
}
