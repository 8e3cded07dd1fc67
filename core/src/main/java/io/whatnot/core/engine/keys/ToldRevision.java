package io.whatnot.core.engine.keys;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The highest revision that this node has told a client of keys. A follower passes on the leader's answer before it has
 * applied the write, so reads of its own state and new watches must wait for this revision.
 */
public final class ToldRevision {
    private final AtomicLong revision = new AtomicLong();

    /** Call this before the client can learn of the revision. */
    public void note(long told) {
        if (told > revision.get()) {
            revision.accumulateAndGet(told, Math::max);
        }
    }

    public long get() {
        return revision.get();
    }
}
