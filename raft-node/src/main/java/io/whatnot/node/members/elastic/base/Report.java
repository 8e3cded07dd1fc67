package io.whatnot.node.members.elastic.base;

import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Seat;
import org.jspecify.annotations.Nullable;

/**
 * What an instance tells the others about itself.
 *
 * @param generation the latest that it has heard of; its replica belongs to it
 * @param contact the leader that has answered its last check-in; itself if it leads
 * @param isWilling whether it would start a replica
 * @param ballot the highest that it has agreed to
 * @param topRevision the next epoch must begin above this revision
 * @param leaveTimes null unless it is leaving, and says for how long
 * @param isStrained whether its host is short of memory
 * @param obstacle why it would not start a replica, unless it is leaving
 * @param session of its process; null if it has none, or does not say
 * @param leaseEpoch see {@link io.whatnot.core.embedded.ElasticNode#leasesAreOf}; 0 if it does not say
 * @param roundTripMillis see {@link RoundTrips}
 * @param lacksRecord whether it could not relieve a leader that can't renew the record
 */
public record Report(
        MemberProcess process,
        String service,
        @Nullable Generation generation,
        Replica replica,
        Seat.Status status,
        @Nullable MemberId contact,
        int levelMax,
        boolean isLeaving,
        boolean isWilling,
        long ballot,
        long topRevision,
        @Nullable LeaveTimes leaveTimes,
        boolean isStrained,
        String obstacle,
        @Nullable SessionKey session,
        long leaseEpoch,
        long roundTripMillis,
        boolean lacksRecord) {
    /**
     * The time that a leaving instance has from now on.
     *
     * @param patienceMillis in this time it keeps its vote until a successor has one
     * @param leftMillis after this time it ends in any case
     */
    public record LeaveTimes(long patienceMillis, long leftMillis) {}

    /** A replica never goes back to an earlier state in its generation. */
    public enum Replica {
        NONE,
        RUNNING,
        SEALED
    }

    public MemberId id() {
        return process.id();
    }

    public String endpoint() {
        return process.id().endpoint();
    }

    /** The leader that it is in touch with, by check-ins or as a voter by Raft. */
    public @Nullable MemberId leader() {
        boolean votes =
                replica == Replica.RUNNING && status.membership().allVoters().contains(id());
        return contact == null && votes ? status.leader() : contact;
    }

    public boolean isOf(Generation group) {
        return generation != null && generation.isGroupOf(group);
    }

    /** Whether it has a replica of that generation in that state. */
    public boolean has(Replica state, Generation group) {
        return replica == state && isOf(group);
    }
}
