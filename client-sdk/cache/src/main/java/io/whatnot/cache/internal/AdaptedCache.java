package io.whatnot.cache.internal;

import io.whatnot.cache.CoherentCache.Lookup;
import java.time.Duration;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** What each coherent cache offers to adapters, beyond its public interface. */
public interface AdaptedCache extends CacheCounts.Source {
    /**
     * Sets the lag, unless the builder has set one. It also holds for the loads that are running, because an adapter may learn of replicas
     * only after it has built the cache.
     */
    void defaultReplicaLag(Duration lag);

    /** The application changes data first and invalidates afterwards, so this process must always be known as a writer. */
    void stayRegistered();

    /** Keeps keys or groups out of all caches for a while, because a failed change may still be committed. Null is for all. Does not block. */
    void hide(@Nullable Collection<?> keys);

    /** Ends a miss of this cache without storing. The reason counts only if nothing else stands in the way. */
    void discard(Lookup<?> miss, Reason why);
}
