package io.whatnot.cli.etcd;

import io.whatnot.core.model.Key;
import java.nio.ByteBuffer;

/**
 * A key as a store has it.
 *
 * @param lease 0 for none
 */
record Entry(Key key, ByteBuffer value, long lease, long modRevision) {
    boolean hasLease() {
        return lease != 0;
    }

    /** Compares what a copy keeps. Revisions belong to each store. */
    boolean isCopyOf(Entry original) {
        return key.equals(original.key) && value.equals(original.value) && lease == original.lease;
    }

    int bytes() {
        return key.size() + value.remaining();
    }
}
