package io.whatnot.node.members.elastic.model;

import static io.whatnot.node.members.elastic.model.Fingerprint.mix;

/** The state of one id. Worlds share members, so only the result of {@link World#edit} may be changed. */
final class Member {
    /** In this order, except that an heir runs again after it was sealed. */
    enum Life {
        UNUSED,
        RUNNING,
        SEALED,
        ENDED
    }

    Life life = Life.UNUSED;
    /** The generation of its data. */
    Generation generation = Generation.NONE;
    /** It never runs in a generation up to this number again. */
    int sealedUpTo;

    int term;
    Log log = Log.EMPTY;
    /** The generation and term of a leader's order to drop the data, which is on its way; or 0. */
    int orderGeneration;

    int orderTerm;

    // ---- as a leader
    boolean leads;
    /** Empty until it has committed an entry of its term. */
    Log committed = Log.EMPTY;
    /** The entries that it has let a follower commit. */
    Log promised = Log.EMPTY;

    /** A byte for each id: the last uncommitted index of this term that it has acknowledged. */
    long acknowledged;
    /** The member that it has listed in order to promote it. */
    int permit;
    /** The members that it has told to drop their data. */
    int dismissed;

    Member copy() {
        Member copy = new Member();
        copy.life = life;
        copy.generation = generation;
        copy.sealedUpTo = sealedUpTo;
        copy.term = term;
        copy.log = log;
        copy.orderGeneration = orderGeneration;
        copy.orderTerm = orderTerm;
        copy.leads = leads;
        copy.committed = committed;
        copy.promised = promised;
        copy.acknowledged = acknowledged;
        copy.permit = permit;
        copy.dismissed = dismissed;
        return copy;
    }

    boolean runsIn(Generation other) {
        return life == Life.RUNNING && generation.number() == other.number();
    }

    boolean hasCommittedInItsTerm() {
        return committed.index() > 0;
    }

    /** Whether it has appended a change of the voters that is not complete. */
    boolean isChanging() {
        return log.voters().isJoint()
                || (hasCommittedInItsTerm() && !log.voters().equals(committed.voters()));
    }

    int acknowledgedBy(int id) {
        return (int) (acknowledged >>> (8 * id)) & 0xff;
    }

    void acknowledge(int id, int index) {
        acknowledged = (acknowledged & ~(0xffL << (8 * id))) | (long) index << (8 * id);
    }

    @SuppressWarnings("EnumOrdinal") // only hashed
    long fingerprint() {
        long small = life.ordinal() | sealedUpTo << 2 | term << 8 | orderGeneration << 16 | orderTerm << 22;
        long asLeader = (leads ? 1 : 0) | committed.index() << 1 | permit << 10 | dismissed << 20;
        asLeader ^= (long) promised.index() << 28;
        return mix(mix(mix(small << 32 | asLeader, acknowledged), generation.fingerprint()), log.fingerprint());
    }

    @Override
    public String toString() {
        String role = life == Life.SEALED ? "sealed " : leads ? "leads " : "";
        return life == Life.ENDED ? "ended" : "%sg%d t%d [%s]".formatted(role, generation.number(), term, log);
    }
}
