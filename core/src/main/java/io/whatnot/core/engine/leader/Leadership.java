package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.state.State;
import io.whatnot.core.time.SerialExecutor;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Follows the elections: opens a {@link LeaderTerm} when this node wins one, and closes it when the node no longer leads.
 *
 * <p>One thread at a time tells it of elections and entries, as the log does. All terms and the {@link Listener} share
 * one serial executor, so nothing of an old term runs after a new one has begun. In a node of a cluster, that
 * executor runs on the log's loop. In a local engine it has no thread, and a task runs on the thread that brings it.
 */
public final class Leadership {
    /** Hears of this node's role, in order. No method may block. */
    public interface Listener {
        /** This node has won an election, and does not serve yet. */
        void elected();

        /** The leader's state is the cluster's. Unlike the others, this is called on the thread that applies entries. */
        void isCurrent();

        /** This node serves clients as the leader. */
        void serves();

        /** This node does not lead. The leader's endpoint is null if no leader is known. */
        void follows(@Nullable String leader);
    }

    private final NodeParts node;
    private final Listener listener;
    private final Executor serial;
    private final MemoryLimit ownMemory;
    private volatile @Nullable LeaderTerm current;

    public Leadership(NodeParts node, Listener listener) {
        this.node = node;
        this.listener = listener;
        this.serial = new SerialExecutor(node.scheduler()::runOnLoop);
        this.ownMemory = new MemoryLimit(node.endpoint(), node.log(), List.of());
    }

    /** See {@link ReplicatedLog.Listener#leading}. A second call for the same term has no effect. */
    public void leading(long term, ReplicatedLog.@Nullable Reforming reforming) {
        LeaderTerm before = current;
        if (before != null && before.number() == term) {
            return;
        }
        close();
        LeaderTerm next = new LeaderTerm(node, new TermLoop(term, serial, node.scheduler()), listener);
        current = next;
        serial.execute(listener::elected);
        next.begin(reforming);
    }

    /** See {@link ReplicatedLog.Listener#following}. */
    public void following(@Nullable String leader) {
        close();
        serial.execute(() -> listener.follows(leader));
    }

    /** Called after an entry was applied or a snapshot was restored. */
    public void applied() {
        LeaderTerm term = current;
        if (term != null) {
            term.applied();
        }
        node.storedTtl().applied();
    }

    /** Called at the same moments, with the new state. */
    public void deadlinesAre(State state) {
        LeaderTerm term = current;
        if (term != null) {
            term.deadlinesAre(state);
        }
    }

    /** Called when the history of the caches has an entry. */
    public void cachesChanged() {
        LeaderTerm term = current;
        if (term != null) {
            term.cachesChanged();
        }
    }

    /** Ends the present term, if there is one. It takes no more requests once this returns. */
    public void close() {
        LeaderTerm ending = current;
        if (ending != null) {
            current = null;
            ending.close();
        }
    }

    // ---- for any thread

    /** The term in which this node serves clients; null if it does not. */
    public @Nullable LeaderTerm serving() {
        LeaderTerm term = current;
        return term != null && term.isServing() ? term : null;
    }

    /** The number of that term; 0 if there is none. */
    public long term() {
        LeaderTerm term = serving();
        return term == null ? 0 : term.number();
    }

    /** Whether this node leads, but must first begin a new epoch. */
    public boolean awaitsEpoch() {
        LeaderTerm term = current;
        return term != null && term.awaitsEpoch();
    }

    /** The limit of all heaps on the leader, and that of its own heap on another node. */
    public MemoryLimit memory() {
        LeaderTerm term = serving();
        return term == null ? ownMemory : term.memory();
    }
}
