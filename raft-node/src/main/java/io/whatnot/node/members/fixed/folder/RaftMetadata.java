package io.whatnot.node.members.fixed.folder;

import io.whatnot.node.raft.base.RaftMember;
import io.whatnot.node.raft.log.Voters;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * A node's durable metadata: its identity, and the minimum that keeps Raft safe if a restart loses all other state.
 *
 * @param cluster the cluster it belongs to
 * @param node the node's name
 * @param incarnation how many times the node has started with this metadata, including the current start
 * @param nonce a random number chosen when the metadata was created; distinguishes this disk from a replacement
 * @param founders the nonces of the founders, by Raft endpoint; empty before the bootstrap
 * @param voter whether the node has been a voter; if so, its votes are conditional after a restart without its log
 * @param term the latest term it has seen
 * @param votedFor the candidate it voted for in that term; empty if none
 * @param configuration the configuration it last knew
 * @param epoch the latest epoch it has seen; before the bootstrap, an epoch that the new cluster must exceed
 * @param longestTtlMillis an upper bound on the ttls of the sessions that the node knows of
 * @param membership the node's membership history, and the endpoints of other members
 */
public record RaftMetadata(
        String cluster,
        String node,
        long incarnation,
        long nonce,
        Map<String, Long> founders,
        boolean voter,
        long term,
        String votedFor,
        Voters configuration,
        long epoch,
        long longestTtlMillis,
        Membership membership) {
    public RaftMetadata {
        founders = Map.copyOf(founders);
    }

    /**
     * A node's membership history, and the endpoints of members that its settings do not list.
     *
     * @param clusterId the id of its cluster; 0 if it knows none
     * @param joined whether the node joined an existing cluster instead of bootstrapping it
     * @param counted whether it has been among the voters of a configuration
     * @param known current and former members, with the names and endpoints that they reported
     */
    public record Membership(long clusterId, boolean joined, boolean counted, List<RaftMember> known) {
        static final Membership NONE = new Membership(0, false, false, List.of());

        public Membership {
            known = known.stream()
                    .sorted(Comparator.comparing(RaftMember::raft))
                    .toList();
        }
    }

    /** Returns the metadata of a new node. */
    public static RaftMetadata blank(String cluster, String node, long nonce) {
        return new RaftMetadata(cluster, node, 0, nonce, Map.of(), false, 0, "", Voters.NONE, 0, 0, Membership.NONE);
    }

    RaftMetadata started() {
        return new RaftMetadata(
                cluster,
                node,
                incarnation + 1,
                nonce,
                founders,
                voter,
                term,
                votedFor,
                configuration,
                epoch,
                longestTtlMillis,
                membership);
    }

    /** Records that the node bootstraps a cluster with these founders, which makes it a voter. */
    public RaftMetadata founding(Map<String, Long> founders) {
        Membership counted = new Membership(idOf(founders), false, true, membership.known);
        Voters founding = new Voters(0, 0, List.copyOf(founders.keySet()), List.of());
        return new RaftMetadata(
                cluster,
                node,
                incarnation,
                nonce,
                founders,
                true,
                term,
                votedFor,
                founding,
                epoch,
                longestTtlMillis,
                counted);
    }

    public RaftMetadata withVote(long term, String votedFor) {
        return new RaftMetadata(
                cluster,
                node,
                incarnation,
                nonce,
                founders,
                true,
                term,
                votedFor,
                configuration,
                epoch,
                longestTtlMillis,
                membership);
    }

    public RaftMetadata withConfiguration(Voters configuration) {
        return new RaftMetadata(
                cluster,
                node,
                incarnation,
                nonce,
                founders,
                voter,
                term,
                votedFor,
                configuration,
                epoch,
                longestTtlMillis,
                membership);
    }

    /** Raises the epoch and the longest ttl to the given values. Never lowers them. */
    public RaftMetadata withAtLeast(long epoch, long longestTtlMillis) {
        return with(Math.max(this.epoch, epoch), Math.max(this.longestTtlMillis, longestTtlMillis));
    }

    public RaftMetadata withTtlAtMost(long millis) {
        return with(epoch, Math.min(longestTtlMillis, millis));
    }

    private RaftMetadata with(long epoch, long longestTtlMillis) {
        return new RaftMetadata(
                cluster,
                node,
                incarnation,
                nonce,
                founders,
                voter,
                term,
                votedFor,
                configuration,
                epoch,
                longestTtlMillis,
                membership);
    }

    /** Raises the epoch. Never lowers it. */
    public RaftMetadata withEpochAtLeast(long epoch) {
        return withAtLeast(epoch, 0);
    }

    RaftMetadata withMembership(Membership membership) {
        return new RaftMetadata(
                cluster,
                node,
                incarnation,
                nonce,
                founders,
                voter,
                term,
                votedFor,
                configuration,
                epoch,
                longestTtlMillis,
                membership);
    }

    /** Records that the node joins an existing cluster. */
    public RaftMetadata joining() {
        return withMembership(new Membership(clusterId(), true, membership.counted, membership.known));
    }

    /** Records that the node is a voter in a configuration. */
    RaftMetadata counting() {
        return withMembership(new Membership(clusterId(), membership.joined, true, membership.known));
    }

    public RaftMetadata withKnown(List<RaftMember> known) {
        return withMembership(new Membership(clusterId(), membership.joined, membership.counted, known));
    }

    /** The id of the node's cluster; 0 if the node knows none. */
    public long clusterId() {
        return membership.clusterId;
    }

    public RaftMetadata withClusterId(long id) {
        return withMembership(new Membership(id, membership.joined, membership.counted, membership.known));
    }

    /** The id of the cluster that these nodes bootstrap. It is random because their nonces are, and never 0. */
    public static long idOf(Map<String, Long> founders) {
        long sum = founders.values().stream().mapToLong(Long::longValue).sum();
        return sum == 0 ? 1 : sum;
    }
}
