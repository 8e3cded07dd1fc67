package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Cached locks between real threads, whose races the scripted cluster and the simulation can't have. */
@Timeout(120)
final class CachedLockThreadsTest {
    private static final int CLIENTS = 2;
    private static final int THREADS = 6;
    private static final int ROUNDS = 100;

    /** Each client has its own counter, and seldom counts in the other's. Only the locks guard them. */
    private final long[] counters = new long[CLIENTS];

    @Test
    void threadsOfTwoClientsLoseNoUpdate() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (SharedEngine engine = new SharedEngine()) {
            List<Callable<Long>> workers = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                Namespace shop = engine.client().namespace("shop");
                int own = client;
                shop.lease("/counters/" + own).cached().acquire().close();
                assertThat(shop.locks("/counters/" + own, Scope.ELEMENT).held())
                        .as("this cluster caches leases")
                        .hasSize(1);
                for (int thread = 0; thread < THREADS; thread++) {
                    workers.add(() -> work(shop, own));
                }
            }
            long counted = 0;
            for (Future<Long> worker : threads.invokeAll(workers)) {
                counted += worker.get();
            }
            assertThat(counters[0] + counters[1]).isEqualTo(counted);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns how often it has counted. */
    private long work(Namespace shop, int own) throws InterruptedException {
        long counted = 0;
        for (int round = 1; round <= ROUNDS; round++) {
            int counter = round % 23 == 0 ? (own + 1) % CLIENTS : own;
            ReadWriteLock both = shop.cachedReadWriteLock("/counters/" + counter);
            boolean writes = round % 10 != 0;
            Lock lock = writes ? both.writeLock() : both.readLock();
            lock.lockInterruptibly();
            try {
                long before = counters[counter];
                LockSupport.parkNanos(1); // lets the others run
                assertThat(counters[counter]).isEqualTo(before);
                if (writes) {
                    counters[counter] = before + 1;
                    counted++;
                }
            } finally {
                lock.unlock();
            }
        }
        return counted;
    }
}
