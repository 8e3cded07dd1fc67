package io.whatnot.core.state.rules;

import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.Revision;
import io.whatnot.core.state.State;
import io.whatnot.core.state.keys.KeyLease;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.session.Session;

/**
 * How long clients may count on their sessions, and so on their leases, without hearing from the cluster. A cluster
 * that has lost its state must wait that long.
 *
 * @param longestMillis at least the ttl of every session, and what a recovery waits for key leases. Each node stores it when it applies it, and the leader before
 *     it confirms a session. So an election by all voters learns it
 * @param sharedMillis a ttl that all members are known to have stored. So any one of them knows it after a forced
 *     quorum. In an elastic cluster, a ttl that its record has. It is never above {@code longestMillis}
 */
public record TtlBounds(long longestMillis, long sharedMillis) {
    /** Covers sessions with the default ttl. A forced quorum waits at least this long, so it needs no sharing. */
    public static final long USUAL_MILLIS = 16_384;

    public static TtlBounds of(State state) {
        return new TtlBounds(state.longestTtlMillis, state.sharedTtlMillis);
    }

    /**
     * The least that a survivor of a forced quorum waits, for clients that only the dead voters knew. A key lease is
     * promised in full before all members have stored its ttl, because etcd's clients can't be promised less.
     */
    public static long unknownMillis(boolean servesKeys) {
        return servesKeys ? KeyLease.recoveryMillis(KeyCommand.TTL_SECONDS_MAX) : USUAL_MILLIS;
    }

    /** How long a client may count on a session. Below level 12 nothing is shared, and this does not limit it. */
    public static long certainMillis(State state) {
        return state.level() < FeatureLevel.TWELFTH ? Long.MAX_VALUE : Math.max(USUAL_MILLIS, state.sharedTtlMillis);
    }

    /**
     * The bounds that the present sessions and key leases need, once all members have stored the longest ttl as of a revision. During a
     * recovery they stay, because the state lacks sessions. Takes time in proportion to their number.
     */
    public static TtlBounds settled(State state, long storedRevision) {
        if (state.level() < FeatureLevel.TWELFTH
                || state.isRecovering()
                || state.longestTtlMillis <= USUAL_MILLIS
                || Revision.epochOf(storedRevision) != Revision.epochOf(state.revision)) {
            return of(state);
        }
        long needed = Math.max(USUAL_MILLIS, State.roundedUpTtl(state.keys.recoveryMillis()));
        long stored = USUAL_MILLIS;
        for (OrderedMap.Entry<Long, Session> session : state.sessions.all()) {
            long ttl = State.roundedUpTtl(session.value().ttlMillis());
            needed = Math.max(needed, ttl);
            if (session.key() <= storedRevision) { // the id of a session is the revision that opened it
                stored = Math.max(stored, ttl);
            }
        }
        // A later session may already count on what was shared before.
        return new TtlBounds(needed, Math.max(stored, Math.min(state.sharedTtlMillis, needed)));
    }

    public void setIn(State state) {
        state.longestTtlMillis = longestMillis;
        state.sharedTtlMillis = sharedMillis;
    }
}
