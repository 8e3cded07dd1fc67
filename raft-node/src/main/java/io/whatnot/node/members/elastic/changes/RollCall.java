package io.whatnot.node.members.elastic.changes;

import io.whatnot.core.embedded.ElasticNode;
import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.base.DirectoryView;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.ThisInstance;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Ends a recovery early. A recovery waits for the leases of clients that the cluster can't know of. If the platform knows all processes
 * that can be clients, it is enough that each has died or has reclaimed its leases. One object serves one term.
 */
final class RollCall {
    private final ThisInstance self;
    private final OtherInstances others;
    private final CheckIns checkIns;
    private final BooleanSupplier isLeading;
    private boolean isAsking;

    RollCall(ThisInstance self, OtherInstances others, CheckIns checkIns, BooleanSupplier isLeading) {
        this.self = self;
        this.others = others;
        this.checkIns = checkIns;
        this.isLeading = isLeading;
    }

    /** Only for a leader that serves. */
    void take() {
        DirectoryView directory = others.directory().orElse(null);
        long epoch = self.seat().recoveringEpoch();
        if (directory == null || epoch == 0 || isAsking) {
            return;
        }
        isAsking = true;
        // These reports are of this generation, so no lease of an earlier one can have been granted after them.
        List<Platform.Identity> settled = Stream.concat(
                        Stream.of(self.report()), checkIns.all().map(CheckIns.Entry::report))
                .filter(report -> report.leaseEpoch() == epoch || report.leaseEpoch() == ElasticNode.NO_LEASES)
                .map(report -> report.process().identity())
                .toList();
        var _ = directory.hasNoClientsBut(settled).whenComplete((areAll, failure) -> {
            isAsking = false;
            if (failure == null && areAll && isLeading.getAsBoolean()) {
                self.seat().completeRecovery(epoch);
            }
        });
    }
}
