package io.whatnot.core.engine.read;

import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.time.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Delays calls that need a newer state than this node has: SESSION and NODE reads, new watches, and requests of
 * sessions that this node does not know yet.
 *
 * <p>A node that has just started has an empty state, or a stale state from its disk. Clients never see that state. The
 * node first gets a read index from the leader and applies the log up to it. After that it serves its state for as long
 * as it runs, even when it cannot reach the other nodes.
 */
public final class CatchUp {
    /** The most reads, watches and requests that may wait on a node. */
    static final int WAITING_MAX = 50_000;

    /** The maximum time that a call waits. */
    static final long WAIT_MILLIS_MAX = 5_000;

    private static final long ASK_AGAIN_MILLIS = 50;
    private static final long WITHOUT_REPLICA_MILLIS = 500;

    private record Waiting(long minRevision, Consumer<State> reached, Runnable givenUp, long untilNanos)
            implements Comparable<Waiting> {
        @Override
        public int compareTo(Waiting other) {
            return Long.compare(minRevision, other.minRevision);
        }
    }

    private final NamespaceStateMachine machine;
    private final ReplicatedLog log;
    private final Scheduler scheduler;
    private final Executor executor;
    private final PriorityQueue<Waiting> waiting = new PriorityQueue<>();
    private volatile boolean caughtUp;
    private volatile boolean closed;

    /**
     * Creates the instance for a node that has not caught up yet.
     *
     * @param executor runs the delayed calls
     */
    public CatchUp(NamespaceStateMachine machine, ReplicatedLog log, Scheduler scheduler, Executor executor) {
        this.machine = machine;
        this.log = log;
        this.scheduler = scheduler;
        this.executor = executor;
    }

    /** Requests a read index, and retries until it succeeds. */
    public void start() {
        if (caughtUp || closed) {
            return;
        }
        ReplicatedLog.ReadIndexCallback callback = new ReplicatedLog.ReadIndexCallback() {
            @Override
            public void caughtUp() {
                if (log.clusterId() == 0 && machine.state().clusterId() != 0) {
                    failed("the cluster's id is not on disk yet"); // a client of another cluster must see it first
                } else {
                    done();
                }
            }

            private final AtomicBoolean failed = new AtomicBoolean();

            /* Retries only once, even if called repeatedly: multiplying retries would exhaust memory. */
            @Override
            public void failed(String why) {
                if (failed.compareAndSet(false, true)) {
                    scheduler.schedule(
                            log.hasReplica() ? ASK_AGAIN_MILLIS : WITHOUT_REPLICA_MILLIS, CatchUp.this::start);
                }
            }
        };
        try {
            log.readIndex(callback);
        } catch (RuntimeException | OutOfMemoryError e) { // no thread could be started, say
            callback.failed(e.toString());
        }
    }

    /** Records that this node has applied all entries that were committed when it started. */
    public void done() {
        caughtUp = true;
        applied(machine.state());
    }

    /** Shows the state to nobody until {@link #done} is called again. */
    public void undo() {
        caughtUp = false;
    }

    public void close() {
        closed = true;
    }

    /** Whether this node has caught up since its start, and has applied that revision. */
    public boolean has(long minRevision) {
        return caughtUp && machine.state().revision() >= minRevision;
    }

    /**
     * Runs {@code reached} once {@link #has} is true, or {@code givenUp} on timeout or if too many calls are waiting.
     * Both run on the executor.
     */
    public void whenApplied(long minRevision, Consumer<State> reached, Runnable givenUp) {
        if (!has(minRevision)) {
            synchronized (this) {
                if (!has(minRevision)) {
                    if (waiting.size() >= WAITING_MAX || mayNeverCatchUp()) {
                        executor.execute(givenUp);
                        return;
                    }
                    if (waiting.isEmpty()) {
                        scheduler.schedule(WAIT_MILLIS_MAX, this::giveUp);
                    }
                    long until = scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS_MAX);
                    waiting.add(new Waiting(minRevision, reached, givenUp, until));
                    return;
                }
            }
        }
        State now = machine.state();
        executor.execute(() -> reached.accept(now));
    }

    /** Most instances of an elastic cluster never get a replica. Their clients must go to the members at once. */
    private boolean mayNeverCatchUp() {
        return !caughtUp && log.recordKeeper() != null;
    }

    private void giveUp() {
        List<Waiting> givenUp = new ArrayList<>();
        synchronized (this) {
            long now = scheduler.nanoTime();
            waiting.removeIf(each -> each.untilNanos - now <= 0 && givenUp.add(each));
            if (!waiting.isEmpty()) {
                scheduler.schedule(WAIT_MILLIS_MAX / 10, this::giveUp);
            }
        }
        givenUp.forEach(each -> executor.execute(each.givenUp));
    }

    /** Resumes the calls whose revision this node has now applied. */
    public void applied(State state) {
        List<Waiting> reached = List.of();
        synchronized (this) {
            while (caughtUp && !waiting.isEmpty() && waiting.element().minRevision <= state.revision()) {
                reached = reached.isEmpty() ? new ArrayList<>() : reached;
                reached.add(waiting.remove());
            }
        }
        for (Waiting each : reached) {
            executor.execute(() -> each.reached.accept(state));
        }
    }

    /** The refusal for a call that gave up waiting for {@code minRevision}. */
    public Refused refusal(long minRevision) {
        return new Refused(
                ErrorCode.UNAVAILABLE,
                caughtUp
                        ? "this node has not applied revision " + minRevision + " within " + WAIT_MILLIS_MAX
                                + " ms, or too many requests wait for it; ask another node"
                        : whyBehind());
    }

    private String whyBehind() {
        String waitsFor = log.waitsFor();
        if (!waitsFor.isEmpty()) {
            return waitsFor;
        }
        return log.hasReplica()
                ? "this node has started and has not caught up with the other nodes yet; ask another node"
                : "this instance keeps no copy of the data; ask a member of its cluster";
    }
}
