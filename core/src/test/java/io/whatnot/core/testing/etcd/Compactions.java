package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.KeyCommand;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Decides whether a node may say that a revision is compacted. No run fills the history up to its bound. */
final class Compactions {
    private final Sightings sightings;
    private final NavigableMap<Long, Long> askedAt = new TreeMap<>();

    Compactions(Journal journal, Sightings sightings) {
        this.sightings = sightings;
        for (Call call : journal.calls) {
            if (call.command() instanceof KeyCommand.Compact compact) {
                askedAt.merge(compact.revision(), call.begunNanos(), Math::min);
            }
        }
    }

    /** Whether a client had asked to drop this revision by this time, or its epoch may have ended. */
    boolean mayHaveDropped(long revision, long nanos) {
        return !sightings.epochOutlasts(revision, nanos)
                || askedAt.tailMap(revision, false).values().stream().anyMatch(asked -> asked < nanos);
    }
}
