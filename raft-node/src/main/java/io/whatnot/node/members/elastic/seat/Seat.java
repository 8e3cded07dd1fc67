package io.whatnot.node.members.elastic.seat;

import io.whatnot.core.engine.base.RecordKeeper;
import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The node of one {@link MemberId}: an engine behind the port for clients, and a replica of the log. A new seat has no
 * replica, and only shows clients the way to the members. One thread calls these methods, and it may block.
 */
public interface Seat extends AutoCloseable {
    /** While there is no replica: sends clients to this leader and these members. */
    void pointTo(long clusterId, @Nullable MemberId leader, List<MemberId> members);

    /** Starts an empty replica, which waits until the leader adds it. Only for a seat that never had one. */
    void follow(Generation generation);

    /**
     * Starts the replica as the only voter of a new generation. A sealed seat goes on with all entries of its log,
     * committed or not. A seat that never had a replica begins with an empty state.
     */
    void lead(Generation generation);

    /**
     * Stops the replica, and keeps its data. After this, the seat neither votes nor acknowledges in its generation, and
     * {@link #status} has the end of its log.
     */
    void seal();

    /** An error may have ended one of its threads. From now on it does not wait for them for ever when it stops. */
    void distrustThreads();

    Status status();

    /**
     * Changes the configuration. Completes when the change is committed, and fails if this seat does not lead, or loses
     * the lead. A new voter must not be a learner. If it does not catch up, the change fails within a few seconds.
     */
    CompletableFuture<Void> change(Change change, MemberId member);

    /** The voters that have lately answered this leader's entries or heartbeats; empty if it does not lead. */
    Set<MemberId> acknowledgingVoters();

    /** Lets that voter lead. Waits until it does, or has failed to. */
    boolean handOver(MemberId successor);

    /** While writes are paused, a leader takes only requests that free resources or keep sessions alive. */
    void pauseWrites(boolean isPaused);

    /** Whether its state has elements that outlast their sessions, other than those of caches. It may look at all. */
    boolean hasData();

    /** Opens or keeps the connections that its replica would need to ask this member for its vote, to lead it, or to follow it. */
    void keepConnections(MemberId member);

    /** Whether its state has this session. */
    boolean hasSession(SessionKey session);

    /** Closes the session of a process that has ended, if this seat leads. Does not wait for the commit. */
    void endSession(SessionKey session);

    /** The epoch whose recovery is under way; 0 if none is. */
    long recoveringEpoch();

    /** Ends that recovery, if this seat leads. Does not wait for the commit. */
    void completeRecovery(long epoch);

    /** Stops at once, and drops the data. */
    @Override
    void close();

    /** A change of the configuration. */
    enum Change {
        ADD_LEARNER,
        REMOVE_LEARNER,
        ADD_VOTER,
        REMOVE_VOTER
    }

    /**
     * What a seat knows. Without a replica, all numbers are 0.
     *
     * @param leader null if it knows none
     * @param serves whether it leads, has committed an entry of its term, and has begun the generation's epoch
     * @param isSettled whether it serves, its membership is committed, and no change of it is under way
     * @param membership the latest configuration in its log or snapshot, committed or not
     * @param lastTerm the term of the last entry in its log or snapshot
     * @param level the feature level of its state
     * @param hasRoom whether its state is below its heap's limit for elements
     * @param hasHolders whether its state has sessions, or is recovering
     */
    record Status(
            long term,
            @Nullable MemberId leader,
            boolean serves,
            boolean isSettled,
            Membership membership,
            long lastTerm,
            long lastIndex,
            long appliedIndex,
            int level,
            long stateBytes,
            boolean hasRoom,
            boolean hasHolders) {
        public static final Status EMPTY =
                new Status(0, null, false, false, Membership.NONE, 0, 0, 0, 0, 0, false, false);
    }

    /** What a seat needs of its instance. Called on any thread; no method blocks. */
    interface Owner extends RecordKeeper {
        /** The leader or the configuration has changed, or this seat has begun to serve. */
        void changed();

        /** The seat can't go on, and must be closed. */
        void failed(String why);

        /** Why this instance has no cluster now; empty if it has one. */
        String waitsFor();

        /** See {@link io.whatnot.core.engine.base.ReplicatedLog#whyFenced}. */
        String whyFenced();

        /** Whether the owner hangs, and so can neither serve nor stop this seat. The seat then sends no heartbeats. */
        boolean hangs();

        /** See {@link io.whatnot.core.embedded.ElasticNode.Condition#pause}. */
        String pause();

        /** See {@link io.whatnot.core.embedded.ElasticNode.Condition#copies}. */
        int copies();

        /**
         * An operator vouches that no instance runs which this one can't reach. Completes with a sentence that says what
         * was done, or fails with an {@link IllegalStateException} that says why not.
         */
        CompletableFuture<String> found();
    }
}
