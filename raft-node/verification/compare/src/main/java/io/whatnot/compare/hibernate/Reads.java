package io.whatnot.compare.hibernate;

import java.util.concurrent.atomic.LongAdder;

/** Counts reads. A read is stale if it lacks a commit that had returned before the read began. */
final class Reads {
    final LongAdder all = new LongAdder();
    final LongAdder stale = new LongAdder();

    void count(boolean isStale) {
        all.increment();
        if (isStale) {
            stale.increment();
        }
    }
}
