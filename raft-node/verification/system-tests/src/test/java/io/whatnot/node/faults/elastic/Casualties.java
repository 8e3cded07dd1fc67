package io.whatnot.node.faults.elastic;

/** Which instances a round of faults has ended, and whether that excuses a loss of data. */
final class Casualties {
    /** A leader removes silent voters until so many are left. */
    private static final int VOTERS_KEPT = 3;

    private final boolean hasRecord;
    private int votersMin;
    private int kills;
    private int leaves;
    private int timedOutLeaves;
    private boolean disturbed;

    /** For a round that begins with so many voters. Without a record, each takeover begins an epoch. */
    Casualties(int voters, boolean hasRecord) {
        this.hasRecord = hasRecord;
        votersMin = voters;
    }

    synchronized void killed() {
        kills++;
    }

    /** An instance got SIGTERM, and so many ready ones stay. */
    synchronized void leaves(int staying) {
        leaves++;
        votersMin = Math.min(votersMin, staying + kills);
    }

    /** An instance has waited in vain for its removal. */
    synchronized void leaveTimedOut() {
        timedOutLeaves++;
    }

    /** The round has a pause, or a fault of the network or the platform. */
    synchronized void disturbed() {
        disturbed = true;
    }

    synchronized boolean wasDisturbed() {
        return disturbed;
    }

    /** The round has a fault that can silence living voters. */
    synchronized void votersMayBeRemoved() {
        votersMin = Math.min(votersMin, VOTERS_KEPT);
    }

    /** Whether the round had only planned changes, and left an instance. */
    synchronized boolean arePlanned() {
        return !disturbed && kills == 0 && votersMin > 0;
    }

    /**
     * Whether more than half of the voters may have crashed, or without a record half of them. A leave that another fault
     * has hindered is a crash.
     */
    synchronized boolean excuseALoss() {
        int crashes = kills + (disturbed ? leaves : kills > 0 ? timedOutLeaves : 0);
        return votersMin == 0 || 2 * crashes > votersMin || (2 * crashes == votersMin && !hasRecord);
    }
}
