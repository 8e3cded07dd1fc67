package io.whatnot.node.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Notices that the leader changes too often, as it does when nodes are too busy to answer within the election time-out. */
final class LeaderChanges {
    private static final int MANY = 5;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final int electionTimeoutMillis;
    private final Deque<Long> changes = new ArrayDeque<>();
    private long lastTerm;
    private volatile long sinceMillis;

    LeaderChanges(int electionTimeoutMillis) {
        this.electionTimeoutMillis = electionTimeoutMillis;
    }

    /** When this node learned of the latest leader, in milliseconds since 1970; 0 if it has known none. */
    long sinceMillis() {
        return sinceMillis;
    }

    /** The voters have changed, which explains the latest changes of the leader. */
    synchronized void votersChanged() {
        changes.clear();
    }

    /** Records the leader of a term. Returns advice if the last minute had many leader changes, else null. */
    synchronized @Nullable String leaderIn(long term, long nowNanos) {
        if (term == lastTerm) {
            return null;
        }
        lastTerm = term;
        sinceMillis = System.currentTimeMillis();
        changes.addLast(nowNanos);
        if (changes.size() < MANY) {
            return null;
        }
        boolean often = nowNanos - changes.removeFirst() < MINUTE_NANOS;
        if (!often) {
            return null;
        }
        changes.clear();
        return "The leader changed " + MANY
                + " times in the last minute. If the machines are busy, raise raft.electionTimeoutMillis (now "
                + electionTimeoutMillis + ") on all nodes.";
    }
}
