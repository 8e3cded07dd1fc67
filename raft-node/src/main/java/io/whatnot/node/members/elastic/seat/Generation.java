package io.whatnot.node.members.elastic.seat;

/**
 * One Raft group in the life of a cluster. A cluster that has lost its majority goes on in the next generation. Members
 * of different generations get none of each other's Raft messages.
 *
 * @param clusterId random, not 0
 * @param number counts from 1
 * @param firstRevision a leader whose state has a lower revision begins an epoch at this one before it serves
 * @param recoveryMillis how long the recovery of that epoch lasts: the time for which clients may count on lost leases
 */
public record Generation(long clusterId, long number, long firstRevision, long recoveryMillis) {
    /** Whether both are the same Raft group. */
    public boolean isGroupOf(Generation other) {
        return clusterId == other.clusterId && number == other.number;
    }
}
