package io.whatnot.node.members.elastic.model;

import io.whatnot.node.members.elastic.model.Member.Life;
import io.whatnot.node.members.elastic.model.Step.Kind;
import java.util.List;

/**
 * A leader promotes and removes voters, and tells members to drop their data. A member that leaves waits for that order.
 *
 * <p>JRaft must remove a learner before it can add it as a voter, so each learner is in no configuration at some time. The
 * model therefore has no list of learners: a leader may send its log, or the order, to each member that is no voter.
 */
final class MemberSteps {
    private final Design design;
    private final RaftSteps raft;

    MemberSteps(Design design, RaftSteps raft) {
        this.design = design;
        this.raft = raft;
    }

    void addTo(List<Step> steps, World world) {
        for (int id : Ids.in(world.living())) {
            Member member = world.member(id);
            if (member.leads) {
                finishChange(steps, world, id);
                order(steps, world, id);
            }
            if (design.serves(member) && !member.isChanging() && design.allows(world, Budget.CHANGES)) {
                promote(steps, world, id);
                remove(steps, world, id);
            }
            if (obeys(member)) {
                World next = world.copy();
                next.reset(id, Life.ENDED);
                next.dropped |= Ids.only(id);
                steps.add(new Step(Kind.OBEY, Ids.only(id), 0, next));
            }
        }
    }

    /** The members that a leader may want to promote. */
    int candidates(World world, Member leader) {
        int candidates = (world.runningIn(leader.generation) | world.newcomer())
                & ~leader.log.voters().all();
        return design.has(Rule.ORDER_IS_FINAL) ? candidates & ~leader.dismissed : candidates;
    }

    /** JRaft waits until the member has answered in this term, but lets it lag by many entries. */
    private void promote(List<Step> steps, World world, int id) {
        Member leader = world.member(id);
        boolean needsPermit = design.bounds().hasRecord() && design.has(Rule.LIST_BEFORE_PROMOTING);
        for (int added : Ids.in(candidates(world, leader) & (needsPermit ? leader.permit : -1))) {
            if (world.member(added).term <= leader.term) {
                World next = world.copySpending(Budget.CHANGES);
                raft.follow(next, added, leader);
                next.edit(id).permit = 0;
                change(next, id, leader.log.voters().current() | Ids.only(added));
                steps.add(new Step(Kind.PROMOTE, Ids.only(id), Ids.only(added), next));
            }
        }
    }

    private void remove(List<Step> steps, World world, int id) {
        int voters = world.member(id).log.voters().current();
        for (int removed : Ids.in(voters)) {
            if (voters != Ids.only(removed) && (removed != id || !design.has(Rule.HAND_OVER_FIRST))) {
                World next = world.copySpending(Budget.CHANGES);
                change(next, id, voters & ~Ids.only(removed));
                steps.add(new Step(Kind.REMOVE, Ids.only(id), Ids.only(removed), next));
            }
        }
    }

    private void change(World world, int id, int voters) {
        Member leader = world.member(id);
        raft.append(
                world,
                id,
                leader.log.withVoters(
                        leader, new Voters(voters, leader.log.voters().current())));
    }

    /** JRaft does this by itself, also for a change that an earlier leader began. */
    private void finishChange(List<Step> steps, World world, int id) {
        Member leader = world.member(id);
        Voters voters = leader.log.voters();
        if (voters.isJoint() && leader.committed.voters().equals(voters)) {
            World next = world.copy();
            raft.append(next, id, leader.log.withVoters(leader, Voters.of(voters.current())));
            steps.add(new Step(Kind.FINISH_CHANGE, Ids.only(id), 0, next));
        }
    }

    private void order(List<Step> steps, World world, int id) {
        Member leader = world.member(id);
        if (!design.allows(world, Budget.ORDERS)
                || (design.has(Rule.ORDER_ONLY_WHEN_SERVING) && !design.serves(leader))
                || (design.has(Rule.ORDER_ONLY_BETWEEN_CHANGES) && leader.isChanging())) {
            return;
        }
        for (int to : Ids.in(world.living() & ~leader.log.voters().all() & ~Ids.only(id))) {
            World next = world.copySpending(Budget.ORDERS);
            Member member = next.edit(to);
            member.orderGeneration = leader.generation.number();
            member.orderTerm = leader.term;
            next.edit(id).dismissed |= Ids.only(to);
            steps.add(new Step(Kind.ORDER, Ids.only(id), Ids.only(to), next));
        }
    }

    private boolean obeys(Member member) {
        if (member.orderGeneration == 0) {
            return false;
        }
        if (member.orderGeneration != member.generation.number() && design.has(Rule.ORDER_HAS_GENERATION)) {
            return member.orderGeneration > member.generation.number();
        }
        return member.orderTerm >= member.term || !design.has(Rule.ORDER_HAS_TERM);
    }
}
