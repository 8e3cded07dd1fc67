package io.whatnot.node.members.elastic.health;

import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.changes.CheckIns;
import io.whatnot.node.members.elastic.changes.Plan;
import io.whatnot.node.members.elastic.seat.Seat;
import java.io.UncheckedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deals with an {@link OutOfMemoryError} of the application. It can end a thread of the node or leave its work half done,
 * which a new seat mends. It can also leave a class unusable for the life of the JVM, which only a restart mends.
 *
 * <p>A replica in doubt is sealed, not dropped: the error may have hit all instances, and then one of them must go on with
 * its log. Otherwise the leader removes it, and it joins again. This counts looks, so a process that stood still is not
 * suspected.
 */
public final class Watchdog {
    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

    public static final long LOOK_MILLIS = 1_000;

    private static final long STUCK_LOOKS = CheckIns.STUCK_MILLIS / LOOK_MILLIS;
    private static final int STUCK_LOOKS_AFTER_ERROR = 5;

    /** Longer than a recovery, and than a node that has failed needs to rest and to copy the data again. */
    private static final int BROKEN_LOOKS = 90;

    private static final String DAMAGE = "its heap was full, and since then it has not worked for " + BROKEN_LOOKS
            + " s. Restart it, with more heap and with -XX:+ExitOnOutOfMemoryError";

    private final ThisInstance self;
    private final Lookout lookout;
    private long applied;
    private long leadersApplied;
    private int stuckLooks;
    private int brokenLooks;

    Watchdog(ThisInstance self, Lookout lookout) {
        this.self = self;
        this.lookout = lookout;
    }

    public void heard(Report leader) {
        leadersApplied = leader.status().appliedIndex();
    }

    /**
     * Returns whether the instance needs a new step: the replica was sealed, or a full heap may have lost the next one.
     *
     * @param wasFull whether the heap was full since the last look that has ended
     * @param works whether the instance has the role that it should have, and its client gets a session
     */
    public boolean look(boolean wasFull, boolean works) {
        Seat.Status status = self.status();
        boolean hasLeader = status.serves() || self.contact() != null;
        brokenLooks = !works && (lookout.isSuspicious() || brokenLooks > 0) ? brokenLooks + 1 : 0;
        stuckLooks = hasLeader && isBehind(status) && status.appliedIndex() == applied ? stuckLooks + 1 : 0;
        applied = status.appliedIndex();

        boolean isStuck = stuckLooks >= (lookout.isSuspicious() ? STUCK_LOOKS_AFTER_ERROR : STUCK_LOOKS);
        boolean canBeSpared = status.membership().voters().size() >= Plan.SAFE_VOTERS;
        if (self.replica() != Report.Replica.RUNNING || !(isStuck || (wasFull && canBeSpared))) {
            return wasFull;
        }
        if (isStuck) {
            LOG.error(
                    "this instance has applied no entry for {} s, although there are new ones; it stops its replica",
                    stuckLooks);
        }
        stuckLooks = 0;
        seal();
        return true;
    }

    private void seal() {
        self.seat().distrustThreads();
        try {
            self.stopReplica();
        } catch (UncheckedIOException e) {
            self.failed(Loop.reason(e));
        }
    }

    /** A follower's log says nothing: its entries may be uncommitted because the leader is stuck. */
    private boolean isBehind(Seat.Status status) {
        if (status.serves()) {
            return status.lastIndex() > status.appliedIndex();
        }
        // While the first snapshot arrives, nothing is applied.
        return status.appliedIndex() > 0 && leadersApplied > status.appliedIndex() && status.leader() != null;
    }

    /** Why only a restart helps; empty if none is needed. */
    String damage() {
        return brokenLooks < BROKEN_LOOKS ? "" : DAMAGE;
    }
}
