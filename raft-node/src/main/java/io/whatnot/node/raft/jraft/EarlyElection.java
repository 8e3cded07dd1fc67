package io.whatnot.node.raft.jraft;

import io.whatnot.core.time.Scheduler;
import io.whatnot.node.raft.transport.PeerIds;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a leader whose process has ended, without waiting for the election time-out.
 *
 * <p>A follower takes its leader for gone when the leader's connections have closed and it accepts no new one. A leader
 * that answers, or is merely silent, keeps its time-out. The election is Raft's usual one, so pre-vote still needs a
 * majority, each of which has found the leader gone or has timed out. Safety does not depend on any of this: no read and
 * no lease relies on a time in which no other leader can be elected.
 *
 * <p>All followers notice at the same moment, and a split vote would cost a whole time-out. So they take turns in the
 * order of their names. A follower refuses its pre-vote to a later one whose log is as long as its own, and pauses
 * after it has granted one. Of two followers, only one can thus become a candidate. All this lasts for one election
 * time-out; then the usual rules apply alone.
 *
 * <p>Closed connections alone start no election, because a proxy that restarts closes them too.
 *
 * <p>A follower also stands early after a candidate with a shorter log has failed; see {@link #refused}.
 */
public final class EarlyElection {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyElection.class);

    /** The first attempt may only show that an old connection is broken. The second needs a new one. */
    private static final int FAILED_PINGS = 2;

    private static final long PING_PAUSE_MILLIS = 50;

    /** The time between the turns of two followers, and the first pause between two attempts of one. */
    static final long TURN_MILLIS = 10;

    static final long PAUSE_MILLIS_MAX = 200;

    /** What became of a ping. */
    public enum Ping {
        ANSWERED,
        SILENT,
        FAILED
    }

    /** This node's part in Raft. Nodes are named as in {@link PeerIds}. */
    public interface Follower {
        /** Whether it is a follower in this term. */
        boolean followsIn(long term);

        boolean knowsLeader();

        /** Whether it is a voter with its state, and has not just started. */
        boolean mayVote();

        /** Whether it would ask for votes if its leader had timed out. */
        boolean isReadyToLead();

        List<String> voters();

        long lastLogIndex();

        /** Whether a stream is open on which that node has acted as the leader. */
        boolean isConnectedFrom(String leader);

        void ping(String node, Consumer<Ping> outcome);

        /** Lets the leader of that term time out now. Its next message undoes this. */
        void timeOutLeader(long term);

        /** Asks for pre-votes, if the leader has timed out. */
        void stand();
    }

    /** A leader whose connections have closed. */
    private static final class Loss {
        final String leader;
        final long term;
        final long untilNanos;
        volatile boolean isConfirmed;
        /** This node does not stand before this time. */
        volatile long yieldsUntilNanos;

        Loss(String leader, long term, long nowNanos, long untilNanos) {
            this.leader = leader;
            this.term = term;
            this.untilNanos = untilNanos;
            this.yieldsUntilNanos = nowNanos;
        }
    }

    private final String self;
    private final Follower follower;
    private final Scheduler scheduler;
    private final long electionTimeoutMillis;
    private volatile @Nullable Loss latest;

    /** The scheduler's tasks may have to wait for JRaft's lock. */
    public EarlyElection(String self, Follower follower, Scheduler scheduler, long electionTimeoutMillis) {
        this.self = self;
        this.follower = follower;
        this.scheduler = scheduler;
        this.electionTimeoutMillis = electionTimeoutMillis;
    }

    /** A stream has closed on which a node acted as the leader of that term. Does not block. */
    public void streamClosed(String leader, long term) {
        scheduler.schedule(0, () -> {
            long now = scheduler.nanoTime();
            if (follower.followsIn(term) && !follower.isConnectedFrom(leader)) {
                Loss loss = new Loss(leader, term, now, now + TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis));
                latest = loss;
                ping(loss, 0);
            }
        });
    }

    private boolean lasts(Loss loss) {
        return loss == latest
                && scheduler.nanoTime() - loss.untilNanos < 0
                && follower.followsIn(loss.term)
                && !follower.isConnectedFrom(loss.leader);
    }

    private void ping(Loss loss, int failures) {
        if (!lasts(loss)) {
            return;
        }
        if (failures == FAILED_PINGS) {
            confirm(loss);
            return;
        }
        follower.ping(loss.leader, outcome -> {
            if (outcome == Ping.FAILED) {
                scheduler.schedule(0, () -> ping(loss, failures + 1));
            } else { // a node that stops closes its connections first, and its port later
                scheduler.schedule(PING_PAUSE_MILLIS, () -> ping(loss, 0));
            }
        });
    }

    private void confirm(Loss loss) {
        LOG.info(
                "The leader {} has closed its connections and accepts no new one. A new election is due.", loss.leader);
        loss.isConfirmed = true;
        scheduler.schedule(turnWithout(loss.leader) * TURN_MILLIS, () -> stand(loss, TURN_MILLIS));
    }

    /** How many voters go before this node, if that one is left out. */
    private long turnWithout(String absent) {
        return follower.voters().stream()
                .filter(voter -> !voter.equals(absent) && voter.compareTo(self) < 0)
                .count();
    }

    /** Stands again and again, because the other followers may notice a moment later. */
    private void stand(Loss loss, long pauseMillis) {
        if (!lasts(loss)) {
            return;
        }
        if (follower.mayVote() && scheduler.nanoTime() - loss.yieldsUntilNanos >= 0) {
            follower.timeOutLeader(loss.term);
            follower.stand();
        }
        scheduler.schedule(pauseMillis, () -> stand(loss, Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX)));
    }

    /** Called before JRaft judges a request for a pre-vote. Returns false if this node goes first, and refuses it. */
    boolean admits(String candidate, long lastLogIndex) {
        Loss loss = latest;
        if (loss == null || !loss.isConfirmed || !lasts(loss) || !follower.mayVote()) {
            return true;
        }
        if (self.compareTo(candidate) < 0 && lastLogIndex == follower.lastLogIndex() && follower.isReadyToLead()) {
            return false;
        }
        follower.timeOutLeader(loss.term); // the leader's last messages may have been handled only just now
        return true;
    }

    /**
     * This node has refused its vote. If its own log is longer, and the candidate has not won after half a time-out, it
     * stands itself.
     *
     * <p>Voters that have lost their state give each other pre-votes, but can't win without this node. Each of their
     * attempts begins a term, and JRaft then restarts the election timer. So this node's own time-out might never come.
     */
    void refused(String candidate, long term, long lastLogIndex) {
        long turnMillis = electionTimeoutMillis / 20;
        scheduler.schedule(electionTimeoutMillis / 2 + turnWithout(candidate) * turnMillis, () -> {
            if (follower.followsIn(term)
                    && !follower.knowsLeader()
                    && follower.mayVote()
                    && follower.lastLogIndex() > lastLogIndex) {
                follower.timeOutLeader(term);
                follower.stand();
            }
        });
    }

    /** This node has granted a pre-vote, and leaves the candidate time to win. */
    void granted() {
        Loss loss = latest;
        if (loss != null) {
            loss.yieldsUntilNanos = scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS_MAX);
        }
    }
}
