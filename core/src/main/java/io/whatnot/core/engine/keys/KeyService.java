package io.whatnot.core.engine.keys;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.engine.ingress.DirectCalls;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.State;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.queries.KeyQueries;
import io.whatnot.core.time.Scheduler;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls for one key namespace on one node. Any thread may call, and no method blocks.
 *
 * <p>A call is answered once, on any thread, also the apply thread. The answer is a {@link Result.Keyed} or a refusal.
 * Only TIMEOUT leaves open whether a write has taken effect. A write is sent again only if it is certain that it had no
 * effect, so an election or an idle cached lease is usually a delay and not an error.
 */
public final class KeyService {
    static final Refused NO_LEADER = new Refused(ErrorCode.UNAVAILABLE, "this node knows no leader");

    /** The longest time that a call takes. */
    public static final long CALL_MILLIS_MAX = 7_000;

    /** What the service needs to know of its node. */
    public interface Node {
        State state();

        /** Whether the node has applied all entries that were committed when it started. */
        boolean hasCaughtUp();

        /** Why the node must not show its state to clients now; null if it may. */
        @Nullable
        Refused obstacle();

        /** The leader's endpoint; empty if none is known. */
        String leader();

        long term();

        long appliedIndex();

        /** Whether the cluster refuses more data, as far as this node knows. */
        boolean isFull();

        long electionTimeoutMillis();
    }

    /** The cluster's time in the latest entry, and when this node applied that entry. */
    private record Clock(long timeMillis, long atNanos) {}

    private final String namespace;
    private final Node node;
    private final DirectCalls calls;
    private final Scheduler scheduler;
    private final LongReads longReads;
    private final NamespaceKeeper keeper;
    private final ToldRevision told = new ToldRevision();
    private final KeyCall.Shared shared;
    private final KeyWatchHub hub;
    private final WriteTrail.Open trails = new WriteTrail.Open();
    private final LongAdder failedWrites = new LongAdder();
    private final LongAdder leaderChanges = new LongAdder();
    private volatile long termOfLastLeader;
    private volatile Clock clock;

    /**
     * Creates the service, which is idle until {@link #start}.
     *
     * @param watches where watchers are served
     */
    public KeyService(String namespace, Node node, DirectCalls calls, Scheduler scheduler, Executor watches) {
        this.namespace = new KeyCommand.Create(namespace).namespace(); // checks the name
        this.node = node;
        this.calls = calls;
        this.scheduler = scheduler;
        this.longReads = new LongReads(scheduler);
        this.keeper = new NamespaceKeeper(namespace, node, calls, scheduler);
        this.shared = new KeyCall.Shared(node, keeper, told, new CallDeadlines(scheduler, CALL_MILLIS_MAX), scheduler);
        this.hub = new KeyWatchHub(
                namespace,
                node::state,
                told,
                this::obstacleToWatches,
                scheduler,
                watches,
                node.electionTimeoutMillis(),
                HeapBudget.own().keyWatchBytes());
        this.clock = new Clock(node.state().timeMillis(), scheduler.nanoTime());
    }

    public String namespace() {
        return namespace;
    }

    /** Whether a call or a stream was refused because this node knows no leader. */
    @SuppressWarnings("ReferenceEquality") // only this node makes that refusal, and it never leaves the process
    public static boolean isNoLeader(Result result) {
        return result == NO_LEADER;
    }

    /** Sends a command through the log. Its user must be the caller's. */
    public void write(KeyCaller caller, KeyCommand command, Consumer<Result> answer) {
        write(caller, request(command), answer);
    }

    /** Begins to note writes. The caller must close the trail. */
    public WriteTrail trail() {
        return trails.begin();
    }

    /** Like {@link #write(KeyCaller, KeyCommand, Consumer)}. If the command takes effect, the trail learns of it. */
    public void write(KeyCaller caller, KeyCommand command, WriteTrail trail, Consumer<Result> answer) {
        write(caller, new Request(0, 0, 0, List.of(), trail.mark, command), answer);
    }

    private void write(KeyCaller caller, Request request, Consumer<Result> answer) {
        Consumer<Result> counted = result -> {
            if (result instanceof Refused refused
                    && (refused.code() == ErrorCode.TIMEOUT || refused.code() == ErrorCode.UNAVAILABLE)) {
                failedWrites.increment();
            }
            answer.accept(result);
        };
        new KeyCall(shared, caller, counted) {
            @Override
            void send() {
                calls.submit(request, caller.peer(), caller.connection(), this);
            }
        }.begin();
    }

    /** Answers a query. If it is not linearizable, it still sees every revision that this node has answered with. */
    public void read(KeyCaller caller, KeyQuery query, boolean linearizable, Consumer<Result> answer) {
        new ReadCall(caller, query, linearizable, answer).begin();
    }

    /** Opens a stream of watches. */
    public KeyWatchStream watch(KeyCaller caller, KeyWatchSink sink) {
        return hub.open(caller, sink);
    }

    /** The number of watches on this node. */
    public int watchCount() {
        return hub.watchCount();
    }

    /** Whether this node has known no leader for so long that the streams that need one must end. */
    public boolean hasLostLeader() {
        return hub.hasLostLeader();
    }

    /** Why this node can't answer reads from its own state now; null if it can. */
    public @Nullable Refused obstacleToOwnReads() {
        State state = node.state();
        if (state.isRecovering()) {
            return state.recoveringRefusal();
        }
        Refused ofNode = node.obstacle();
        return ofNode != null || state.keys().space(namespace) != null ? ofNode : keeper.whyMissing();
    }

    /** The writes since the start that could not be committed in time, or whose outcome stayed unknown. */
    public long failedWrites() {
        return failedWrites.sum();
    }

    /** How many leaders this node has seen since its start. */
    public long leaderChanges() {
        return leaderChanges.sum();
    }

    /** The Raft term as far as this node knows. Cheaper than {@link #status}. */
    public long term() {
        return node.term();
    }

    public KeyStatus status() {
        State state = node.state();
        KeySpace space = state.keys().space(namespace);
        return new KeyStatus(
                Math.max(state.revision(), told.get()),
                node.term(),
                node.appliedIndex(),
                node.leader(),
                space == null ? 0 : space.bytes(),
                node.isFull());
    }

    // ---- from the engine

    /** Creates the namespace as soon as there is a leader. */
    public void start() {
        keeper.start();
    }

    /** The node has executed the requests of an entry. */
    public void executed(List<Request> requests, List<Result> results) {
        trails.executed(requests, results);
    }

    /** The node has applied an entry. */
    public void applied(State state, Applied applied) {
        hub.applied(state, applied);
        reached(state);
    }

    /** The node has a state whose entries it has not reported, such as a snapshot. */
    public void restored(State state) {
        hub.restored(state);
        reached(state);
    }

    private void reached(State state) {
        if (state.timeMillis() != clock.timeMillis) {
            clock = new Clock(state.timeMillis(), scheduler.nanoTime());
        }
        keeper.applied(state);
    }

    /** The node has learned of a leader, or has lost it. */
    public void leaderIsKnown(boolean isKnown) {
        hub.leaderIsKnown(isKnown);
        if (isKnown) {
            keeper.leaderIsKnown();
            long term = node.term();
            if (term != termOfLastLeader) {
                termOfLastLeader = term;
                leaderChanges.increment();
            }
        }
    }

    public void close() {
        keeper.close();
        hub.close();
    }

    private @Nullable Refused obstacleToWatches() {
        Refused ofNode = node.obstacle();
        return ofNode != null || node.state().keys().space(namespace) != null ? ofNode : keeper.obstacle();
    }

    static Request request(KeyCommand command) {
        return new Request(0, 0, 0, List.of(), "", command);
    }

    /** An estimate of the cluster's time, which only the leader has. A quiet cluster writes no entries. */
    private long timeMillis() {
        Clock latest = clock;
        return latest.timeMillis + TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime() - latest.atNanos);
    }

    private final class ReadCall extends KeyCall implements LongReads.Read {
        private final KeyCaller reader;
        private final KeyQuery query;
        private final boolean linearizable;
        private final long minRevision = told.get();
        private final boolean isLong;

        ReadCall(KeyCaller caller, KeyQuery query, boolean linearizable, Consumer<Result> answer) {
            super(shared, caller, answer);
            this.reader = caller;
            this.query = query;
            this.linearizable = linearizable;
            KeySpace space = node.state().keys().space(namespace);
            this.isLong = space != null && LongReads.isLong(space, query);
        }

        @Override
        void send() {
            if (isLong) {
                longReads.add(reader.connection(), this);
            } else {
                run();
            }
        }

        @Override
        public void run() {
            calls.read(this::read, linearizable, minRevision, reader.peer(), this);
        }

        private Answer read(State state, long unusedTimeMillis) {
            return new Answer(
                    KeyQueries.answer(state, namespace, query, reader.peer().user(), timeMillis()), 0, false);
        }

        @Override
        void attemptEnded() {
            if (isLong) {
                longReads.ended(this);
            }
        }
    }
}
