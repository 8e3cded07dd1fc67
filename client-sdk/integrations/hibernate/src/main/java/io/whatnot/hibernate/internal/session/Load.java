package io.whatnot.hibernate.internal.session;

import io.whatnot.cache.internal.CacheCounts;
import io.whatnot.client.internal.coherence.read.Entry;

/**
 * A value that a session has loaded.
 *
 * @param items the hashes of all that it depends on
 */
@SuppressWarnings("ArrayRecordComponent") // the entry shares the array, and nobody compares loads
public record Load(Entry<Object> entry, long[] items) {
    /** Where loads go when they are known to be committed data. */
    public interface Store {
        /** A transaction keeps no more than so many for it. */
        long capacity();

        CacheCounts counts();

        void store(Object key, Load load);
    }
}
