package io.whatnot.core.state.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.Edit;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An owner without a label is not in the index of owners, but its lease is found like any other. */
final class OwnerWithoutLabelTest {
    private final Locks locks = new Locks(new Edit());
    private final Owner single = new Owner(1, "", 7);

    private Lease grant(Owner owner) {
        List<Target> targets = List.of(Target.element("/a/x"), Target.element("/a/y"));
        Lease lease = new Lease(new LeaseId(1, 7), "shop", targets, owner, 5, 0, 0, 0, "");
        locks.grant(lease);
        return lease;
    }

    @Test
    void itsLeaseStopsOthersUntilItEnds() {
        Lease lease = grant(single);
        assertThat(locks.isHeldAgainst("shop", lease.targets(), Owner.NOBODY)).isTrue();

        locks.end(lease);
        assertThat(locks.isHeldAgainst("shop", lease.targets(), Owner.NOBODY)).isFalse();
    }

    @Test
    void itsLocksBelowAPrefixStopOnlyOthers() {
        grant(single);
        List<Target> prefix = List.of(Target.prefix("/a"));

        assertThat(locks.isHeldAgainst("shop", prefix, single)).isFalse();
        assertThat(locks.isHeldAgainst("shop", prefix, new Owner(1, "", 8))).isTrue();
    }

    @Test
    void itDoesNotHoldTheLeaseOfAnOwnerWithALabel() {
        Lease lease = grant(new Owner(1, "worker", 0));

        assertThat(locks.isHeldAgainst("shop", lease.targets(), single)).isTrue();
    }
}
