package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Value;
import java.time.Duration;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A command names its lease by a number that starts again in each session. A lost lease must not pass for a new one. */
@Timeout(60)
final class LostLeaseTest {
    private final FakeCluster cluster = new FakeCluster("a:1").at(FeatureLevel.NEWEST);
    private final Namespace ns = cluster.client().namespace("shop");

    private interface Sending {
        void send(Namespace ns, LeaseContext lease) throws Exception;
    }

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    enum Change {
        PUT((ns, lease) -> ns.put("/carts/1", Value.of("a"), Put.with().lease(lease.id()))),
        REGISTER_UNIQUE((ns, lease) ->
                ns.registerUnique("/carts", Value.NONE, Put.with().lease(lease.id()))),
        TRANSACTION((ns, lease) -> ns.transact()
                .then(Op.register("/carts/1", Put.with().lease(lease.id())))
                .commit()),
        POOL((ns, lease) -> ns.pool("/carts/1").under(lease).create(1)),
        PRUNE_POLICY((ns, lease) ->
                ns.prunePolicy("/carts", Prune.idleAfter(Duration.ofHours(1)).lease(lease)));

        private final Sending sending;

        Change(Sending sending) {
            this.sending = sending;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLeaseOfAnEndedSessionIsRefusedThoughANewLeaseHasItsNumber(Change change) throws Exception {
        LeaseContext lost = ns.lease("/carts").prefix().acquire();
        cluster.endSession(lost.id().session());
        LeaseContext held = ns.lease("/carts").prefix().acquire();
        assertThat(held.id().sequence()).isEqualTo(lost.id().sequence());
        assertOnlyTheHeldOneCounts(change, lost, held);
    }

    @ParameterizedTest
    @EnumSource
    void aLeaseOfAnOldClusterIsRefusedThoughANewSessionHasItsId(Change change) throws Exception {
        cluster.node("a:1").belongsTo(1);
        LeaseContext lost = ns.lease("/carts").prefix().acquire();
        cluster.createAnew(2);
        cluster.await(lost.lost());
        LeaseContext held = cluster.await(ns.lease("/carts").prefix().acquireAsync());
        assertThat(held.id().session()).isEqualTo(lost.id().session());
        assertOnlyTheHeldOneCounts(change, lost, held);
    }

    private void assertOnlyTheHeldOneCounts(Change change, LeaseContext lost, LeaseContext held) throws Exception {
        assertThatThrownBy(() -> change.sending.send(ns, lost))
                .isInstanceOfSatisfying(
                        WhatnotException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STALE_TOKEN));
        change.sending.send(ns, held);
    }
}
