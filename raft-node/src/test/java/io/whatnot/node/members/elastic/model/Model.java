package io.whatnot.node.members.elastic.model;

import io.whatnot.node.members.elastic.model.Member.Life;
import java.util.ArrayList;
import java.util.List;

/** The first world, and the steps that are possible in a world. */
final class Model {
    private final Design design;
    private final Promises promises;
    private final RaftSteps raft;
    private final EarlyCommitSteps earlyCommits;
    private final MemberSteps members;
    private final RecordSteps record;
    private final TakeoverSteps takeovers;

    Model(Design design) {
        this.design = design;
        this.promises = new Promises(design);
        this.raft = new RaftSteps(design, promises);
        this.earlyCommits = new EarlyCommitSteps(design, raft, promises);
        this.members = new MemberSteps(design, raft);
        this.record = new RecordSteps(design, members);
        this.takeovers = new TakeoverSteps(design, raft, record);
    }

    /** A leads term 1 of generation 1, and all voters have its first entry. */
    World start() {
        World world = new World(design.bounds().ids());
        int voters = (1 << design.bounds().voters()) - 1;
        if (voters == 0) {
            return world;
        }
        Generation first = new Generation(1, Ids.only(0), 0, false, null);
        world.generations = new Generation[] {first};
        world.record = new Version(first, 1, voters, false);
        Member leader = world.reset(0, Life.RUNNING);
        leader.generation = first;
        leader.term = 1;
        leader.leads = true;
        leader.log = Log.EMPTY.withVoters(leader, Voters.of(voters));
        leader.committed = leader.log;
        promises.elected(world, leader);
        promises.committed(world, leader);
        for (int id : Ids.in(voters & ~Ids.only(0))) {
            raft.follow(world, id, leader).log = leader.log;
        }
        return world;
    }

    /** Always in the same order. */
    List<Step> steps(World world) {
        List<Step> steps = new ArrayList<>();
        raft.addTo(steps, world);
        earlyCommits.addTo(steps, world);
        members.addTo(steps, world);
        if (design.bounds().hasRecord()) {
            record.addTo(steps, world);
        }
        takeovers.addTo(steps, world);
        return steps;
    }

    boolean holds(Promise promise, World world) {
        return promises.holds(promise, world);
    }
}
