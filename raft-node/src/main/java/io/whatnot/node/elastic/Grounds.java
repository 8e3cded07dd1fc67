package io.whatnot.node.elastic;

import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What allows instances without a leader to found a cluster, or to go on without the absent voters. */
interface Grounds {
    /** The endpoints that must be asked, besides those that the platform lists now. */
    Set<String> concerned();

    /** Asks the platform about the absent. */
    default CompletableFuture<?> inquire(Roll roll) {
        return CompletableFuture.completedFuture(roll);
    }

    /** Why these instances must wait, for whom, and what an operator can do; empty if they need not. */
    String objection(Roll roll);

    /** What an operator can do if an absent instance is known to be gone. */
    static String remedy(Self self) {
        return "If you are sure that no instance runs which this one can't reach, run \"whatnot found --connect "
                + self.id().endpoint() + " --accept-two-clusters\"";
    }
}
