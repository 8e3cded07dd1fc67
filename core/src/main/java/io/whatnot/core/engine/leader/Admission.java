package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.Rates;
import io.whatnot.core.state.State;
import io.whatnot.core.state.session.Session;
import io.whatnot.core.time.Scheduler;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the rate limits on the leader. A request over a limit is refused with RATE_LIMITED and a retry delay that
 * assumes no other traffic. The request is not proposed, so it is certainly not executed. A lease request counts once
 * against its session, the session's user or name, and each requested path, whichever node received it. It takes a token from
 * all these buckets or, if refused, from none. A retry of an already answered request takes no tokens. Priority
 * requests are never refused.
 *
 * <p>The counts belong to one term, so a new leader starts with full buckets.
 */
final class Admission {
    private static final long IN_FLIGHT_AGAIN_MILLIS = 50;

    private final Scheduler scheduler;
    private final Buckets identities = new Buckets();
    private final Buckets sessions = new Buckets();
    private final Buckets paths = new Buckets();
    private Rates rates = Rates.NONE;
    /** Requests in flight by session. Tracked only while a limit is set; idle sessions have no entry. */
    private final Map<Long, Integer> inFlight = new ConcurrentHashMap<>();

    Admission(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Admits or refuses a request.
     *
     * @param state this node's current state
     * @param isPriority whether the request is never refused, because it frees resources or keeps a session alive
     * @param sink receives the answer
     * @param then called if the request is admitted, with the sink to answer to
     */
    void admit(State state, Request request, boolean isPriority, Answer.Sink sink, Consumer<Answer.Sink> then) {
        Rates limits = state.settings().rates();
        Session session = state.sessions().get(request.session());
        if (isPriority || session == null || limits.equals(Rates.NONE)) {
            then.accept(sink);
            return;
        }
        int most = limits.sessionInFlightMax();
        if (most != 0 && inFlight.merge(session.id(), 1, Integer::sum) > most) {
            left(session.id());
            sink.answer(Answer.tryLater(
                    "session " + session.id() + " has " + most
                            + " requests in flight, the most that the setting sessionInFlightMax allows",
                    IN_FLIGHT_AGAIN_MILLIS));
            return;
        }
        Answer.Sink counted = most == 0 ? sink : leaving(session.id(), sink);
        if (!limits.isUnlimited()
                && request.command() instanceof LeaseCommand.Acquire acquire
                && !isAnswered(state, request)) {
            Answer refusal = take(limits, session, acquire);
            if (refusal != null) {
                counted.answer(refusal);
                return;
            }
        }
        then.accept(counted);
    }

    /** Whether the request has been carried out already. */
    static boolean isAnswered(State state, Request request) {
        LeaseId id = new LeaseId(request.session(), request.sequence());
        return state.locks().lease(id) != null
                || state.locks().waiting(id) != null
                || state.sessions().answerTo(request) != null;
    }

    // ---- requests in flight

    private Answer.Sink leaving(long session, Answer.Sink sink) {
        return new Answer.Sink() {
            @Override
            public void answer(Answer answer) {
                left(session);
                sink.answer(answer);
            }

            @Override
            public boolean isWanted() {
                return sink.isWanted();
            }
        };
    }

    private void left(long session) {
        inFlight.computeIfPresent(session, (same, count) -> count == 1 ? null : count - 1);
    }

    /** The number of sessions with tracked requests in flight. */
    int inFlightSessions() {
        return inFlight.size();
    }

    // ---- rates

    private synchronized @Nullable Answer take(Rates limits, Session session, LeaseCommand.Acquire acquire) {
        if (!limits.equals(rates)) {
            rates = limits;
            identities.limit(limits.identityRate(), limits.identityBurst());
            sessions.limit(limits.sessionRate(), limits.sessionBurst());
            paths.limit(limits.pathRate(), limits.pathBurst());
        }
        long nanos = scheduler.nanoTime();
        // A client chooses its name freely, so an authenticated user is the better identity.
        String name = session.actor().user().isEmpty()
                ? session.name()
                : session.actor().user();
        String id = Long.toString(session.id());
        List<String> places = acquire.targets().stream()
                .map(Target::path)
                .map(path -> acquire.namespace() + path)
                .toList();
        long identity = identities.waitNanos(name, nanos);
        long own = sessions.waitNanos(id, nanos);
        long path = places.stream()
                .mapToLong(place -> paths.waitNanos(place, nanos))
                .max()
                .orElse(0);
        long wait = Math.max(identity, Math.max(own, path));
        if (wait > 0) {
            return refusal(wait == identity ? describe(session) : null, wait == own ? id : null, acquire, wait);
        }
        identities.take(name, nanos);
        sessions.take(id, nanos);
        places.forEach(place -> paths.take(place, nanos));
        return null;
    }

    private static String describe(Session session) {
        String user = session.actor().user();
        return user.isEmpty() ? "clients named \"" + session.name() + "\"" : "the clients of user " + user;
    }

    private static Answer refusal(
            @Nullable String identity, @Nullable String session, LeaseCommand.Acquire acquire, long waitNanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(waitNanos + 999_999);
        String whose = identity != null
                ? identity + " ask for leases faster than the setting identityRate allows"
                : session != null
                        ? "session " + session + " asks for leases faster than the setting sessionRate allows"
                        : "leases on " + acquire.targets() + " in namespace " + acquire.namespace()
                                + " are asked for faster than the setting pathRate allows";
        return Answer.tryLater(whose + "; ask again in " + millis + " ms", millis);
    }
}
