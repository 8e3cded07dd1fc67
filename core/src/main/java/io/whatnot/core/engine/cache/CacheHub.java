package io.whatnot.core.engine.cache;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.cache.CacheHistory.Event;
import io.whatnot.core.engine.cache.Notices.Notice;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.time.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The caches' part in one term of a leader. It runs the {@link Polls} and the {@link WriteWaits} on the term's loop, and keeps their time. */
public final class CacheHub {
    /** How long the answer to a write waits for its readers. It takes the room of other commands, so a longer wait is a call of its own. */
    private static final long ANSWER_MILLIS_MAX = 100;

    /** The pause before another tick, while the first has not been applied. */
    private static final long TICK_MILLIS = 100;

    /** What the hub needs of its leader. Tasks and timers run one at a time, and not after the term. */
    public interface Term extends Scheduler {
        void run(Runnable task, Runnable ifOver);

        boolean isOver();
    }

    private final CacheHistory history;
    private final CacheView view;
    private final Answers answers = new Answers();
    private final Polls polls;
    private final WriteWaits waits;
    private final Term term;
    private final LongSupplier clockMillis;
    private final Runnable tick;

    /** Stays set after an error, such as a full heap, by which a held poll may have missed its news. */
    private boolean isTelling;

    private long timerMillis = Long.MAX_VALUE;
    private Scheduler.@Nullable Timer timer;

    /**
     * @param beganMillis the time of a state that has all entries of earlier terms
     * @param clockMillis the leader's cluster time
     * @param tick appends an entry, so that the log reaches that time
     */
    public CacheHub(CacheHistory history, Term term, long beganMillis, LongSupplier clockMillis, Runnable tick) {
        this.history = history;
        this.view = new CacheView(history);
        this.polls = new Polls(view, answers, beganMillis);
        this.waits = new WriteWaits(view, polls);
        this.term = term;
        this.clockMillis = clockMillis;
        this.tick = tick;
    }

    // ---- commands

    /**
     * Proposes any request. If it writes caches, their readers hear of it at once, and its answer waits a little for them. For any thread.
     *
     * @param proposal gets the sink for the log's answer
     */
    public void propose(Request request, Answer.Sink sink, Consumer<Answer.Sink> proposal) {
        List<ElementCommand> changes = CacheWrite.changesIn(request.command());
        if (changes.isEmpty()) {
            proposal.accept(sink);
            return;
        }
        Notice notice = new Notice(changes.stream().map(CacheWrite::of).toList());
        proposal.accept(answer -> {
            notice.revision = Result.revisionOf(answer.result()).value();
            run(() -> answerAfterReaders(notice, answer, sink), () -> sink.answer(answer));
        });
        run(() -> announce(request.session(), notice), () -> {});
    }

    private void announce(long session, Notice notice) {
        isTelling = true;
        if (view.announce(session, notice)) {
            polls.announced();
        }
        isTelling = false;
    }

    /** The answer's time may be later than the entry's, but never earlier. */
    private void answerAfterReaders(Notice notice, Answer answer, Answer.Sink sink) {
        if (notice.revision == 0) {
            answers.add(sink, answer);
            return;
        }
        waits.add(new WriteWaits.Write(
                notice.writes.stream().map(CacheWrite::cache).toList(),
                notice.revision,
                answer.timeMillis(),
                clockMillis.getAsLong() + ANSWER_MILLIS_MAX,
                outcome -> answers.add(
                        sink,
                        outcome instanceof Result.CacheReaders readers
                                        && readers.lagging().isEmpty()
                                ? answer.afterReaders()
                                : answer)));
    }

    // ---- calls

    /**
     * Takes a call of a session that the caller may use. For any thread.
     *
     * @throws IllegalArgumentException if the call breaks a rule
     */
    public void call(V1.CacheCall call, Answer.Sink sink) {
        long session = call.getSession();
        long waitMillis = Math.clamp(call.getWait(), 0, Polls.WAIT_MILLIS_MAX);
        Consumer<Result> outcome = result -> answers.add(sink, Answers.of(result));
        Runnable handle = switch (call.getKindCase()) {
            case POLL ->
                () -> {
                    polls.poll(session, call.getPoll(), waitMillis, sink);
                    waits.resumeFor(session);
                };
            case AWAIT_READERS -> {
                List<CachePaths> caches = cachesOf(call.getAwaitReaders());
                yield () -> await(session, caches, call.getAwaitReaders(), waitMillis, outcome);
            }
            case KIND_NOT_SET ->
                throw new IllegalArgumentException("this node does not know the type of the cache's call");
        };
        run(
                () -> {
                    if (view.state().sessions().get(session) == null) {
                        outcome.accept(
                                Answer.unknownSession(view.state(), session).result());
                    } else {
                        handle.run();
                    }
                },
                () -> sink.answer(Answers.of(Answers.NOT_LEADER)));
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

    private void await(
            long session,
            List<CachePaths> caches,
            V1.AwaitCacheReaders call,
            long waitMillis,
            Consumer<Result> outcome) {
        if (call.getRevision() > view.state().revision()) {
            outcome.accept(Answers.NOT_LEADER);
            return;
        }
        for (CachePaths cache : caches) {
            Result denied = view.refuse(session, Right.WRITE, cache);
            if (denied != null) {
                outcome.accept(denied);
                return;
            }
        }
        long writtenMillis = call.getTime() == 0 ? view.state().timeMillis() : call.getTime();
        waits.add(new WriteWaits.Write(
                caches, call.getRevision(), writtenMillis, clockMillis.getAsLong() + waitMillis, outcome));
    }

    // ---- the term

    /** The history has a new state. For any thread. */
    public void applied() {
        run(() -> {}, () -> {});
    }

    /** Ends the calls that it holds. Call it as the last task of the term. */
    public void close() {
        polls.refuseAll(Answers.NOT_LEADER);
        waits.refuseAll(Answers.NOT_LEADER);
        if (timer != null) {
            timer.cancel();
        }
        answers.flush();
    }

    private void run(Runnable task, Runnable ifOver) {
        term.run(
                () -> {
                    State latest = history.state();
                    // That state may be of the next term, whose leader would not know of this one's answers.
                    if (term.isOver()) {
                        ifOver.run();
                        return;
                    }
                    advanceTo(latest);
                    task.run();
                    startTimer();
                    answers.flush();
                },
                ifOver);
    }

    private void advanceTo(State state) {
        boolean wasInterrupted = isTelling;
        isTelling = true;
        List<Event> events = view.advanceTo(state);
        if (events == null || wasInterrupted) {
            view.forget();
            polls.refuseAll(Answers.GAP);
        }
        polls.happened(events == null ? List.of() : events);
        isTelling = false;
        waits.advanced(events == null || events.stream().anyMatch(event -> event.kind() == CacheHistory.Kind.READERS));
    }

    private long dueMillis() {
        return Math.min(polls.dueMillis(), waits.dueMillis());
    }

    private void startTimer() {
        if (dueMillis() < timerMillis) {
            wakeAt(dueMillis());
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
        timerMillis = Long.MAX_VALUE;
        long nowMillis = clockMillis.getAsLong();
        if (polls.isDueAt(nowMillis) || waits.dueMillis() <= nowMillis) {
            wakeAt(nowMillis + TICK_MILLIS);
            tick.run();
        } else {
            startTimer();
        }
    }
}
