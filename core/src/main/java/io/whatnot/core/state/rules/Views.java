package io.whatnot.core.state.rules;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.LockTrace;
import io.whatnot.core.state.lock.Locks;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.session.Session;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds the views for clients that combine several parts of the state. */
public final class Views {
    /** The maximum number of blockers that an answer lists for a request. */
    public static final int BLOCKERS_SHOWN = 8;

    private Views() {}

    /** Up to {@code max} leases and requests that block a request. */
    public static List<Blocker> blockers(State state, WaitingRequest request, int max) {
        return blockers(state, state.locks.trace().obstacles(request, max));
    }

    /** The first leases that block a request, without the requests that wait. */
    public static List<Blocker> holders(State state, WaitingRequest request) {
        return blockers(state, state.locks.contention().holders(request, BLOCKERS_SHOWN));
    }

    private static List<Blocker> blockers(State state, List<LockTrace.Obstacle> obstacles) {
        List<Blocker> blockers = new ArrayList<>(obstacles.size());
        for (LockTrace.Obstacle obstacle : obstacles) {
            blockers.add(blocker(state, obstacle));
        }
        return blockers;
    }

    static Result.Detail.Wait wait(State state, Locks.Wait wait) {
        Target heldTarget = wait.target().isClaim()
                ? wait.held().targets().get(0)
                : wait.held().targets().stream()
                        .filter(target -> target.conflictsWith(wait.target()))
                        .findFirst()
                        .orElseThrow();
        return new Result.Detail.Wait(
                blocker(state, new LockTrace.Obstacle(null, wait.request(), wait.target())),
                blocker(state, new LockTrace.Obstacle(wait.held(), null, heldTarget)));
    }

    public static Blocker blocker(State state, LockTrace.Obstacle obstacle) {
        Lease lease = obstacle.lease();
        if (lease != null) {
            Session session = state.sessions.require(lease.id().session());
            long ends = lease.deadlineMillis() == 0
                    ? session.deadlineMillis()
                    : Math.min(lease.deadlineMillis(), session.deadlineMillis());
            return blocker(state, lease.id(), false, obstacle, lease.owner(), lease.label(), lease.sinceMillis(), ends);
        }
        WaitingRequest request = Objects.requireNonNull(obstacle.request());
        return blocker(
                state,
                request.id(),
                true,
                obstacle,
                request.owner(),
                request.label(),
                request.sinceMillis(),
                request.deadlineMillis());
    }

    /** A waiting request with its queue position and its first blockers. */
    public static Result.Waiting waiting(State state, LockTrace trace, LockTrace.Obstacle obstacle) {
        WaitingRequest request = Objects.requireNonNull(obstacle.request());
        return new Result.Waiting(
                blocker(state, obstacle),
                trace.position(request),
                blockers(state, trace.obstacles(request, BLOCKERS_SHOWN)));
    }

    /** Up to {@code max} leases, or as many as fit into an answer. */
    public static List<Blocker> held(State state, List<LockTrace.Obstacle> leases, int max) {
        List<Blocker> told = new ArrayList<>();
        AnswerRoom room = new AnswerRoom(max);
        for (Iterator<LockTrace.Obstacle> rest = leases.iterator(); rest.hasNext() && room.isLeft(); ) {
            Blocker blocker = blocker(state, rest.next());
            told.add(blocker);
            room.take(AnswerRoom.bytes(blocker));
        }
        return told;
    }

    /** Up to {@code max} waiting requests, or as many as fit into an answer. */
    public static List<Result.Waiting> waiting(
            State state, LockTrace trace, List<LockTrace.Obstacle> requests, int max) {
        List<Result.Waiting> told = new ArrayList<>();
        AnswerRoom room = new AnswerRoom(max);
        for (Iterator<LockTrace.Obstacle> rest = requests.iterator(); rest.hasNext() && room.isLeft(); ) {
            Result.Waiting waiting = waiting(state, trace, rest.next());
            told.add(waiting);
            room.take(AnswerRoom.bytes(waiting));
        }
        return told;
    }

    private static Blocker blocker(
            State state,
            LeaseId id,
            boolean waiting,
            LockTrace.Obstacle obstacle,
            Owner owner,
            String label,
            long sinceMillis,
            long endsMillis) {
        Lease lease = obstacle.lease();
        return new Blocker(
                id,
                waiting,
                obstacle.target(),
                actor(state, id.session()),
                owner.label(),
                label,
                sinceMillis,
                Math.max(0, endsMillis - state.timeMillis), // the deadline may have passed but not fired yet
                lease == null ? Caching.NONE : lease.caching());
    }

    /** The namespace of a lease or waiting request; null if there is none with this id. */
    public static @Nullable String namespaceOf(State state, LeaseId id) {
        Lease lease = state.locks.lease(id);
        WaitingRequest waiting = state.locks.waiting(id);
        return lease != null ? lease.namespace() : waiting != null ? waiting.namespace() : null;
    }

    public static Actor actor(State state, long session) {
        return state.sessions.require(session).actor();
    }
}
