package io.whatnot.cli.etcd;

import io.whatnot.core.model.Key;
import java.io.IOException;
import java.util.List;

/** A store that a copy writes to. A repeated call does no harm. */
interface Target extends Source {
    /** Creates the lease, or starts its ttl again if it exists. */
    void grant(long lease, long ttlSeconds) throws IOException;

    /**
     * Makes all these changes, or none.
     *
     * @throws Refusal if a lease has ended
     */
    void write(List<Entry> puts, List<Key> deletes) throws IOException;
}
