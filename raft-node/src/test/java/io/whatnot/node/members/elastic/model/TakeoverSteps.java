package io.whatnot.node.members.elastic.model;

import io.whatnot.node.members.elastic.model.Member.Life;
import io.whatnot.node.members.elastic.model.Step.Kind;
import java.util.List;

/**
 * Founding, takeovers and the clean end. Founding is a takeover of a record that does not exist.
 *
 * <p>A taker may begin at any time, even beside a healthy leader. It seals all members in one step: a member that was
 * sealed or that died earlier is like one that took no step since.
 */
final class TakeoverSteps {
    private final Design design;
    private final RaftSteps raft;
    private final RecordSteps record;

    TakeoverSteps(Design design, RaftSteps raft, RecordSteps record) {
        this.design = design;
        this.raft = raft;
        this.record = record;
    }

    void addTo(List<Step> steps, World world) {
        if (design.allows(world, Budget.TAKEOVERS)) {
            for (int living : Ids.subsets(world.living())) {
                int reached = living == 0 ? world.newcomer() : living;
                if (reached != 0) {
                    takeOver(steps, new Roll(design, world, reached));
                }
            }
        }
        for (int id : Ids.in(world.living())) {
            sealInVain(steps, world, id);
            inherit(steps, world, id);
            end(steps, world, id);
        }
    }

    private void takeOver(List<Step> steps, Roll roll) {
        for (int heir : Ids.in(roll.heirs())) {
            if (design.bounds().hasRecord()) {
                byRecord(steps, roll, heir);
            } else if (roll.hasAllVoters() || (roll.isLossless() && !design.has(Rule.NO_RECORD_NEEDS_ALL_VOTERS))) {
                byBallot(steps, roll, heir);
            }
        }
    }

    /** A takeover without loss needs no proof, so the missing voters go on running. */
    private void byRecord(List<Step> steps, Roll roll, int heir) {
        World world = roll.world();
        Version read = world.record;
        World next = sealAll(roll, heir);
        boolean isLossless = roll.isLossless();
        int unproven = read.listed() & world.living() & ~roll.reached();
        boolean isExcused = isLossless || design.bounds().hasFalseProof();
        for (int id : Ids.in(isExcused || !design.has(Rule.PROOF) ? 0 : unproven)) {
            next.reset(id, Life.ENDED);
        }
        Log inherited = world.member(heir).log;
        int lastEpoch =
                design.has(Rule.EPOCH_FROM_THE_RECORD) ? read.generation().epoch() : inherited.epoch();
        Generation generation = new Generation(
                read.generation().number() + 1,
                Ids.only(heir),
                isLossless ? read.generation().epoch() : lastEpoch + 1,
                isLossless,
                unproven != 0 && isExcused ? inherited : null);
        Version version = new Version(
                generation,
                design.has(Rule.TAKEOVER_RESETS_TERM) ? 0 : read.term(),
                Ids.only(heir),
                design.has(Rule.TAKEOVER_KEEPS_TTL) && read.hasLongTtl());
        Kind kind = isLossless ? Kind.TAKE_OVER_WITHOUT_LOSS : Kind.TAKE_OVER;
        record.write(steps, new Step(kind, Ids.only(heir), roll.reached(), next), version);
    }

    /**
     * Without a record, a later ballot cancels an earlier one only in the members that it reaches. Here, the record only
     * numbers the ballots; no member reads it.
     */
    private void byBallot(List<Step> steps, Roll roll, int heir) {
        World next = sealAll(roll, heir);
        int ballot = next.record.generation().number() + 1;
        Generation generation =
                new Generation(ballot, Ids.only(heir), roll.newest().generation.epoch() + 1, false, null);
        record.replace(next, new Version(generation, 0, 0, false));
        steps.add(new Step(Kind.TAKE_OVER, Ids.only(heir), roll.reached(), next));
    }

    private World sealAll(Roll roll, int heir) {
        World next = roll.world().copySpending(Budget.TAKEOVERS);
        for (int id : Ids.in(design.has(Rule.SEAL) ? roll.reached() : Ids.only(heir))) {
            seal(next, id, next.record.generation().number());
        }
        return next;
    }

    private void seal(World world, int id, int generation) {
        Member member = world.edit(id);
        raft.stepDown(member, member.term);
        member.life = Life.SEALED;
        int barred = design.has(Rule.SEAL_BARS_THE_GENERATION) ? generation : 0;
        member.sealedUpTo = Math.max(member.sealedUpTo, Math.max(barred, member.generation.number()));
    }

    private void sealInVain(List<Step> steps, World world, int id) {
        if (design.allows(world, Budget.STRAY_SEALS)) {
            for (Generation read : world.generations) {
                if (read.number() >= world.member(id).generation.number()) {
                    World next = world.copySpending(Budget.STRAY_SEALS);
                    seal(next, id, read.number());
                    steps.add(new Step(Kind.SEAL, Ids.only(id), 0, next));
                }
            }
        }
    }

    /** The heir's read may be stale. */
    private void inherit(List<Step> steps, World world, int id) {
        Member member = world.member(id);
        for (Generation read : world.generations) {
            if (member.life == Life.SEALED && read.heir() == Ids.only(id) && read.number() > member.sealedUpTo) {
                World next = world.copy();
                Member heir = next.edit(id);
                heir.life = Life.RUNNING;
                heir.generation = read;
                heir.term = heir.log.term() + 1;
                raft.lead(next, id, Voters.of(Ids.only(id)));
                steps.add(new Step(Kind.INHERIT, Ids.only(id), 0, next));
            }
        }
    }

    private void end(List<Step> steps, World world, int id) {
        Member member = world.member(id);
        Version read = world.record;
        if (!design.allows(world, Budget.CLEAN_ENDS)
                || !(design.has(Rule.END_ONLY_ALONE) ? member.log.voters().all() == Ids.only(id) : member.leads)
                || (design.has(Rule.END_HAS_GENERATION)
                        && member.generation.number() != read.generation().number())) {
            return;
        }
        World next = world.copySpending(Budget.CLEAN_ENDS);
        if (design.has(Rule.END_SEALS)) {
            seal(next, id, read.generation().number());
        }
        boolean keepsTtl = (design.has(Rule.END_KEEPS_TTL_OF_HOLDERS) && member.log.hasHolders())
                || (design.has(Rule.END_KEEPS_TTL_UNLESS_SERVING) && !design.serves(member));
        Version version = new Version(read.generation(), read.term(), 0, keepsTtl && read.hasLongTtl());
        record.write(steps, new Step(Kind.END, Ids.only(id), 0, next), version);
    }
}
