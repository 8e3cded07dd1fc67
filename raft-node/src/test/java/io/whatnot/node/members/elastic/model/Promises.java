package io.whatnot.node.members.elastic.model;

import io.whatnot.node.members.elastic.model.Member.Life;
import io.whatnot.node.members.elastic.model.World.Past;
import java.util.Arrays;

/** Notes what happens in a world, and finds the {@link Promise} that it breaks. */
final class Promises {
    private final Design design;

    Promises(Design design) {
        this.design = design;
    }

    void elected(World world, Member leader) {
        Past past = world.past(leader.generation.number());
        if ((past.terms() & 1 << leader.term) != 0) {
            world.breaks(Promise.ONE_LEADER);
        }
        world.setPast(
                leader.generation.number(), new Past(past.terms() | 1 << leader.term, past.committed(), past.served()));
    }

    void committed(World world, Member leader) {
        int number = leader.generation.number();
        Past past = world.past(number);
        Log log = leader.committed;
        if (past.committed().startsWith(log)) {
            return; // a deposed leader has got a late acknowledgement
        }
        if (!log.startsWith(past.committed())) {
            world.breaks(Promise.NOTHING_LOST);
        }
        if (isTooLate(world, number, log)) {
            world.breaks(Promise.ONE_GENERATION_COMMITS);
        }
        if (design.bounds().hasRecord() && number == world.record.generation().number() && world.record.listed() == 0) {
            world.breaks(Promise.VOTERS_ARE_LISTED);
        }
        boolean serves = design.serves(leader);
        world.setPast(number, new Past(past.terms(), log, serves ? log : past.served()));
        if (serves && !log.hasHolders()) {
            world.clientCountsOnLongTtl = false;
        }
    }

    /**
     * False proof excuses the generation that it was about. A takeover without loss and without proof excuses only entries
     * that the heir has: a member may have acknowledged them before it was sealed.
     */
    private static boolean isTooLate(World world, int number, Log committed) {
        for (Generation next : world.generations) {
            Log inherited = next.despiteSurvivors();
            if (next.number() == number + 1 && (inherited == null || !inherited.startsWith(committed))) {
                return !wasFalselyProvenDead(world, number);
            }
        }
        return false;
    }

    boolean holds(Promise promise, World world) {
        Version record = world.record;
        Past past = world.past(record.generation().number());
        int voters = past.committed().voters().all();
        boolean hasRecord = design.bounds().hasRecord();
        return !world.broken.contains(promise)
                && switch (promise) {
                    case ONE_LEADER, NOTHING_LOST, ONE_GENERATION_COMMITS -> true; // only a step can break these
                    case VOTERS_KEEP_THEIR_DATA -> (voters & world.dropped) == 0;
                    case CAN_GO_ON ->
                        hasRecord || world.spent(Budget.CRASHES) + world.spent(Budget.TAKEOVERS) > 0 || canGoOn(world);
                    case READS_ARE_CURRENT -> readsAreCurrent(world);
                    case VOTERS_ARE_LISTED ->
                        !hasRecord
                                || record.listed() == 0
                                || (voters & world.runningIn(record.generation()) & ~record.listed()) == 0;
                    case LEADER_CAN_WRITE -> past.terms() == 0 || past.terms() >>> record.term() != 0;
                    case TTL_IS_KEPT -> !world.clientCountsOnLongTtl || record.hasLongTtl();
                    case LOSS_HAS_HIGHER_EPOCH -> lossesHaveHigherEpochs(world);
                };
    }

    private boolean readsAreCurrent(World world) {
        for (int id : Ids.in(world.all(Life.RUNNING))) {
            Member leader = world.member(id);
            int number = leader.generation.number();
            Log awaited = design.has(Rule.READ_AWAITS_EARLY_COMMITS) && leader.promised.startsWith(leader.committed)
                    ? leader.promised
                    : leader.committed;
            if (design.serves(leader)
                    && (!awaited.startsWith(world.past(number).committed())
                            || (world.lastLed() > number && !wasFalselyProvenDead(world, number)))
                    && canConfirmItsLead(world, leader)) {
                return false;
            }
        }
        return true;
    }

    private static boolean wasFalselyProvenDead(World world, int number) {
        return Arrays.stream(world.generations)
                .anyMatch(next -> next.number() == number + 1 && next.despiteSurvivors() != null && !next.isLossless());
    }

    private boolean canConfirmItsLead(World world, Member leader) {
        int followers = 0;
        for (int id : Ids.in(world.runningIn(leader.generation))) {
            followers |= world.member(id).term <= leader.term || !design.has(Rule.READ_HAS_THE_FOLLOWERS_TERM)
                    ? Ids.only(id)
                    : 0;
        }
        Voters voters = leader.log.voters();
        return (design.has(Rule.READ_ASKS_BOTH_HALVES) ? voters : Voters.of(voters.current())).isQuorum(followers);
    }

    private static boolean lossesHaveHigherEpochs(World world) {
        Log earlier = Log.EMPTY;
        for (int number = 1; number <= world.lastLed(); number++) {
            Log served = world.past(number).served();
            if (served.index() > 0) {
                if (served.epoch() < earlier.epoch()
                        || (served.epoch() == earlier.epoch() && !served.startsWith(earlier))) {
                    return false;
                }
                earlier = served;
            }
        }
        return true;
    }

    /** A leader can step down at any time, so it is not enough that there is one. */
    private boolean canGoOn(World world) {
        int living = world.living();
        for (int id : Ids.in(living)) {
            Voters voters = world.member(id).log.voters();
            if (Ids.has(voters.all(), id) && voters.isQuorum(RaftSteps.supporters(world, id))) {
                return true;
            }
        }
        Roll roll = new Roll(design, world, living);
        int newest = Ids.in(roll.newestOf(living))[0];
        return design.has(Rule.TAKEOVER_WITHOUT_DEATHS)
                && hasInheritedItsRemoval(world.member(newest).log, newest)
                && roll.hasAllVoters();
    }

    /** The only case that may need a takeover: a leader has completed its own removal, which an earlier one began. */
    private static boolean hasInheritedItsRemoval(Log log, int id) {
        for (Log part = log; part.index() > 0 && !Ids.has(part.voters().current(), id); ) {
            if (part.term() < log.term()) {
                return true;
            }
            part = part.upTo(part.index() - 1);
        }
        return false;
    }
}
