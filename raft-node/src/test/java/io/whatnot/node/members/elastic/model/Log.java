package io.whatnot.node.members.elastic.model;

import static io.whatnot.node.members.elastic.model.Fingerprint.mix;

import org.jspecify.annotations.Nullable;

/**
 * An immutable log: its last entry, and the state after applying all entries.
 *
 * @param before the log without its last entry
 * @param voters the latest configuration
 * @param hasHolders whether the state has a session, or is recovering
 * @param fingerprint identifies all entries
 */
record Log(@Nullable Log before, int index, int term, Voters voters, int epoch, boolean hasHolders, long fingerprint) {
    static final Log EMPTY = new Log(null, 0, 0, Voters.NONE, 0, false, 0);

    Log withVoters(Member leader, Voters next) {
        return append(leader, next, epoch, hasHolders);
    }

    Log withEpoch(Member leader, int next) {
        return append(leader, voters, next, true);
    }

    /** A client's request: it opens a session, or the last session or the recovery ends. */
    Log withRequest(Member leader) {
        return append(leader, voters, epoch, !hasHolders);
    }

    private Log append(Member leader, Voters voters, int epoch, boolean hasHolders) {
        long author = mix(leader.generation.number(), leader.term);
        long content = mix(mix(voters.current(), voters.old()), 2L * epoch + (hasHolders ? 1 : 0));
        return new Log(this, index + 1, leader.term, voters, epoch, hasHolders, mix(mix(fingerprint, author), content));
    }

    Log upTo(int last) {
        return index <= last || before == null ? this : before.upTo(last);
    }

    boolean startsWith(Log other) {
        return upTo(other.index).fingerprint == other.fingerprint;
    }

    boolean isNewerThan(Log other) {
        return term != other.term ? term > other.term : index > other.index;
    }

    /** Each entry as its term and what it changes. */
    @Override
    public String toString() {
        if (before == null) {
            return "";
        }
        return (before.index == 0 ? "" : before + ", ")
                + term
                + (voters.equals(before.voters) ? "" : " " + voters)
                + (epoch == before.epoch ? "" : " epoch " + epoch);
    }
}
