package io.whatnot.node.members.elastic.model;

import static io.whatnot.node.members.elastic.model.Fingerprint.mix;

import io.whatnot.node.members.elastic.model.Member.Life;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** A state of the model. A step changes a {@link #copy}. */
final class World {
    /**
     * What has happened in a generation. No member knows this.
     *
     * @param terms a bit for each term that had a leader
     * @param served the committed entries that clients may have seen
     */
    record Past(int terms, Log committed, Log served) {
        static final Past NONE = new Past(0, Log.EMPTY, Log.EMPTY);
    }

    /**
     * Entries on their way to a follower that will commit them.
     *
     * @param sender the leader as it was then, as if it had committed them
     */
    record EarlyAppend(Member sender, int to) {}

    private final Member[] members;
    /** Four bits for each {@link Budget}. */
    private long spent;

    private Past[] pasts = {};

    Version record = Version.NONE;
    /** Each generation that the record has had. A stale read can return any of them. */
    Generation[] generations = {};
    /** A write that has timed out, and expects the present version. */
    @Nullable
    Version lateWrite;
    /** The version before the present one. Kept only if a leader relies on what it reads. */
    @Nullable
    Version staleRead;

    @Nullable
    EarlyAppend earlyAppend;

    /** The members that have dropped their data by a leader's order. */
    int dropped;

    boolean clientCountsOnLongTtl;
    /** The promises that the last step has broken. */
    Set<Promise> broken = Set.of();

    World(int ids) {
        this(new Member[ids]);
        Arrays.fill(members, new Member());
    }

    private World(Member[] members) {
        this.members = members;
    }

    World copy() {
        World copy = new World(members.clone());
        copy.spent = spent;
        copy.pasts = pasts;
        copy.record = record;
        copy.generations = generations;
        copy.lateWrite = lateWrite;
        copy.staleRead = staleRead;
        copy.earlyAppend = earlyAppend;
        copy.dropped = dropped;
        copy.clientCountsOnLongTtl = clientCountsOnLongTtl;
        return copy;
    }

    World copySpending(Budget budget) {
        World copy = copy();
        copy.spent += 1L << shift(budget);
        return copy;
    }

    int spent(Budget budget) {
        return (int) (spent >>> shift(budget)) & Bounds.BUDGET_MAX;
    }

    @SuppressWarnings("EnumOrdinal") // never stored
    private static int shift(Budget budget) {
        return 4 * budget.ordinal();
    }

    Member member(int id) {
        return members[id];
    }

    Member edit(int id) {
        members[id] = members[id].copy();
        return members[id];
    }

    /** The member forgets everything. */
    Member reset(int id, Life life) {
        members[id] = new Member();
        members[id].life = life;
        return members[id];
    }

    int all(Life life) {
        int set = 0;
        for (int id = 0; id < members.length; id++) {
            set |= members[id].life == life ? Ids.only(id) : 0;
        }
        return set;
    }

    int living() {
        return all(Life.RUNNING) | all(Life.SEALED);
    }

    int runningIn(Generation generation) {
        int set = 0;
        for (int id = 0; id < members.length; id++) {
            set |= members[id].runsIn(generation) ? Ids.only(id) : 0;
        }
        return set;
    }

    /** The set with the next new id, if one is left. Unused ids are alike, so one stands for all. */
    int newcomer() {
        return Integer.lowestOneBit(all(Life.UNUSED));
    }

    /** The highest number of a generation that has had a leader. */
    int lastLed() {
        return pasts.length;
    }

    Past past(int generation) {
        return generation >= 1 && generation <= pasts.length ? pasts[generation - 1] : Past.NONE;
    }

    void setPast(int generation, Past past) {
        Past[] changed = new Past[Math.max(generation, pasts.length)];
        Arrays.setAll(changed, i -> i + 1 == generation ? past : past(i + 1));
        pasts = changed;
    }

    void breaks(Promise promise) {
        Set<Promise> more = EnumSet.of(promise);
        more.addAll(broken);
        broken = more;
    }

    long fingerprint() {
        long hash = mix(mix(spent, record.fingerprint()), 2L * dropped + (clientCountsOnLongTtl ? 1 : 0));
        hash = mix(hash, lateWrite == null ? 0 : lateWrite.fingerprint());
        hash = mix(hash, staleRead == null ? 0 : staleRead.fingerprint());
        hash = earlyAppend == null ? hash : mix(mix(hash, earlyAppend.sender.fingerprint()), earlyAppend.to);
        for (Member member : members) {
            hash = mix(hash, member.fingerprint());
        }
        for (Generation generation : generations) {
            hash = mix(hash, generation.fingerprint());
        }
        for (Past past : pasts) {
            hash = mix(
                    mix(mix(hash, past.terms()), past.committed().fingerprint()),
                    past.served().fingerprint());
        }
        return hash;
    }

    /** The parts that differ from an earlier world. */
    String changesSince(World earlier) {
        StringJoiner changes = new StringJoiner("; ");
        for (int id = 0; id < members.length; id++) {
            if (!members[id].toString().equals(earlier.members[id].toString())) {
                changes.add(Ids.names(Ids.only(id)) + " " + members[id]);
            }
        }
        if (!record.equals(earlier.record)) {
            changes.add("record " + record);
        }
        if (lateWrite != null && !lateWrite.equals(earlier.lateWrite)) {
            changes.add("times out: " + lateWrite);
        }
        return changes.toString();
    }
}
