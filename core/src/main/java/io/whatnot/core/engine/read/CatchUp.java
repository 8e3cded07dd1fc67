package io.whatnot.core.engine.read;

import io.whatnot.core.engine.ReplicatedLog;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.NamespaceStateMachine;
import io.whatnot.core.state.State;
import io.whatnot.core.time.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Holds back what needs a newer state than this node has: SESSION and NODE reads, new watches, requests of sessions that
 * this node does not know yet.
 *
 * <p>A node that has just started has an empty state, or an old one from its disk. Nobody is shown it. The node first has a
 * leader confirm how far the log is, and applies as much. After that it serves its state for as long as it runs, also when
 * it can't reach the others.
 */
public final class CatchUp {
    /** The most reads, watches and requests that may wait on a node. */
    static final int WAITING_MAX = 50_000;

    /** How long each of them waits at most. */
    static final long WAIT_MILLIS_MAX = 5_000;

    private static final long ASK_AGAIN_MILLIS = 50;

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
     * Of a node that has not caught up yet.
     *
     * @param executor runs what has waited
     */
    public CatchUp(NamespaceStateMachine machine, ReplicatedLog log, Scheduler scheduler, Executor executor) {
        this.machine = machine;
        this.log = log;
        this.scheduler = scheduler;
        this.executor = executor;
    }

    /** Asks how far the log is, again and again until there is an answer. */
    public void start() {
        if (caughtUp || closed) {
            return;
        }
        ReplicatedLog.ReadIndexCallback callback = new ReplicatedLog.ReadIndexCallback() {
            @Override
            public void caughtUp() {
                done();
            }

            private final AtomicBoolean failed = new AtomicBoolean();

            /** However often it is told so it asks again once: questions that double would fill the memory. */
            @Override
            public void failed(String why) {
                if (failed.compareAndSet(false, true)) {
                    scheduler.schedule(ASK_AGAIN_MILLIS, CatchUp.this::start);
                }
            }
        };
        try {
            log.readIndex(callback);
        } catch (RuntimeException | OutOfMemoryError e) { // no thread could be started, say
            callback.failed(e.toString());
        }
    }

    /** This node has applied what was committed when it started. */
    public void done() {
        caughtUp = true;
        applied(machine.state());
    }

    public void close() {
        closed = true;
    }

    /** Whether this node has caught up since its start, and has applied that revision. */
    public boolean has(long minRevision) {
        return caughtUp && machine.state().revision() >= minRevision;
    }

    /** Runs one of the two on the executor: when {@link #has} is true, or when it was not for too long. */
    public void whenApplied(long minRevision, Consumer<State> reached, Runnable givenUp) {
        if (!has(minRevision)) {
            synchronized (this) {
                if (!has(minRevision)) {
                    if (waiting.size() >= WAITING_MAX) {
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

    /** This node has applied more. */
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

    /** Why something that needs that revision is refused. */
    public Refused refusal(long minRevision) {
        return new Refused(
                ErrorCode.UNAVAILABLE,
                caughtUp
                        ? "this node has not applied revision " + minRevision + " within " + WAIT_MILLIS_MAX
                                + " ms, or too many requests wait for it; ask another node"
                        : "this node has started and has not caught up with the other nodes yet; ask another node");
    }
}
