package io.whatnot.client.internal.connection;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** Tracks the leader's revisions and when the client learned of them. A node that does not reach them in time lags. */
final class KnownRevisions {
    /** How long a node may take to reach a revision of the leader. */
    static final long LAG_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** The minimum interval between samples, which keeps their number small. */
    private static final long APART_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Known(long revision, long sinceNanos) {}

    /** The newest sample older than the allowed lag, and all later samples, in ascending order of revision and time. */
    private final Deque<Known> known = new ArrayDeque<>();

    /** Records that the leader has reached at least this revision. */
    void note(long revision, long nowNanos) {
        Known last = known.peekLast();
        if (last == null || (revision > last.revision && nowNanos - last.sinceNanos >= APART_NANOS)) {
            known.add(new Known(revision, nowNanos));
        }
        forget(nowNanos);
    }

    private void forget(long nowNanos) {
        while (known.size() > 1) {
            Known first = known.remove();
            if (!isDue(known.element(), nowNanos)) {
                known.addFirst(first);
                return;
            }
        }
    }

    private static boolean isDue(Known each, long nowNanos) {
        return nowNanos - each.sinceNanos > LAG_NANOS_MAX;
    }

    /** Whether a node that is now at this revision lags. */
    boolean isLate(long revision, long nowNanos) {
        forget(nowNanos);
        Known oldest = known.peekFirst();
        return oldest != null && isDue(oldest, nowNanos) && revision < oldest.revision;
    }

    /** Whether the revision is at least the leader's last known revision. */
    boolean isCurrent(long revision) {
        Known newest = known.peekLast();
        return newest == null || revision >= newest.revision;
    }
}
