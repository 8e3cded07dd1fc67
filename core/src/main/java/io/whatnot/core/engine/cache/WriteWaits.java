package io.whatnot.core.engine.cache;

import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.state.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Lets writers wait for their readers.
 *
 * <p>An answer has all changes up to the time of a committed entry, and a reader serves only until its time-out after that time. So a
 * write at time W is safe when each subscriber has acknowledged it, or when the log has reached W plus that subscriber's time-out. That
 * holds whoever has answered, so even a deposed leader does no harm. If a reader's last answer was before W, its wait is shorter.
 */
final class WriteWaits {
    /**
     * A writer's call.
     *
     * @param writtenMillis a cluster time at or after that of the revision
     * @param endMillis when it gets the name of a reader that lags
     * @param outcome gets {@link Result.CacheReaders}, or a refusal
     */
    record Write(
            List<CachePaths> caches, long revision, long writtenMillis, long endMillis, Consumer<Result> outcome) {}

    /** It waits for one subscriber after the other. */
    private record Wait(Write write, Deque<Subscriber> subscribers) {}

    private final CacheView view;
    private final Polls polls;

    /** Those whose commands are answered, but whose entries the view gets only in a moment. */
    private final List<Write> ahead = new ArrayList<>();

    /** By the session that each waits for now. */
    private final Map<Long, List<Wait>> waits = new LinkedHashMap<>();

    private long dueMillis = Long.MAX_VALUE;

    WriteWaits(CacheView view, Polls polls) {
        this.view = view;
        this.polls = polls;
    }

    /** The log must reach this time, so that a wait ends. */
    long dueMillis() {
        return waits.isEmpty() ? Long.MAX_VALUE : dueMillis;
    }

    void add(Write write) {
        if (write.revision > view.state().revision()) {
            ahead.add(write);
        } else if (Revision.epochOf(write.revision) != view.state().epoch()) {
            write.outcome.accept(Answers.GAP);
        } else {
            Wait wait = new Wait(write, new ArrayDeque<>());
            write.caches.forEach(cache -> view.subscribersOf(cache).values().forEach(wait.subscribers::addAll));
            dueMillis = dueMillis();
            resume(wait);
        }
    }

    /** The view has a new state. */
    void advanced(boolean readersHaveChanged) {
        if (!ahead.isEmpty()) {
            List<Write> earlier = List.copyOf(ahead);
            ahead.clear();
            earlier.forEach(this::add);
        }
        if (readersHaveChanged || view.state().timeMillis() >= dueMillis()) {
            dueMillis = Long.MAX_VALUE;
            List.copyOf(waits.keySet()).forEach(this::resumeFor);
        }
    }

    void resumeFor(long session) {
        List<Wait> resumed = waits.remove(session);
        if (resumed != null) {
            resumed.forEach(this::resume);
        }
    }

    private void resume(Wait wait) {
        State state = view.state();
        Write write = wait.write;
        for (; !wait.subscribers.isEmpty(); wait.subscribers.remove()) {
            Subscriber subscriber = wait.subscribers.element();
            long session = subscriber.lease().session();
            long servesUntilMillis =
                    Math.min(write.writtenMillis, polls.answeredMillis(session)) + subscriber.timeoutMillis();
            if (polls.has(session, write.revision)
                    || state.timeMillis() >= servesUntilMillis
                    || state.locks().lease(subscriber.lease()) == null) {
                continue;
            }
            if (state.timeMillis() >= write.endMillis) {
                end(write, state.sessions().require(session).actor().toString());
            } else {
                waits.computeIfAbsent(session, first -> new ArrayList<>()).add(wait);
                dueMillis = Math.min(dueMillis, Math.min(servesUntilMillis, write.endMillis));
                polls.hurry(session);
            }
            return;
        }
        end(write, "");
    }

    private static void end(Write write, String lagging) {
        write.outcome.accept(new Result.CacheReaders(write.writtenMillis, lagging));
    }

    void refuseAll(Result refusal) {
        ahead.forEach(write -> write.outcome.accept(refusal));
        waits.values().forEach(some -> some.forEach(wait -> wait.write.outcome.accept(refusal)));
    }
}
