package io.whatnot.core.state.session;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.session.Session.End;
import io.whatnot.core.state.session.Session.Ephemeral;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** All sessions, and the answers they were given. */
public final class Sessions {
    private final Edit edit;
    private OrderedMap<Long, Session> sessions;
    private OrderedMap<Secret, Long> bySecret;

    /** The ephemeral elements that outlast their session for a few entries, by its id. */
    private OrderedMap<Long, OrderedMap<Ephemeral, Boolean>> orphans = OrderedMap.empty();

    private long bytes;
    private boolean textsAreState = true;
    /** Caches the session that was changed last, because a command changes its session several times. */
    private @Nullable Session last;

    /** Creates an instance without sessions. */
    public Sessions(Edit edit) {
        this.edit = edit;
        this.sessions = OrderedMap.empty();
        this.bySecret = OrderedMap.empty();
    }

    /** The same sessions, to be changed under another edit. */
    public Sessions(Sessions from, Edit edit) {
        this.edit = edit;
        this.sessions = from.sessions;
        this.bySecret = from.bySecret;
        this.orphans = from.orphans;
        this.bytes = from.bytes;
        this.textsAreState = from.textsAreState;
    }

    /** The session of that id, or null. */
    public @Nullable Session get(long id) {
        return last != null && last.id() == id ? last : sessions.get(id);
    }

    /** The session that was opened with that secret, or null. */
    public @Nullable Session get(Secret secret) {
        Long id = bySecret.get(secret);
        return id == null ? null : sessions.get(id);
    }

    /** All sessions, by id. */
    public Iterable<OrderedMap.Entry<Long, Session>> all() {
        return sessions;
    }

    /** The sessions with a higher id, in order of id. */
    public Iterator<OrderedMap.Entry<Long, Session>> after(long id) {
        return sessions.iterator(id, false);
    }

    /** The number of sessions. */
    public int count() {
        return sessions.size();
    }

    /** The estimated memory use in bytes, without leases and waiting requests. */
    public long bytes() {
        return bytes;
    }

    /** Adds a session. */
    public Session open(Actor actor, Secret secret, long ttlMillis, long deadlineMillis) {
        long id = actor.session();
        Session session = new Session(edit, actor, secret, ttlMillis, deadlineMillis);
        Long key = id; // one object for both
        bySecret = bySecret.put(edit, secret, key);
        sessions = sessions.put(edit, key, session);
        bytes += session.bytes();
        return session;
    }

    /** Moves the deadline of a session. */
    public void prolong(long id, long deadlineMillis) {
        editable(id).deadlineMillis = deadlineMillis;
    }

    /** Records the role that allowed the session's latest command. The session acts in this role from now on. */
    public void actAs(long id, String role) {
        editable(id).actAs(role);
    }

    /** Removes a session. The ephemeral elements that it still has become orphans. */
    public void remove(Session session) {
        if (!session.ephemerals.isEmpty()) {
            orphans = orphans.put(edit, session.id(), session.ephemerals);
        }
        bytes -= require(session.id()).bytes();
        last = null;
        sessions = sessions.remove(edit, session.id());
        bySecret = bySecret.remove(edit, session.secret());
    }

    /** A session that may be changed in place. */
    private Session editable(long id) {
        edit.requireOpen();
        if (last != null && last.id() == id) {
            return last;
        }
        Session session = require(id);
        Session own = session.own(edit);
        if (own != session) {
            sessions = sessions.put(edit, id, own);
        }
        last = own;
        return own;
    }

    // ---- exactly once

    /** Discards the answers and endings that the request acknowledges. */
    public void acknowledge(Request request) {
        Session session = require(request.session());
        if (request.mark() > session.mark) {
            moveMark(editable(session.id()), request.mark());
        }
        for (long sequence : request.ended()) {
            if (require(session.id()).ends.containsKey(sequence)) {
                bury(session.id(), sequence);
            }
        }
    }

    private void moveMark(Session session, long mark) {
        for (OrderedMap.Entry<Long, Result> first = session.answers.first();
                first != null && first.key() < mark;
                first = session.answers.first()) {
            session.answers = session.answers.remove(edit, first.key());
            countAnswer(session, -size(first.value()));
        }
        // A tombstone's sequence was at or above the old mark when it was made, and no later mark can have passed it.
        OrderedMap.Entry<Long, End> end = session.ends.isEmpty() ? null : session.ends.higher(session.mark - 1);
        while (end != null && end.key() < mark) {
            if (end.value().tombstone()) {
                removeEnd(session, end.key());
            }
            end = session.ends.higher(end.key());
        }
        session.mark = mark;
    }

    private void putAnswer(Session session, long sequence, Result answer) {
        session.answers = session.answers.put(edit, sequence, toKeep(answer));
        session.latest = Math.max(session.latest, sequence);
        countAnswer(session, size(answer));
    }

    private void countAnswer(Session session, long more) {
        session.answerBytes += more;
        bytes += more;
    }

    private void putEnd(Session session, long sequence, End end) {
        removeEnd(session, sequence);
        session.ends = session.ends.put(edit, sequence, new End(toKeep(end.result()), end.tombstone()));
        session.latest = Math.max(session.latest, sequence);
        countEnd(session, size(end.result()));
    }

    private void removeEnd(Session session, long sequence) {
        End end = session.ends.get(sequence);
        if (end != null) {
            session.ends = session.ends.remove(edit, sequence);
            countEnd(session, -size(end.result()));
        }
    }

    private void countEnd(Session session, long more) {
        session.endBytes += more;
        bytes += more;
    }

    /** Whether the request is certainly new, so that no earlier answer needs to be looked up. Nearly always true. */
    public boolean isNew(Request request) {
        Session session = require(request.session());
        return request.sequence() > session.latest && request.sequence() >= session.mark;
    }

    /** Whether a request other than an acquire has its final answer. */
    public boolean isAnswered(long id, long sequence) {
        Session session = require(id);
        return sequence < session.mark || session.answers.containsKey(sequence);
    }

    /** The stored answer or ending of a request, a refusal if the request is stale, or null. */
    public @Nullable Result answerTo(Request request) {
        Session session = require(request.session());
        End end = session.ends().get(request.sequence());
        if (end != null) {
            return end.result();
        }
        Result answer = session.answers().get(request.sequence());
        if (answer != null) {
            return answer;
        }
        if (request.sequence() < session.mark()) {
            return new Result.Refused(
                    ErrorCode.STALE_REQUEST,
                    "request " + request.sequence()
                            + " is too old: the client has acknowledged all answers before request " + session.mark()
                            + ", so the request is not executed again");
        }
        return null;
    }

    /** Refuses a request when no more answers can be kept for its session. */
    public Result.@Nullable Refused refuseIfFull(Request request, int answersMax, long answerBytesMax) {
        Session session = require(request.session());
        if (session.answers().size() >= answersMax || session.answerBytes() >= answerBytesMax) {
            return new Result.Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "session " + session.id() + " has " + session.answers().size() + " answers of "
                            + session.answerBytes()
                            + " bytes that its client has not acknowledged; acknowledge them before sending more requests");
        }
        return null;
    }

    /** Stores an answer until the client acknowledges it. */
    public void keep(Request request, Result answer) {
        putAnswer(editable(request.session()), request.sequence(), answer);
    }

    /** Stores the ending of a wait or lease until the client acknowledges it. */
    public void noteEnd(long session, long sequence, Result result) {
        putEnd(editable(session), sequence, new End(result, false));
    }

    /** Discards a stored ending that is no longer true. */
    public void forgetEnd(long session, long sequence) {
        removeEnd(editable(session), sequence);
    }

    /** The stored ending of a wait or lease, or null. */
    public @Nullable Result endOf(long session, long sequence) {
        End end = require(session).ends().get(sequence);
        return end == null || end.tombstone() ? null : end.result();
    }

    /**
     * Discards the stored ending of a lease request that the client is done with. A duplicate of the request may still
     * be in flight, so a tombstone refuses it until the client has acknowledged its sequence. A request with a stored
     * final answer needs no tombstone.
     */
    public void bury(long session, long sequence) {
        Session noted = editable(session);
        if (sequence >= noted.mark() && !noted.answers().containsKey(sequence)) {
            Result refusal = new Result.Refused(
                    ErrorCode.STALE_REQUEST,
                    "request " + sequence
                            + " was cancelled, or its lease has ended, and the client has acknowledged that");
            putEnd(noted, sequence, new End(refusal, true));
        } else {
            removeEnd(noted, sequence);
        }
    }

    /** Restores the mark, answers and endings of a session that has none, as from an image. */
    public void restore(long id, long mark, NavigableMap<Long, Result> answers, NavigableMap<Long, End> ends) {
        Session session = editable(id);
        session.mark = mark;
        for (Map.Entry<Long, Result> answer : answers.entrySet()) {
            putAnswer(session, answer.getKey(), answer.getValue());
        }
        for (Map.Entry<Long, End> end : ends.entrySet()) {
            putEnd(session, end.getKey(), end.getValue());
        }
    }

    // ---- the texts of refusals

    /** Whether images and sizes include the texts of stored refusals. If not, see {@link RefusalTexts}. */
    public boolean textsAreState() {
        return textsAreState;
    }

    /** Takes the texts of refusals out of the state. Counts all stored answers and endings again, as an image would. */
    public void leaveOutTexts() {
        if (!textsAreState) {
            return;
        }
        textsAreState = false;
        List<Long> ids = new ArrayList<>();
        sessions.forEach(session -> ids.add(session.key()));
        for (long id : ids) {
            Session session = editable(id);
            NavigableMap<Long, Result> answers = new TreeMap<>();
            session.answers.forEach(answer -> answers.put(answer.key(), answer.value()));
            NavigableMap<Long, End> ends = new TreeMap<>();
            session.ends.forEach(end -> ends.put(end.key(), end.value()));
            session.answers = OrderedMap.empty();
            countAnswer(session, -session.answerBytes);
            session.ends = OrderedMap.empty();
            countEnd(session, -session.endBytes);
            restore(id, session.mark, answers, ends);
        }
    }

    private Result toKeep(Result result) {
        return textsAreState ? result : RefusalTexts.shortened(result);
    }

    private long size(Result result) {
        return ResultSize.of(result, textsAreState);
    }

    // ---- owned resources

    /** Counts the targets of a lease or a waiting request that a session owns from now on. */
    public void own(LeaseId id, int targets) {
        Session session = editable(id.session());
        session.owned += targets;
        session.latest = Math.max(session.latest, id.sequence());
    }

    /** Subtracts the targets of a lease or waiting request from its session's count. */
    public void disown(LeaseId id, int targets) {
        editable(id.session()).owned -= targets;
    }

    /** Adds an ephemeral element to a session. */
    public void addEphemeral(long session, String namespace, AbsolutePath path) {
        Ephemeral ephemeral = new Ephemeral(namespace, path);
        if (get(session) == null) { // an image has it
            changeOrphans(session, all -> all.put(edit, ephemeral, true));
            return;
        }
        Session owner = editable(session);
        owner.owned += owner.ephemerals.containsKey(ephemeral) ? 0 : 1;
        owner.ephemerals = owner.ephemerals.put(edit, ephemeral, true);
    }

    /** Removes an ephemeral element from a session. */
    public void removeEphemeral(long session, String namespace, AbsolutePath path) {
        Ephemeral ephemeral = new Ephemeral(namespace, path);
        if (orphans.containsKey(session)) {
            changeOrphans(session, all -> all.remove(edit, ephemeral));
            return;
        }
        Session owner = editable(session);
        owner.ephemerals = owner.ephemerals.remove(edit, ephemeral);
        owner.owned--;
    }

    private void changeOrphans(long session, UnaryOperator<OrderedMap<Ephemeral, Boolean>> change) {
        orphans = orphans.update(edit, session, all -> {
            OrderedMap<Ephemeral, Boolean> left = change.apply(all == null ? OrderedMap.empty() : all);
            return left.isEmpty() ? null : left;
        });
    }

    /** Gives up the orphans of the first session, whose deletion has failed because of a bug. */
    public void forgetFirstOrphans() {
        orphans = orphans.remove(edit, Objects.requireNonNull(orphans.first()).key());
    }

    /** The next ephemeral element to delete whose session has ended, or null. */
    public @Nullable Ephemeral firstOrphan() {
        OrderedMap.Entry<Long, OrderedMap<Ephemeral, Boolean>> first = orphans.first();
        return first == null
                ? null
                : Objects.requireNonNull(first.value().first()).key();
    }

    /** The session with the given id, which must exist. */
    public Session require(long id) {
        Session session = get(id);
        if (session == null) {
            throw new IllegalStateException("no session " + id);
        }
        return session;
    }
}
