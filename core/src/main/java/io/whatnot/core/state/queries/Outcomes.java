package io.whatnot.core.state.queries;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.rules.Leases;
import io.whatnot.core.state.rules.RecoveryRules;
import io.whatnot.core.state.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The outcomes of a session's lease requests, for a client that may have missed notifications. */
public final class Outcomes {
    private Outcomes() {}

    /**
     * Returns a push for each lease, waiting request and unacknowledged ending, or one if the session has ended. Returns
     * none if the session is newer than the state, or may still be reclaimed.
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    public static List<Applied.Push> of(State state, long id) {
        Session session = state.sessions.get(id);
        if (session == null) {
            if (id > state.revision() || state.mayBeReclaimed(id)) {
                return List.of();
            }
            return List.of(new Applied.Push(
                    new LeaseId(id, 0), new Refused(ErrorCode.SESSION_EXPIRED, "session " + id + " has ended")));
        }
        List<Applied.Push> outcomes = new ArrayList<>();
        for (Lease lease : state.locks.leasesOf(id)) {
            if (RecoveryRules.isUsable(state, lease.id())) {
                outcomes.add(push(state, lease.id()));
            }
        }
        for (WaitingRequest waiting : state.locks.waitingOf(id)) {
            outcomes.add(push(state, waiting.id()));
        }
        for (OrderedMap.Entry<Long, Session.End> end : session.ends()) {
            if (!end.value().tombstone()) {
                outcomes.add(
                        new Applied.Push(new LeaseId(id, end.key()), end.value().result()));
            }
        }
        return outcomes;
    }

    private static Applied.Push push(State state, LeaseId id) {
        return new Applied.Push(id, Objects.requireNonNull(Leases.answerTo(state, id)));
    }
}
