package io.whatnot.spring.cache;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import reactor.core.scheduler.Schedulers;

/** What the classes of the adapter share. */
public final class Adapter {
    public static final boolean HAS_TRANSACTIONS =
            ClassUtils.isPresent("org.springframework.transaction.TransactionManager", Adapter.class.getClassLoader());
    static final boolean HAS_REACTOR =
            ClassUtils.isPresent("reactor.core.publisher.Mono", Adapter.class.getClassLoader());

    /** It has the name of the class that users know. */
    public static final Logger LOG = LoggerFactory.getLogger("io.whatnot.spring.CoherentCacheManager");

    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private Adapter() {}

    /** Waits, also after an interrupt, and runs the result. A thread that must not block runs only a result that is there. */
    public static void await(CompletableFuture<Runnable> outcome) {
        if (outcome.isDone() || !HAS_REACTOR || !Schedulers.isInNonBlockingThread()) {
            outcome.join().run();
        } else if (!HAS_WARNED.getAndSet(true)) {
            LOG.warn(
                    "the thread {} must not block, so it does not wait for its evictions, and other processes may"
                            + " serve an old value for a moment after the call. To wait, put @CacheEvict on a"
                            + " method that returns a Mono",
                    Thread.currentThread().getName());
        }
    }
}
