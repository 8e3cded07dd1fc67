package io.whatnot.core.engine.cache;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.cache.CacheHistory.Event;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Result;
import io.whatnot.core.protocol.v1.V1;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Holds the poll of each reader until it has news or is due, and knows what each has acknowledged. */
final class Polls {
    static final long WAIT_MILLIS_MAX = 1_000;

    /** A poll that is due costs an entry, so no client may ask for more of them. */
    private static final long WAIT_MILLIS_MIN = 100;

    /** A session that has subscriptions. */
    private static final class Reader {
        final long session;
        long revision;
        long notice;

        /** No leader has given it an answer with a later time. */
        long answeredMillis;

        boolean hasPolled;

        /** When the poll that is held is due. */
        long endMillis;

        /** Its poll, while there is no news. */
        Answer.@Nullable Sink held;

        Reader(long session, long answeredMillis) {
            this.session = session;
            this.answeredMillis = answeredMillis;
        }
    }

    private final CacheView view;
    private final Answers answers;

    /** The answers of earlier leaders have no later time. */
    private final long beganMillis;

    private final Map<Long, Reader> readers = new LinkedHashMap<>();
    private long dueMillis = Long.MAX_VALUE;

    Polls(CacheView view, Answers answers, long beganMillis) {
        this.view = view;
        this.answers = answers;
        this.beganMillis = beganMillis;
    }

    /** The log must reach this time, so that readers get an answer that lets them go on. */
    long dueMillis() {
        return dueMillis;
    }

    void poll(long session, V1.PollCaches poll, long waitMillis, Answer.Sink sink) {
        if (poll.getAfter() > view.state().revision()) {
            answers.add(sink, Answers.of(Answers.NOT_LEADER));
            return;
        }
        Reader reader = readers.computeIfAbsent(session, id -> {
            dueMillis =
                    Math.min(dueMillis, view.state().timeMillis() + WAIT_MILLIS_MAX); // forgets those that have ended
            return new Reader(id, beganMillis);
        });
        tell(reader, Map.of()); // this poll replaces an earlier one
        long notice = view.notices.isOfThisTerm(poll.getAfter()) ? poll.getNotice() : 0;
        reader.held = sink;
        reader.revision = Math.max(reader.revision, poll.getAfter());
        reader.notice = Math.max(reader.notice, notice);
        List<Event> missed = missedBy(session, poll, notice);
        Result result = missed == null
                ? Answers.GAP
                : PollAnswer.of(view, session, PollAnswer.newsIn(missed), poll.getJoinsList());
        reader.endMillis = reader.answeredMillis + Math.max(WAIT_MILLIS_MIN, waitMillis);
        if (reader.hasPolled
                && reader.endMillis > view.state().timeMillis()
                && result instanceof Result.CacheChanges changes
                && changes.caches().isEmpty()) {
            dueMillis = Math.min(dueMillis, reader.endMillis);
        } else {
            release(reader, result);
        }
        reader.hasPolled = true;
    }

    private @Nullable List<Event> missedBy(long session, V1.PollCaches poll, long notice) {
        List<Event> missed = poll.getAfter() == 0 ? new ArrayList<>(0) : view.eventsAfter(poll.getAfter());
        if (missed != null && poll.getAfter() != 0) {
            missed.removeIf(event -> view.notices.covers(notice, event.revision()));
            missed.addAll(view.notices.pendingAfter(notice));
            if (poll.getNotice() != 0 && (notice == 0 || view.notices.wasRetractedAfter(notice))) {
                missed.addAll(PollAnswer.allMarks(view.state(), session));
            }
        }
        return missed;
    }

    /** The view has one more notice now. */
    void announced() {
        tell(PollAnswer.newsIn(view.notices.pendingAfter(view.notices.last() - 1)));
    }

    /** The view has these events now. A reader whose poll is held has had all notices of its caches. */
    void happened(List<Event> events) {
        if (!events.isEmpty()) {
            List<Event> unheard = new ArrayList<>(events);
            unheard.removeIf(event -> view.notices.covers(view.notices.last(), event.revision()));
            tell(PollAnswer.newsIn(unheard));
        }
        if (isDueAt(view.state().timeMillis())) { // all together, so that one entry serves them
            dueMillis = Long.MAX_VALUE;
            readers.values().forEach(reader -> tell(reader, Map.of()));
        }
    }

    /** Also forgets the times of polls that have had news since, and the readers that have ended. */
    boolean isDueAt(long millis) {
        if (millis >= dueMillis) {
            readers.values()
                    .removeIf(reader ->
                            reader.held == null && view.state().sessions().get(reader.session) == null);
            dueMillis = readers.values().stream()
                    .filter(reader -> reader.held != null)
                    .mapToLong(reader -> reader.endMillis)
                    .min()
                    .orElse(Long.MAX_VALUE);
        }
        return millis >= dueMillis;
    }

    void refuseAll(Result refusal) {
        readers.values().forEach(reader -> release(reader, refusal));
    }

    // ---- for writers

    /** Whether the session has applied the write of that revision. */
    boolean has(long session, long revision) {
        Reader reader = readers.get(session);
        return reader != null && (reader.revision >= revision || view.notices.covers(reader.notice, revision));
    }

    /** No leader has given the session an answer with a later time. */
    long answeredMillis(long session) {
        Reader reader = readers.get(session);
        return reader == null ? beganMillis : reader.answeredMillis;
    }

    /** Answers the session's poll, so that its next one acknowledges all there is. */
    void hurry(long session) {
        Reader reader = readers.get(session);
        if (reader != null) {
            tell(reader, Map.of());
        }
    }

    // ---- answers

    private void tell(Map<CachePaths, CacheKeys> news) {
        for (CachePaths cache : news.keySet()) {
            for (long session : view.subscribersOf(cache).keySet()) {
                Reader reader = readers.get(session);
                if (reader != null) {
                    tell(reader, news);
                }
            }
        }
    }

    private void tell(Reader reader, Map<CachePaths, CacheKeys> news) {
        if (reader.held != null) {
            release(
                    reader,
                    view.state().sessions().get(reader.session) == null
                            ? Answer.unknownSession(view.state(), reader.session)
                                    .result()
                            : PollAnswer.of(view, reader.session, news, List.of()));
        }
    }

    private void release(Reader reader, Result result) {
        Answer.Sink sink = reader.held;
        reader.held = null;
        if (sink != null && sink.isWanted()) {
            reader.answeredMillis = view.state().timeMillis();
            answers.add(sink, Answers.of(result));
        }
    }
}
