package io.whatnot.node.members.elastic.seat;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A Raft configuration.
 *
 * @param oldVoters the voters before a change that is under way; otherwise empty
 */
public record Membership(Set<MemberId> voters, Set<MemberId> oldVoters, Set<MemberId> learners) {
    public static final Membership NONE = new Membership(Set.of(), Set.of(), Set.of());

    public Membership {
        voters = Set.copyOf(voters);
        oldVoters = Set.copyOf(oldVoters);
        learners = Set.copyOf(learners);
    }

    /** The old and the new voters. */
    public Set<MemberId> allVoters() {
        return union(voters, oldVoters);
    }

    public Set<MemberId> members() {
        return union(allVoters(), learners);
    }

    private static Set<MemberId> union(Set<MemberId> first, Set<MemberId> second) {
        Set<MemberId> all = new LinkedHashSet<>(first);
        all.addAll(second);
        return all;
    }
}
