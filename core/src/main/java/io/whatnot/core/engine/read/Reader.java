package io.whatnot.core.engine.read;

import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.leader.LeaderTerm;
import io.whatnot.core.engine.leader.Leadership;
import io.whatnot.core.engine.waits.WaitHistory;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.queries.Queries;
import io.whatnot.core.state.rules.Viewer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers reads on any node. A LINEARIZABLE read waits until this node has applied all entries committed before the
 * read arrived (ReadIndex, Ongaro 2014, section 6.4). Reads that arrive during a ReadIndex request share the next
 * request. A SESSION read waits for the latest revision that the session has seen. A NODE read waits only on a node
 * that has just started: see {@link CatchUp}. No read takes a lock or blocks the log.
 */
public final class Reader {
    private static final Logger LOG = LoggerFactory.getLogger(Reader.class);

    /** The most reads that may wait for a read index. */
    static final int WAITING_MAX = 50_000;

    /** The most reads whose answers are sent together. The first answer waits for the others. */
    static final int GROUP_MAX = 256;

    /** What a read does once this node's state is new enough. It runs on a read thread. */
    public interface Reading {
        /** Answers from the state. The time is the one for {@link Answer#timeMillis}. */
        Answer from(State state, long timeMillis);
    }

    private record LinearizableRead(Reading reading, long term, long timeMillis, Answer.Sink sink) {}

    private final NamespaceStateMachine machine;
    private final ReplicatedLog log;
    private final Leadership leadership;
    private final HeldStates heldStates;
    private final WaitHistory waits;
    private final CatchUp catchUp;
    private final LastKnownState lastKnown;
    private final AccessGate accessGate;
    private final Executor executor;
    private List<LinearizableRead> gathered = new ArrayList<>();
    private boolean asking;

    public Reader(
            NamespaceStateMachine machine,
            ReplicatedLog log,
            Leadership leadership,
            HeldStates heldStates,
            WaitHistory waits,
            CatchUp catchUp,
            LastKnownState lastKnown,
            AccessGate accessGate,
            Executor executor) {
        this.machine = machine;
        this.log = log;
        this.leadership = leadership;
        this.heldStates = heldStates;
        this.waits = waits;
        this.catchUp = catchUp;
        this.lastKnown = lastKnown;
        this.accessGate = accessGate;
        this.executor = executor;
    }

    /** The reading that answers a query for a user, who is empty if the caller is not authenticated. */
    public Reading reading(Query query, String user) {
        return new Reading() {
            @Override
            public Answer from(State state, long timeMillis) {
                return answer(state, query, Viewer.of(state.access(), user), timeMillis);
            }

            @Override
            public String toString() {
                return query.toString();
            }
        };
    }

    /** Runs a task that makes several reads, so that the first one does not take a read index for itself alone. */
    public void gather(Runnable reads) {
        boolean first;
        synchronized (this) {
            first = !asking;
            asking = true;
        }
        try {
            reads.run();
        } finally {
            if (first) {
                ask();
            }
        }
    }

    /** Answers once this node has applied all entries committed before this call. */
    public void linearizable(Reading reading, Answer.Sink sink) {
        // Read the time after receiving the call and before confirming leadership. The time is valid only if this node
        // remains the leader in the same term throughout.
        LeaderTerm term = leadership.serving();
        LinearizableRead read = term == null
                ? new LinearizableRead(reading, 0, 0, sink)
                : new LinearizableRead(reading, term.number(), term.timeForClients(), sink);
        boolean first;
        synchronized (this) {
            if (gathered.size() >= WAITING_MAX) {
                sink.answer(tooMany());
                return;
            }
            gathered.add(read);
            first = !asking;
            asking = true;
        }
        if (first) {
            ask();
        }
    }

    private static Answer tooMany() {
        return Answer.tryLater("this node has " + WAITING_MAX + " reads waiting; try again later", 50);
    }

    private void ask() {
        List<LinearizableRead> reads;
        synchronized (this) {
            if (gathered.isEmpty()) {
                asking = false;
                return;
            }
            reads = gathered;
            gathered = new ArrayList<>();
        }
        log.readIndex(new ReplicatedLog.ReadIndexCallback() {
            @Override
            public void caughtUp() {
                State state = machine.state();
                long term = leadership.term();
                executor.execute(() -> answerAll(reads, state, term));
                ask();
            }

            @Override
            public void failed(String why) {
                Answer refusal = Answer.refusedBeforeTheLog(
                        ErrorCode.UNAVAILABLE, "the read can't be confirmed by a majority: " + why);
                executor.execute(() -> reads.forEach(read -> read.sink.answer(refusal)));
                ask();
            }
        });
    }

    /** Sends the answers in groups, because each frame wakes a thread here and another one in the client. */
    private void answerAll(List<LinearizableRead> reads, State state, long term) {
        for (int from = 0; from < reads.size(); from += GROUP_MAX) {
            List<LinearizableRead> group = reads.subList(from, Math.min(from + GROUP_MAX, reads.size()));
            for (LinearizableRead read : group) {
                answer(state, read.reading, term != 0 && read.term == term ? read.timeMillis : 0, read.sink);
            }
            group.forEach(read -> read.sink.flush());
        }
    }

    /** Answers once this node has applied that revision. */
    public void session(long minRevision, Reading reading, Answer.Sink sink) {
        catchUp.whenApplied(
                minRevision,
                state -> {
                    answer(state, reading, 0, sink);
                    sink.flush();
                },
                () -> sink.answer(new Answer(catchUp.refusal(minRevision), 0, true)));
    }

    /** Answers from this node's current state. Waits only if the node has just started. */
    public void node(Reading reading, Answer.Sink sink) {
        session(0, reading, sink);
    }

    /** Like {@link #node}, but a node that has started without a leader answers from its log on disk. */
    public void lastKnown(Reading reading, Answer.Sink sink) {
        State replayed = lastKnown.replayed();
        if (replayed == null) {
            node(reading, sink);
        } else {
            executor.execute(() -> {
                answer(replayed, reading, 0, sink);
                sink.flush();
            });
        }
    }

    /** The state that the credentials of readers are checked against. */
    public State lastKnownState() {
        return lastKnown.newest();
    }

    /** Skips the reads of disconnected clients, so that a flood of abandoned reads does not delay other clients. */
    private void answer(State state, Reading reading, long timeMillis, Answer.Sink sink) {
        if (!sink.isWanted()) {
            return;
        }
        Answer answer;
        try {
            answer = accessGate.isClosed(state) ? Answer.accessAwaited() : reading.from(state, timeMillis);
        } catch (RuntimeException | AssertionError | StackOverflowError bug) {
            LOG.error("a read can't be answered: {}", reading, bug);
            answer = new Answer(
                    new Result.Refused(ErrorCode.INTERNAL, "the read failed on this node; its log says why"), 0, false);
        }
        sink.queue(answer);
    }

    /** All pages of a listing show the same revision, filtered by the viewer's current rights. */
    private Answer answer(State state, Query query, Viewer viewer, long timeMillis) {
        if (query instanceof Query.Waits history) {
            Result denied = viewer.refuse(state, query);
            return new Answer(denied != null ? denied : waits.answer(history, viewer), timeMillis, false);
        }
        if (!(query instanceof Query.List list)) {
            return new Answer(Queries.answer(state, query, viewer), timeMillis, false);
        }
        State of = list.view() == 0 ? state : heldStates.get(list.view());
        if (of == null) {
            return new Answer(
                    new Result.Refused(
                            ErrorCode.VIEW_EXPIRED,
                            "view " + list.view() + " of " + list.path() + " is no longer held: views expire after "
                                    + HeldStates.HELD_MILLIS / 1000 + " s, and only the latest " + HeldStates.HELD_MAX
                                    + " on a node are held; restart the listing"),
                    timeMillis,
                    false);
        }
        Result result = Queries.answer(of, query, viewer);
        if (result instanceof Result.Page page && page.more()) {
            long view = list.view() == 0 ? heldStates.hold(of) : list.view();
            result = new Result.Page(page.revision(), page.elements(), true, view);
        } else if (list.view() != 0) {
            heldStates.release(list.view());
        }
        return new Answer(result, timeMillis, false);
    }
}
