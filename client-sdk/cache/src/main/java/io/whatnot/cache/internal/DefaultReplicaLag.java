package io.whatnot.cache.internal;

import java.time.Duration;

/** Each coherent cache implements this, because an adapter may learn of replicas only after it has built the cache. */
public interface DefaultReplicaLag {
    /** Sets the lag, unless the builder has set one. It also holds for the loads that are running. */
    void defaultReplicaLag(Duration lag);
}
