package io.whatnot.node.members.fixed.changes;

import io.whatnot.core.wire.ClusterId;
import io.whatnot.node.raft.v1.RaftMessages.WhoResponse;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules for changing voters. Voters change one at a time, and not while any other voter has lost state. After a
 * change, a quorum of the voters must be reachable and have their state. An unreachable voter counts as having lost its
 * state, as it will have when it returns. But several unreachable voters may be removed one by one; otherwise none of
 * them could ever be removed.
 */
final class MembershipRules {
    private MembershipRules() {}

    /**
     * The health of a voter.
     *
     * @param raft its Raft endpoint
     * @param name its display name
     * @param answers whether it answers with the expected identity
     * @param amnesiac whether it reports lost state
     */
    record Voter(String raft, String name, boolean answers, boolean amnesiac) {
        boolean isWell() {
            return answers && !amnesiac;
        }
    }

    /**
     * Whether the node belongs to another cluster of the same name. Shared voters prove nothing, because endpoints are
     * reused. Having none in common counts too: a cluster may have no id, and an unsafe recovery keeps it.
     */
    static boolean isOfAnotherCluster(WhoResponse who, MembershipChanges.Consensus own) {
        return ClusterId.differ(who.getClusterId(), own.clusterId())
                || (who.getVotersCount() > 0 && Collections.disjoint(who.getVotersList(), own.voters()));
    }

    /** The reason why a voter can't be added; null if it can. The caller has checked the new node's health. */
    static @Nullable String addition(List<Voter> voters) {
        for (Voter voter : voters) {
            if (!voter.isWell()) {
                return problem(voter);
            }
        }
        return null;
    }

    /** The reason why the given voter can't be removed; null if it can. */
    static @Nullable String removal(List<Voter> voters, String raft) {
        boolean answers =
                voters.stream().filter(voter -> voter.raft.equals(raft)).allMatch(Voter::answers);
        List<Voter> rest =
                voters.stream().filter(voter -> !voter.raft.equals(raft)).toList();
        for (Voter voter : rest) {
            if (!voter.isWell() && (answers || voter.answers)) {
                return problem(voter);
            }
        }
        long well = rest.stream().filter(Voter::isWell).count();
        if (well <= rest.size() / 2) {
            return "only " + well + " of the " + rest.size()
                    + " remaining voters answer, which is not a majority; first start the others: "
                    + rest.stream()
                            .filter(voter -> !voter.isWell())
                            .map(Voter::name)
                            .toList();
        }
        return null;
    }

    private static String problem(Voter voter) {
        return voter.answers
                ? voter.name + " has lost its data and has not caught up yet; wait until it has, and try again"
                : voter.name + " does not answer; first start it, remove it or replace it";
    }
}
