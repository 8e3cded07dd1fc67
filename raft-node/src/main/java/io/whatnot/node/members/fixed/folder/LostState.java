package io.whatnot.node.members.fixed.folder;

import io.whatnot.core.time.Scheduler;
import io.whatnot.node.members.fixed.recovery.Elections;
import java.util.concurrent.TimeUnit;

/**
 * Knows whether this voter has lost its state: it was a voter before, and started without its log. Entries that it acknowledged may have
 * been committed with its help, but it no longer has them. So its vote counts only if all voters grant theirs
 * ({@link Elections}). This ends when the log confirms that a leader knows of the loss: by then this node has
 * received everything that was committed before.
 *
 * <p>For one election time-out after its start, a voter neither votes nor becomes a candidate ({@link #isQuiet}).
 */
public final class LostState {
    private static final int CHANCE_BITS = 20;

    private final long incarnation;
    private final long termAtStart;
    private final Scheduler clock;
    private final long quietUntilNanos;
    private final boolean quietAtStart;
    private volatile boolean amnesiac;
    private volatile boolean forced;

    /**
     * @param atStart the metadata on disk, with this start counted
     * @param chance a random number. It distinguishes this start from another with the same count, which can exist if an old copy of
     *     the metadata was restored or if two nodes have the same name
     * @param hasLog whether the log survived the restart
     * @param quietMillis how long a former voter grants no votes and does not become a candidate after its start
     */
    public LostState(RaftMetadata atStart, long chance, boolean hasLog, Scheduler clock, long quietMillis) {
        this.incarnation = atStart.incarnation() << CHANCE_BITS | (chance & ((1 << CHANCE_BITS) - 1));
        this.termAtStart = atStart.term();
        this.clock = clock;
        this.quietAtStart = atStart.voter();
        this.quietUntilNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(quietMillis);
        this.amnesiac = atStart.voter() && !hasLog;
    }

    public boolean isLost() {
        return amnesiac;
    }

    /** Identifies this start of the node: the number of starts, and a random part. */
    public long incarnation() {
        return incarnation;
    }

    /** The number of starts that an incarnation contains. */
    public static long starts(long incarnation) {
        return incarnation >>> CHANCE_BITS;
    }

    /** Whether it is too early after the start to grant a vote, or to become a candidate at another node's request. */
    public boolean isQuiet() {
        return quietAtStart && quietUntilNanos - clock.nanoTime() > 0;
    }

    /**
     * The log confirms that the leader of a term knows of this voter's loss.
     *
     * @return whether the loss has ended. It has not if the entry is about an earlier incarnation, or if its term had ended
     *     before this start
     */
    public boolean rejoined(long incarnation, long term) {
        if (amnesiac && incarnation == this.incarnation && term >= termAtStart) {
            amnesiac = false;
            return true;
        }
        return false;
    }

    /** An operator forces a new quorum or cluster: the next leader needs the votes of all voters, and begins an epoch. */
    public void forced() {
        forced = true;
        amnesiac = true;
    }

    /** Whether {@link #forced} was called. */
    public boolean isForced() {
        return forced;
    }

    /**
     * All voters elected this node, and its new epoch has begun: no voter remembers more. This must not be called earlier: a leader that
     * is replaced before its epoch begins must not win again under the old epoch as if it had lost nothing.
     */
    public void elected() {
        amnesiac = false;
    }
}
