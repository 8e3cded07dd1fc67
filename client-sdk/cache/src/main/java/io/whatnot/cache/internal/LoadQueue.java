package io.whatnot.cache.internal;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets the threads that miss one key load it one after the other, also if none may store or share its result. A loader waits
 * for no other, so loaders can't deadlock here. But a load may wait in the database for a row that the waiting thread has locked, and
 * nobody sees that circle. So each wait has a limit.
 */
public final class LoadQueue {
    /** For one load of another thread. */
    public static final Duration WAIT = Duration.ofSeconds(30);

    private static final Duration WAIT_IN_TRANSACTION = Duration.ofSeconds(2);
    private static final ThreadLocal<@Nullable Boolean> IS_LOADING = new ThreadLocal<>();

    /** Bounded by the number of threads. */
    private final Map<Object, CountDownLatch> running = new ConcurrentHashMap<>();

    /**
     * An interrupt ends the wait, and stays set.
     *
     * @param load is told whether another load of the key has ended meanwhile
     */
    public <T extends @Nullable Object> T take(Object key, boolean isInTransaction, Function<Boolean, T> load) {
        boolean isNested = IS_LOADING.get() != null;
        CountDownLatch own = new CountDownLatch(1);
        boolean hasWaited = false;
        try {
            CountDownLatch other = running.putIfAbsent(key, own);
            while (other != null && !isNested && await(other, isInTransaction ? WAIT_IN_TRANSACTION : WAIT)) {
                hasWaited = true;
                other = running.putIfAbsent(key, own);
            }
            IS_LOADING.set(true);
            return load.apply(hasWaited);
        } finally {
            if (!isNested) {
                IS_LOADING.remove();
            }
            running.remove(key, own);
            own.countDown();
        }
    }

    /** Returns false after the time, or an interrupt, which stays set. */
    public static boolean await(CountDownLatch other, Duration atMost) {
        try {
            return other.await(atMost.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
