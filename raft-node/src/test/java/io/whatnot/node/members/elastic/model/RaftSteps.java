package io.whatnot.node.members.elastic.model;

import io.whatnot.node.members.elastic.model.Member.Life;
import io.whatnot.node.members.elastic.model.Step.Kind;
import java.util.List;

/**
 * Raft as JRaft has it. A member uses the latest configuration in its log, and starts no election outside it. A leader's
 * first entry repeats the configuration.
 *
 * <p>An election is one step, and so are a message and its answer. A slow or lost message is a step that comes late or
 * never. A leader stays one until it hears of a higher term. A snapshot equals the entries that it stands for.
 */
final class RaftSteps {
    private final Design design;
    private final Promises promises;

    RaftSteps(Design design, Promises promises) {
        this.design = design;
        this.promises = promises;
    }

    void addTo(List<Step> steps, World world) {
        for (int id : Ids.in(world.all(Life.RUNNING))) {
            elect(steps, world, id);
            if (world.member(id).leads) {
                replicate(steps, world, id);
                propose(steps, world, id);
            }
        }
        if (design.allows(world, Budget.CRASHES)) {
            for (int id : Ids.in(world.living())) {
                World next = world.copySpending(Budget.CRASHES);
                if (design.has(Rule.NEW_ID)) {
                    next.reset(id, Life.ENDED);
                } else {
                    next.reset(id, Life.RUNNING).generation = world.member(id).generation;
                }
                steps.add(new Step(Kind.CRASH, Ids.only(id), 0, next));
            }
        }
    }

    private void elect(List<Step> steps, World world, int id) {
        Voters voters = world.member(id).log.voters();
        if (!design.allows(world, Budget.ELECTIONS) || !Ids.has(voters.all(), id)) {
            return;
        }
        for (int quorum : Ids.subsets(supporters(world, id) & voters.all())) {
            if (isSmallestQuorum(voters, quorum, id)) {
                World next = world.copySpending(Budget.ELECTIONS);
                int term = 0;
                for (int voter : Ids.in(quorum)) {
                    term = Math.max(term, world.member(voter).term + 1);
                }
                for (int voter : Ids.in(quorum)) {
                    stepDown(next.edit(voter), term);
                }
                lead(next, id, voters);
                steps.add(new Step(Kind.ELECT, Ids.only(id), quorum, next));
            }
        }
    }

    /** The members that would vote for a candidate. */
    static int supporters(World world, int id) {
        Member candidate = world.member(id);
        int supporters = 0;
        for (int voter : Ids.in(world.runningIn(candidate.generation))) {
            supporters |= world.member(voter).log.isNewerThan(candidate.log) ? 0 : Ids.only(voter);
        }
        return supporters;
    }

    private static boolean isSmallestQuorum(Voters voters, int quorum, int candidate) {
        for (int voter : Ids.in(quorum)) {
            if (voter != candidate && voters.isQuorum(quorum & ~Ids.only(voter))) {
                return false;
            }
        }
        return Ids.has(quorum, candidate) && voters.isQuorum(quorum);
    }

    /** A follower gets the next entry, or all. */
    private void replicate(List<Step> steps, World world, int id) {
        Member leader = world.member(id);
        int running = world.runningIn(leader.generation);
        int followers = design.bounds().hasLearners()
                ? running | world.newcomer()
                : running
                        & (leader.log.voters().all() | leader.committed.voters().all());
        for (int to : Ids.in(followers & ~Ids.only(id))) {
            Member follower = world.member(to);
            if (follower.term > leader.term || follower.log.startsWith(leader.log)) {
                continue;
            }
            int missing = 1;
            while (follower.log.startsWith(leader.log.upTo(missing))) {
                missing++;
            }
            steps.add(deliver(world, id, to, leader.log));
            if (missing < leader.log.index()) {
                steps.add(deliver(world, id, to, leader.log.upTo(missing)));
            }
        }
    }

    private Step deliver(World world, int id, int to, Log log) {
        World next = world.copy();
        Member leader = next.edit(id);
        follow(next, to, leader).log = log;
        if (log.term() == leader.term && log.index() > leader.committed.index()) {
            leader.acknowledge(to, log.index());
            commit(next, id, leader);
        }
        return new Step(Kind.REPLICATE, Ids.only(id), Ids.only(to), next);
    }

    private void propose(List<Step> steps, World world, int id) {
        Member leader = world.member(id);
        int epoch = design.dueEpoch(leader.generation);
        if (leader.hasCommittedInItsTerm() && leader.log.epoch() < epoch) {
            World next = world.copy();
            append(next, id, leader.log.withEpoch(leader, epoch));
            steps.add(new Step(Kind.BEGIN_EPOCH, Ids.only(id), 0, next));
        }
        if (design.serves(leader) && design.allows(world, Budget.REQUESTS)) {
            World next = world.copySpending(Budget.REQUESTS);
            append(next, id, leader.log.withRequest(leader));
            steps.add(new Step(Kind.REQUEST, Ids.only(id), 0, next));
        }
    }

    // ---- parts of steps, which change the world that they get

    void lead(World world, int id, Voters voters) {
        Member leader = world.edit(id);
        leader.leads = true;
        promises.elected(world, leader);
        append(world, id, leader.log.withVoters(leader, voters));
    }

    void append(World world, int id, Log longer) {
        Member leader = world.edit(id);
        leader.log = longer;
        commit(world, id, leader);
    }

    /** A member hears from a leader. */
    Member follow(World world, int id, Member leader) {
        Member follower = world.edit(id);
        follower.life = Life.RUNNING;
        follower.generation = leader.generation;
        stepDown(follower, leader.term);
        return follower;
    }

    void stepDown(Member member, int term) {
        member.term = term;
        member.leads = false;
        member.committed = Log.EMPTY;
        member.promised = Log.EMPTY;
        member.acknowledged = 0;
        member.dismissed = 0;
        if (design.has(Rule.PERMIT_ENDS_WITH_TERM)) {
            member.permit = 0;
        }
    }

    /** Each entry needs a quorum of its own configuration, and commits all entries before it. */
    private void commit(World world, int id, Member leader) {
        for (int index = leader.log.index(); index > leader.committed.index(); index--) {
            Log log = leader.log.upTo(index);
            int holders = Ids.only(id);
            for (int other = 0; other < Ids.MAX; other++) {
                holders |= leader.acknowledgedBy(other) >= index ? Ids.only(other) : 0;
            }
            if (log.term() == leader.term && log.voters().isQuorum(holders)) {
                leader.committed = log;
                promises.committed(world, leader);
                for (int holder : Ids.in(Ids.only(Ids.MAX) - 1)) {
                    if (leader.acknowledgedBy(holder) <= index) {
                        leader.acknowledge(holder, 0);
                    }
                }
                if (!Ids.has(log.voters().all(), id)) {
                    stepDown(leader, leader.term);
                }
                return;
            }
        }
    }
}
