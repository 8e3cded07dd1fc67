package io.whatnot.core.state.queries;

import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.LockTrace;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.map.Filtered;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.rules.AnswerRoom;
import io.whatnot.core.state.rules.SessionRules;
import io.whatnot.core.state.rules.Viewer;
import io.whatnot.core.state.rules.Views;
import io.whatnot.core.state.session.Session;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Answers paged queries about sessions, their leases and their waiting requests. */
final class SessionQueries {
    private SessionQueries() {}

    /** A page of the sessions that the viewer may see. A session's resources are counted without iterating over them. */
    static Result sessions(State state, Query.Sessions query, Viewer viewer) {
        List<Result.SessionView> page = new ArrayList<>();
        AnswerRoom room = new AnswerRoom(query.limit());
        Iterator<OrderedMap.Entry<Long, Session>> rest =
                new Filtered<>(state.sessions.after(query.after()), each -> viewer.sees(each.value()));
        while (rest.hasNext() && room.isLeft()) {
            Session session = rest.next().value();
            Result.SessionView view = new Result.SessionView(
                    session.actor(),
                    session.ttlMillis(),
                    remainingMillis(state, session),
                    state.locks.leaseCount(session.id()),
                    state.locks.waitingCount(session.id()),
                    session.ephemerals().size());
            page.add(view);
            room.take(AnswerRoom.bytes(view));
        }
        return new Result.Sessions(new Revision(state.revision), page, rest.hasNext());
    }

    static Result trace(State state, Query.SessionTrace query) {
        Session session = state.sessions.get(query.session());
        if (session == null) {
            return SessionRules.noSuchSession(query.session());
        }
        TreeMap<Long, Supplier<Result.Traced>> rest = new TreeMap<>();
        for (Lease lease : state.locks.leasesOf(session.id())) {
            rest.put(lease.id().sequence(), () -> traced(state, lease));
        }
        for (WaitingRequest waiting : state.locks.waitingOf(session.id())) {
            rest.put(waiting.id().sequence(), () -> traced(state, waiting));
        }
        rest.headMap(query.after(), true).clear();
        List<Result.Traced> page = new ArrayList<>();
        AnswerRoom room = new AnswerRoom(query.limit());
        while (!rest.isEmpty() && room.isLeft()) {
            Result.Traced traced = rest.pollFirstEntry().getValue().get();
            page.add(traced);
            room.take(AnswerRoom.bytes(traced));
        }
        return new Result.SessionTrace(
                new Revision(state.revision),
                state.timeMillis,
                session.actor(),
                session.ttlMillis(),
                remainingMillis(state, session),
                page,
                !rest.isEmpty());
    }

    private static long remainingMillis(State state, Session session) {
        return Math.max(0, session.deadlineMillis() - state.timeMillis);
    }

    private static Result.Traced traced(State state, Lease lease) {
        LockTrace.Obstacle held =
                new LockTrace.Obstacle(lease, null, lease.targets().get(0));
        return new Result.Traced(lease.namespace(), lease.targets(), Views.blocker(state, held), 0, List.of());
    }

    private static Result.Traced traced(State state, WaitingRequest request) {
        Result.Waiting waiting = Views.waiting(
                state,
                state.locks.trace(),
                new LockTrace.Obstacle(null, request, request.targets().get(0)));
        return new Result.Traced(
                request.namespace(), request.targets(), waiting.request(), waiting.position(), waiting.blockers());
    }
}
