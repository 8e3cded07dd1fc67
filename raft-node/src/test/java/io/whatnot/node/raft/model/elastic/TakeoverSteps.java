package io.whatnot.node.raft.model.elastic;

import io.whatnot.node.raft.model.elastic.Member.Life;
import io.whatnot.node.raft.model.elastic.Step.Kind;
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
            for (int reached : Ids.subsets(world.living())) {
                int heirs = reached == 0
                        ? world.newcomer()
                        : design.has(Rule.NEWEST_HEIR) ? newest(world, reached) : reached;
                for (int heir : Ids.in(heirs)) {
                    takeOver(steps, world, reached | Ids.only(heir), heir);
                }
            }
        }
        for (int id : Ids.in(world.living())) {
            sealInVain(steps, world, id);
            inherit(steps, world, id);
            end(steps, world, id);
        }
    }

    /** The members with the newest generation, last term and last index. */
    static int newest(World world, int members) {
        int newest = members;
        for (int id : Ids.in(members)) {
            for (int other : Ids.in(members)) {
                int ahead = world.member(other).generation.number()
                        - world.member(id).generation.number();
                if (ahead > 0 || (ahead == 0 && world.member(other).log.isNewerThan(world.member(id).log))) {
                    newest &= ~Ids.only(id);
                }
            }
        }
        return newest;
    }

    private void takeOver(List<Step> steps, World world, int reached, int heir) {
        Version read = world.record;
        World next = world.copySpending(Budget.TAKEOVERS);
        for (int id : Ids.in(design.has(Rule.SEAL) ? reached : Ids.only(heir))) {
            seal(next, id, read.generation().number());
        }
        int missing = read.listed() & world.living() & ~reached;
        boolean isProofTrue = design.has(Rule.PROOF) && !design.bounds().hasFalseProof();
        for (int id : Ids.in(isProofTrue ? missing : 0)) {
            next.reset(id, Life.ENDED);
        }
        boolean isLossless = isLossless(design, world, reached, heir);
        int lastEpoch = design.has(Rule.EPOCH_FROM_THE_RECORD)
                ? read.generation().epoch()
                : world.member(heir).log.epoch();
        Generation generation = new Generation(
                read.generation().number() + 1,
                Ids.only(heir),
                isLossless ? read.generation().epoch() : lastEpoch + 1,
                isLossless,
                missing != 0 && design.bounds().hasFalseProof() ? world.member(heir).log : null);
        Version version = new Version(
                generation,
                design.has(Rule.TAKEOVER_RESETS_TERM) ? 0 : read.term(),
                Ids.only(heir),
                design.has(Rule.TAKEOVER_KEEPS_TTL) && read.hasLongTtl());
        Kind kind = isLossless ? Kind.TAKE_OVER_WITHOUT_LOSS : Kind.TAKE_OVER;
        record.write(steps, new Step(kind, Ids.only(heir), reached, next), version);
    }

    static boolean isLossless(Design design, World world, int sealed, int heir) {
        int generation = world.member(heir).generation.number();
        Voters voters = world.member(heir).log.voters();
        int others = voters.all();
        for (int id : Ids.in(sealed)) {
            if (world.member(id).generation.number() == generation
                    || !design.has(Rule.LOSSLESS_COUNTS_ONE_GENERATION)) {
                others &= ~Ids.only(id);
            }
        }
        return (generation == world.record.generation().number()
                        || !design.has(Rule.LOSSLESS_NEEDS_HEIR_OF_THE_GENERATION))
                && (voters.all() != 0 || !design.has(Rule.LOSSLESS_NEEDS_VOTERS))
                && (!Voters.isMajority(others, voters.current())
                        || (voters.isJoint() && !design.has(Rule.LOSSLESS_COUNTS_NEW_VOTERS)))
                && (!Voters.isMajority(others, voters.old()) || !design.has(Rule.LOSSLESS_COUNTS_OLD_VOTERS));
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
