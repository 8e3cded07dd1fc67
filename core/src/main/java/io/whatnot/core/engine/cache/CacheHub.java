package io.whatnot.core.engine.cache;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.cache.CacheHistory.Event;
import io.whatnot.core.engine.cache.CacheLeases.Subscriber;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.time.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the polls of readers, and lets writers wait for them, during one term of a leader.
 *
 * <p>An answer has all changes up to the time of a committed entry, and a reader serves only until its time-out after that time. So a
 * write at time W is safe when each subscriber has acknowledged it, or when the log has reached W plus that subscriber's time-out. That
 * holds whoever has answered, so even a deposed leader does no harm. If a reader's last answer was before W, its wait is shorter.
 */
public final class CacheHub {
    private static final long WAIT_MILLIS_MAX = 1_000;

    /** A poll that is due costs an entry, so no client may ask for more of them. */
    private static final long POLL_MILLIS_MIN = 100;

    /** The pause before another tick, while the first has not been applied. */
    private static final long TICK_MILLIS = 100;

    private static final long NEVER = Long.MAX_VALUE;

    /** What the hub needs of its leader. Tasks and timers run one at a time, and not after the term. */
    public interface Term extends Scheduler {
        void run(Runnable task, Runnable ifOver);

        boolean isOver();
    }

    /** A session that has subscriptions. */
    private static final class Reader {
        final long session;

        /** The writers that wait for it now. */
        final List<Wait> waits = new ArrayList<>();

        long acknowledged;

        /** No leader has given it an answer with a later time. */
        long answeredMillis;

        boolean hasPolled;

        /** Its poll, while there is no news. */
        Answer.@Nullable Sink held;

        Reader(long session, long answeredMillis) {
            this.session = session;
            this.answeredMillis = answeredMillis;
        }
    }

    /** A writer's call. It waits for one subscriber after the other. */
    private static final class Wait {
        final long revision;
        final long writtenMillis;
        final long endMillis;
        final Deque<Subscriber> subscribers = new ArrayDeque<>();
        final Answer.Sink sink;

        Wait(long revision, long writtenMillis, long endMillis, Answer.Sink sink) {
            this.revision = revision;
            this.writtenMillis = writtenMillis;
            this.endMillis = endMillis;
            this.sink = sink;
        }
    }

    private final CacheHistory history;
    private final CacheView view;
    private final Term term;
    private final LongSupplier clockMillis;
    private final Runnable tick;

    /** The answers of earlier leaders have no later time. */
    private final long beganMillis;

    private final Map<Long, Reader> readers = new LinkedHashMap<>();
    private final List<Answer.Sink> unflushed = new ArrayList<>();

    /** Stays set after an error, such as a full heap, by which a held poll may have missed its news. */
    private boolean isTelling;

    private int waiting;
    private long pollsDueMillis = NEVER;
    private long waitsDueMillis = NEVER;
    private long timerMillis = NEVER;
    private Scheduler.@Nullable Timer timer;

    /**
     * @param beganMillis the time of a state that has all entries of earlier terms
     * @param clockMillis the leader's cluster time
     * @param tick appends an entry, so that the log reaches that time
     */
    public CacheHub(CacheHistory history, Term term, long beganMillis, LongSupplier clockMillis, Runnable tick) {
        this.history = history;
        this.view = new CacheView(history);
        this.term = term;
        this.clockMillis = clockMillis;
        this.tick = tick;
        this.beganMillis = beganMillis;
    }

    /**
     * Takes a call of a session that the caller may use. For any thread.
     *
     * @throws IllegalArgumentException if the call breaks a rule
     */
    public void call(V1.CacheCall call, Answer.Sink sink) {
        long session = call.getSession();
        long waitMillis = Math.max(0, Math.min(call.getWait(), WAIT_MILLIS_MAX));
        Runnable handle = switch (call.getKindCase()) {
            case POLL -> () -> poll(reader(session), call.getPoll(), waitMillis, sink);
            case AWAIT_READERS -> {
                List<CachePaths> caches = cachesOf(call.getAwaitReaders());
                yield () -> await(session, caches, call.getAwaitReaders(), waitMillis, sink);
            }
            case KIND_NOT_SET ->
                throw new IllegalArgumentException("this node does not know the type of the cache's call");
        };
        run(
                () -> {
                    if (view.state().sessions().get(session) == null) {
                        answer(
                                sink,
                                Answer.unknownSession(view.state(), session).result());
                    } else {
                        handle.run();
                    }
                },
                () -> sink.answer(notLeader()));
    }

    private static List<CachePaths> cachesOf(V1.AwaitCacheReaders await) {
        if (await.getCachesCount() > Transaction.OPERATIONS_MAX) {
            throw new IllegalArgumentException("the call names " + await.getCachesCount()
                    + " caches, but may name at most " + Transaction.OPERATIONS_MAX);
        }
        List<CachePaths> caches = new ArrayList<>();
        for (String path : await.getCachesList()) {
            CachePaths cache = CachePaths.of(await.getNamespace(), path);
            cache.resolve(CachePaths.MARKS); // refuses a path that leaves no room
            caches.add(cache);
        }
        return caches;
    }

    /** The history has a new state. For any thread. */
    public void applied() {
        run(() -> {}, () -> {});
    }

    /** Refuses the calls that it holds. Call it as the last task of the term. */
    public void close() {
        for (Reader reader : readers.values()) {
            release(reader, notLeader().result());
            reader.waits.forEach(wait -> answer(wait.sink, notLeader().result()));
        }
        if (timer != null) {
            timer.cancel();
        }
        flush();
    }

    private static Answer notLeader() {
        return Answer.refusedBeforeTheLog(ErrorCode.UNAVAILABLE, "this node is no longer the leader");
    }

    private void run(Runnable task, Runnable ifOver) {
        term.run(
                () -> {
                    State latest = history.state();
                    if (term.isOver()) { // that state may be of the next term, whose leader would not know of its
                        // answers
                        ifOver.run();
                        return;
                    }
                    advanceTo(latest);
                    task.run();
                    startTimer();
                    flush();
                },
                ifOver);
    }

    // ---- entries

    private void advanceTo(State state) {
        boolean wasInterrupted = isTelling;
        isTelling = true;
        List<Event> events = view.advanceTo(state);
        boolean readersChanged = false;
        if (events == null || wasInterrupted) {
            view.forgetLeases();
            readers.values().forEach(reader -> release(reader, gap()));
        } else {
            tell(CacheView.newsIn(events));
            for (Event event : events) {
                readersChanged |= event.kind() == CacheHistory.Kind.READERS;
            }
        }
        isTelling = false;
        if (state.timeMillis() >= pollsDueMillis) { // all together, so that one entry serves them
            pollsDueMillis = NEVER;
            readers.values().forEach(reader -> tell(reader, Map.of()));
            readers.values()
                    .removeIf(
                            reader -> reader.waits.isEmpty() && state.sessions().get(reader.session) == null);
        }
        if (waiting > 0 && (readersChanged || state.timeMillis() >= waitsDueMillis)) {
            waitsDueMillis = NEVER;
            List.copyOf(readers.values()).forEach(this::resumeWaitsFor);
        }
    }

    private void tell(Map<CachePaths, CacheKeys> news) {
        for (CachePaths cache : news.keySet()) {
            view.leasesOf(cache).subscribers().keySet().forEach(session -> tell(reader(session), news));
        }
    }

    private void startTimer() {
        long dueMillis = Math.min(pollsDueMillis, waitsDueMillis);
        if (dueMillis < timerMillis) {
            wakeAt(dueMillis);
        }
    }

    private void wakeAt(long millis) {
        if (timer != null) {
            timer.cancel();
        }
        timerMillis = millis;
        timer = term.schedule(Math.max(1, millis - clockMillis.getAsLong()), this::wake);
    }

    private void wake() {
        timerMillis = NEVER;
        long nowMillis = clockMillis.getAsLong();
        if (Math.min(pollsDueMillis, waitsDueMillis) <= nowMillis) {
            wakeAt(nowMillis + TICK_MILLIS);
            tick.run();
        } else {
            startTimer();
        }
    }

    // ---- readers

    private Reader reader(long session) {
        return readers.computeIfAbsent(session, id -> {
            pollsDueMillis = Math.min(
                    pollsDueMillis, view.state().timeMillis() + WAIT_MILLIS_MAX); // forgets those that have ended
            return new Reader(id, beganMillis);
        });
    }

    private void poll(Reader reader, V1.PollCaches poll, long waitMillis, Answer.Sink sink) {
        if (poll.getAfter() > view.state().revision()) {
            answer(sink, notLeader().result());
            return;
        }
        tell(reader, Map.of()); // this poll replaces an earlier one
        reader.held = sink;
        reader.acknowledged = Math.max(reader.acknowledged, poll.getAfter());
        List<Event> missed = poll.getAfter() == 0 ? List.of() : view.eventsAfter(poll.getAfter());
        Result result =
                missed == null ? gap() : view.changes(reader.session, CacheView.newsIn(missed), poll.getJoinsList());
        long dueMillis = reader.answeredMillis + Math.max(POLL_MILLIS_MIN, waitMillis);
        if (reader.hasPolled
                && dueMillis > view.state().timeMillis()
                && result instanceof Result.CacheChanges changes
                && changes.caches().isEmpty()) {
            pollsDueMillis = Math.min(pollsDueMillis, dueMillis);
        } else {
            release(reader, result);
        }
        reader.hasPolled = true;
        resumeWaitsFor(reader);
    }

    private static Result gap() {
        return new Result.Refused(
                ErrorCode.COMPACTED, "the leader does not know what has changed in the caches since that revision");
    }

    /** Answers the reader's poll, if the hub holds one. */
    private void tell(Reader reader, Map<CachePaths, CacheKeys> news) {
        if (reader.held != null) {
            release(
                    reader,
                    view.state().sessions().get(reader.session) == null
                            ? Answer.unknownSession(view.state(), reader.session)
                                    .result()
                            : view.changes(reader.session, news, List.of()));
        }
    }

    private void release(Reader reader, Result result) {
        Answer.Sink sink = reader.held;
        reader.held = null;
        if (sink != null && sink.isWanted()) {
            reader.answeredMillis = view.state().timeMillis();
            answer(sink, result);
        }
    }

    // ---- writers

    private void await(
            long session, List<CachePaths> caches, V1.AwaitCacheReaders call, long waitMillis, Answer.Sink sink) {
        State state = view.state();
        if (call.getRevision() > state.revision() || Revision.epochOf(call.getRevision()) != state.epoch()) {
            answer(sink, call.getRevision() > state.revision() ? notLeader().result() : gap());
            return;
        }
        long writtenMillis = call.getTime() == 0 ? state.timeMillis() : call.getTime();
        Wait wait = new Wait(call.getRevision(), writtenMillis, clockMillis.getAsLong() + waitMillis, sink);
        for (CachePaths cache : caches) {
            Result denied = view.refuse(session, Right.WRITE, cache);
            if (denied != null) {
                answer(sink, denied);
                return;
            }
            view.leasesOf(cache).subscribers().values().forEach(wait.subscribers::addAll);
        }
        waiting++;
        resume(wait);
    }

    private void resumeWaitsFor(Reader reader) {
        if (!reader.waits.isEmpty()) {
            List<Wait> waits = List.copyOf(reader.waits);
            reader.waits.clear();
            waits.forEach(this::resume);
        }
    }

    private void resume(Wait wait) {
        State state = view.state();
        for (; !wait.subscribers.isEmpty(); wait.subscribers.remove()) {
            Subscriber subscriber = wait.subscribers.element();
            Reader reader = reader(subscriber.lease().session());
            long servesUntilMillis = Math.min(wait.writtenMillis, reader.answeredMillis) + subscriber.timeoutMillis();
            if (reader.acknowledged >= wait.revision
                    || state.timeMillis() >= servesUntilMillis
                    || state.locks().lease(subscriber.lease()) == null) {
                continue;
            }
            if (state.timeMillis() >= wait.endMillis) {
                end(wait, state.sessions().require(reader.session).actor().toString());
            } else {
                reader.waits.add(wait);
                waitsDueMillis = Math.min(waitsDueMillis, Math.min(servesUntilMillis, wait.endMillis));
                tell(reader, Map.of());
            }
            return;
        }
        end(wait, "");
    }

    private void end(Wait wait, String lagging) {
        if (--waiting == 0) {
            waitsDueMillis = NEVER;
        }
        answer(wait.sink, new Result.CacheReaders(wait.writtenMillis, lagging, false));
    }

    // ---- answers

    /** The answers of one task share their frames. */
    private void answer(Answer.Sink sink, Result result) {
        sink.queue(new Answer(result, 0, true));
        unflushed.add(sink);
    }

    private void flush() {
        unflushed.forEach(Answer.Sink::flush);
        unflushed.clear();
    }
}
