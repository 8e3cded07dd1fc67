package io.whatnot.spring;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets the threads that miss one key load it one after the other, also if none may store or share its result. A loader waits
 * for no other, so loaders can't deadlock here.
 */
final class Turns {
    private static final ThreadLocal<@Nullable Boolean> IS_LOADING = new ThreadLocal<>();

    /** Bounded by the number of threads. */
    private final Map<Object, CountDownLatch> running = new ConcurrentHashMap<>();

    /**
     * An interrupt ends the wait, and stays set.
     *
     * @param load is told whether another load of the key has ended meanwhile
     */
    <T extends @Nullable Object> T take(Object key, Function<Boolean, T> load) {
        boolean isNested = IS_LOADING.get() != null;
        CountDownLatch own = new CountDownLatch(1);
        boolean hasWaited = false;
        try {
            CountDownLatch other = running.putIfAbsent(key, own);
            while (other != null && !isNested && await(other)) {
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

    private static boolean await(CountDownLatch other) {
        try {
            other.await();
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
