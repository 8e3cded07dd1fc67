package io.whatnot.client.simulation;

import static io.whatnot.client.simulation.CachingWorld.MILLI;

import io.whatnot.client.WhatnotException;
import io.whatnot.client.simulation.Tally.Seen;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.state.rules.Deferrals;
import io.whatnot.core.testing.simulation.Commit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks I31: a lease counts as released when its {@code close()} has returned. It accepts one exception, a holder that was given
 * time to answer and did not. A quiet time has no such holder.
 */
final class CloseChecker {
    private static final String REFUSES = "I31 a closed lease causes no refusal";
    private static final String LISTED = "I31 a client does not see the leases that it has closed";

    /** A client ends a wait by itself half a second after its timeout. */
    private static final long REQUEST_NANOS = 490 * MILLI;

    private static final long RECALL_NANOS = 990 * MILLI;

    private final CachingWorld world;

    /** The position of each close() among the events. Time is not enough, because a request can begin at the same moment. */
    private final Map<LeaseId, Long> closed = new HashMap<>();

    private final Map<LeaseId, Long> recalledNanos = new HashMap<>();
    private long events;
    private long committedNanos;

    /** The beginning of a request. */
    record Start(long event, long nanos) {}

    CloseChecker(CachingWorld world) {
        this.world = world;
    }

    Start now() {
        return new Start(++events, world.nanos());
    }

    /** The close() of an ordinary lease has returned, and its session is alive. */
    void closed(LeaseId lease) {
        closed.put(lease, ++events);
        if (world.cluster.witness().state().locks().lease(lease) != null) {
            world.tally.count(Seen.ASYNC_RELEASES);
        }
    }

    void committed(Commit commit) {
        for (var push : commit.applied().pushes()) {
            if (push.result() instanceof Result.Granted granted && granted.release() == ReleaseMode.RECALLED) {
                // Cluster time counts from the moment when the leader made the entry, which a slow log commits much
                // later.
                recalledNanos.put(granted.id(), Math.min(committedNanos, world.nanos()));
            }
        }
        committedNanos = world.nanos();
        for (Result result : commit.applied().results()) {
            if (Deferrals.isDeferral(result)) {
                world.tally.count(Seen.DEFERRALS);
                if (blockers(((Result.Refused) result).detail()).stream().anyMatch(by -> closed.containsKey(by.id()))) {
                    world.tally.count(Seen.DEFERRALS_FOR_CLOSED_LEASES);
                }
            } else if (result instanceof Result.Refused refused && refused.code() == ErrorCode.UNAVAILABLE) {
                world.tally.count(Seen.OVERTAKEN_RELEASES);
            }
        }
    }

    /** A request needs one blocker that was open when it began. A deadlock needs that of all its leases. */
    void failed(Object request, Start start, WhatnotException why) {
        List<Blocker> blockers = blockers(why.detail()).stream()
                .filter(blocker -> blocker.caching() == Caching.NONE)
                .toList();
        boolean isWrong = why.detail() instanceof Detail.Deadlock deadlock
                ? deadlock.cycle().stream().anyMatch(wait -> wasClosedBefore(wait.held(), start))
                : !blockers.isEmpty()
                        && blockers.stream().allMatch(blocker -> wasClosedBefore(blocker, start))
                        && blockers.stream().noneMatch(blocker -> mayHaveBeenSilent(blocker.id(), start));
        world.violations.require(!isWrong, REFUSES, () -> request + " fails with " + why + ", " + why.detail());
    }

    private static List<Blocker> blockers(Detail detail) {
        return detail instanceof Detail.Blocked blocked ? blocked.blockers() : List.of();
    }

    private boolean wasClosedBefore(Blocker blocker, Start start) {
        return closed.getOrDefault(blocker.id(), Long.MAX_VALUE) < start.event;
    }

    private boolean mayHaveBeenSilent(LeaseId lease, Start start) {
        return !world.isQuietSince(start.nanos)
                && (world.nanos() - start.nanos >= REQUEST_NANOS
                        || world.nanos() - recalledNanos.getOrDefault(lease, world.nanos()) >= RECALL_NANOS);
    }

    /** A client has listed the locks after it had closed this lease, in the same session. */
    void listed(LeaseId own, Result.Locks locks) {
        world.violations.require(
                locks.held().stream().noneMatch(lease -> lease.id().equals(own)),
                LISTED,
                () -> own + " is in " + locks);
    }
}
