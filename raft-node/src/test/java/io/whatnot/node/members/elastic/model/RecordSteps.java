package io.whatnot.node.members.elastic.model;

import io.whatnot.node.members.elastic.model.Member.Life;
import io.whatnot.node.members.elastic.model.Step.Kind;
import java.util.Arrays;
import java.util.List;

/**
 * The record, and what leaders write to it. A write after a stale read fails and changes nothing, so it is no step. A
 * write that times out can take effect at any time until the next one does; this includes a lost answer.
 */
final class RecordSteps {
    private final Design design;
    private final MemberSteps members;

    RecordSteps(Design design, MemberSteps members) {
        this.design = design;
        this.members = members;
    }

    void addTo(List<Step> steps, World world) {
        for (int id : Ids.in(world.all(Life.RUNNING))) {
            Member leader = world.member(id);
            if (mayWrite(leader, world.record)) {
                list(steps, world, id);
                keepTtl(steps, world, id);
            }
            if (design.serves(leader)) {
                trustRead(steps, world, id);
                grantTtl(steps, world, id);
            }
        }
        if (world.lateWrite != null) {
            World next = world.copy();
            next.lateWrite = null;
            replace(next, world.lateWrite);
            steps.add(new Step(Kind.LATE_WRITE, 0, 0, next));
        }
    }

    private boolean mayWrite(Member leader, Version record) {
        return leader.leads
                && (design.serves(leader) || !design.has(Rule.WRITE_ONLY_WHEN_SERVING))
                && (record.generation().number() == leader.generation.number() || !design.has(Rule.GENERATION_FENCE))
                && (record.term() <= leader.term || !design.has(Rule.TERM_FENCE));
    }

    /** Lists its voters, and perhaps one more. */
    private void list(List<Step> steps, World world, int id) {
        Member leader = world.member(id);
        if (leader.isChanging() && design.has(Rule.WRITE_ONLY_BETWEEN_CHANGES)) {
            return;
        }
        list(steps, world, id, 0);
        if (design.allows(world, Budget.CHANGES)) {
            for (int candidate : Ids.in(members.candidates(world, leader))) {
                World next = world.copy();
                Member learner = next.edit(candidate);
                learner.life = Life.RUNNING;
                learner.generation = leader.generation;
                list(steps, next, id, Ids.only(candidate));
            }
        }
    }

    private void list(List<Step> steps, World world, int id, int candidate) {
        Member leader = world.member(id);
        int listed = leader.log.voters().all() | candidate;
        Version version = new Version(world.record.generation(), leader.term, listed, world.record.hasLongTtl());
        World next = world.copy();
        next.edit(id).permit = design.has(Rule.PERMIT_ENDS_WITH_NEXT_WRITE) ? 0 : leader.permit;
        write(steps, new Step(Kind.LIST, Ids.only(id), listed, next), version).edit(id).permit = candidate;
    }

    private void trustRead(List<Step> steps, World world, int id) {
        Version read = world.staleRead;
        Member leader = world.member(id);
        if (read != null && read.term() == leader.term && read.generation().equals(leader.generation)) {
            World next = world.copy();
            next.edit(id).permit = read.listed() & ~leader.log.voters().all();
            steps.add(new Step(Kind.TRUST_READ, Ids.only(id), read.listed(), next));
        }
    }

    private void keepTtl(List<Step> steps, World world, int id) {
        Version record = world.record;
        if (design.allows(world, Budget.LONG_TTLS) && !record.hasLongTtl()) {
            Version version = new Version(record.generation(), world.member(id).term, record.listed(), true);
            write(steps, new Step(Kind.KEEP_TTL, Ids.only(id), 0, world.copy()), version);
        }
    }

    /** A quorum confirms the heartbeat, so the leader has the latest state. */
    private void grantTtl(List<Step> steps, World world, int id) {
        Log state = world.member(id).committed;
        if (design.allows(world, Budget.LONG_TTLS)
                && state.hasHolders()
                && state.startsWith(
                        world.past(world.record.generation().number()).committed())
                && world.member(id).runsIn(world.record.generation())
                && (world.record.hasLongTtl() || !design.has(Rule.TTL_BEFORE_GRANT))) {
            World next = world.copySpending(Budget.LONG_TTLS);
            next.clientCountsOnLongTtl = true;
            steps.add(new Step(Kind.GRANT_TTL, Ids.only(id), 0, next));
        }
    }

    /** Adds a step that ends with a write: once with a time-out, and once with success. Returns the world after success. */
    World write(List<Step> steps, Step step, Version version) {
        World world = step.next();
        if (world.lateWrite == null && design.allows(world, Budget.TIMEOUTS)) {
            World unsure = world.copySpending(Budget.TIMEOUTS);
            unsure.lateWrite = version;
            steps.add(new Step(step.kind(), step.actor(), step.others(), unsure));
        }
        replace(world, version);
        steps.add(step);
        return world;
    }

    void replace(World world, Version version) {
        if (version.equals(world.record) && !design.has(Rule.EACH_WRITE_DIFFERS)) {
            return;
        }
        if (design.has(Rule.COMPARE_AND_SET)) {
            world.lateWrite = null;
        }
        if (!design.has(Rule.READ_IS_NO_PERMIT)) {
            world.staleRead = world.record;
        }
        if (!version.generation().equals(world.record.generation())) {
            world.generations = Arrays.copyOf(world.generations, world.generations.length + 1);
            world.generations[world.generations.length - 1] = version.generation();
        }
        world.record = version;
    }
}
