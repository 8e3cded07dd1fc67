package io.whatnot.node.members.elastic.takeover;

import io.whatnot.node.members.elastic.base.ThisInstance;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What allows instances without a leader to found a cluster, or to go on without the absent voters. */
interface Grounds {
    /** The endpoints that must be asked, besides those that the platform lists now. */
    Set<String> concerned();

    /** Asks the platform about the absent. */
    default CompletableFuture<?> inquire(ReachedInstances reached) {
        return CompletableFuture.completedFuture(reached);
    }

    /** Why these instances must wait, for whom, and what an operator can do; empty if they need not. */
    String objection(ReachedInstances reached);

    /** Whether there is no record, but signs that there was one. Clients may then still hold leases. */
    default boolean suspectsDeletedRecord(ReachedInstances reached) {
        return false;
    }

    /** Whether the record has stood still for so long that no leader serves, also none that it does not name. */
    default boolean isAfterFence() {
        return false;
    }

    /** Whether all who could count on a lease are proven dead, so that no recovery is needed. */
    default boolean provesNoHolder(ReachedInstances reached) {
        return false;
    }

    /** Advice that can cause two clusters waits until the trouble has lasted. */
    static boolean hasLasted(ThisInstance self) {
        return self.millisWithoutLeader() >= 60_000;
    }

    /** A further sentence for an objection; empty while the trouble is young. */
    static String remedy(ThisInstance self) {
        return hasLasted(self) ? ". " + founding(self) : "";
    }

    static String founding(ThisInstance self) {
        return "If you are sure that no instance runs which this one can't reach, run \"whatnot found --connect "
                + self.id().endpoint() + " --accept-two-clusters\"";
    }
}
