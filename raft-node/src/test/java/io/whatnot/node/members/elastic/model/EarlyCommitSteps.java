package io.whatnot.node.members.elastic.model;

import io.whatnot.node.members.elastic.model.Step.Kind;
import io.whatnot.node.members.elastic.model.World.EarlyAppend;
import java.util.List;

/**
 * A follower commits entries when they arrive, because it is a majority together with their sender. Unlike in {@link RaftSteps}, they
 * may arrive after their sender has stepped down, was sealed or has crashed, and it never hears of that.
 */
final class EarlyCommitSteps {
    private final Design design;
    private final RaftSteps raft;
    private final Promises promises;

    EarlyCommitSteps(Design design, RaftSteps raft, Promises promises) {
        this.design = design;
        this.raft = raft;
        this.promises = promises;
    }

    void addTo(List<Step> steps, World world) {
        if (world.earlyAppend != null) {
            arrive(steps, world, world.earlyAppend);
        }
        if (design.allows(world, Budget.EARLY_COMMITS)) {
            for (int id : Ids.in(world.all(Member.Life.RUNNING))) {
                if (world.member(id).leads) {
                    send(steps, world, id);
                }
            }
        }
    }

    private void send(List<Step> steps, World world, int id) {
        Member leader = world.member(id);
        Log log = leader.log;
        if (!leader.hasCommittedInItsTerm()) {
            if (design.has(Rule.EARLY_ONLY_IN_OWN_TERM)) {
                return;
            }
            log = log.upTo(log.index() - 1);
        }
        int voters = (leader.hasCommittedInItsTerm() ? leader.committed : log)
                .voters()
                .all();
        if (log.index() <= leader.committed.index()
                || (leader.isChanging() && design.has(Rule.EARLY_ONLY_BETWEEN_CHANGES))
                || (Integer.bitCount(voters) > 3 && design.has(Rule.EARLY_NEEDS_A_MAJORITY))) {
            return;
        }
        int followers = design.has(Rule.EARLY_ONLY_FOR_VOTERS) ? voters : world.runningIn(leader.generation);
        for (int to : Ids.in(followers & ~Ids.only(id))) {
            World next = world.copySpending(Budget.EARLY_COMMITS);
            Member sender = leader.copy();
            sender.committed = log;
            next.edit(id).promised = log;
            next.earlyAppend = new EarlyAppend(sender, to);
            steps.add(new Step(Kind.SEND_EARLY, Ids.only(id), Ids.only(to), next));
        }
    }

    private void arrive(List<Step> steps, World world, EarlyAppend append) {
        Member sender = append.sender();
        Member follower = world.member(append.to());
        if (follower.runsIn(sender.generation) && follower.term <= sender.term) {
            World next = world.copy();
            next.earlyAppend = null;
            raft.follow(next, append.to(), sender).log =
                    follower.log.startsWith(sender.committed) ? follower.log : sender.committed;
            promises.committed(next, sender);
            steps.add(new Step(Kind.COMMIT_EARLY, Ids.only(append.to()), 0, next));
        }
    }
}
