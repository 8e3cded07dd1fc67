package io.whatnot.core.state.rules;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.Deadline;
import io.whatnot.core.state.State;
import io.whatnot.core.state.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** How many sessions there may be, and how long each lives. */
public final class SessionRules {
    /** Sessions above the limit that only administrators get, so that they can end those of other users. */
    private static final int ADMINISTRATOR_RESERVE = 16;

    private SessionRules() {}

    public static @Nullable Refused refuseOneMore(State state, String user) {
        boolean hasReserve = state.level() >= FeatureLevel.STRICTER_ACCESS
                && state.access.isOn()
                && state.access.rights(user).isAdministrator();
        int reserve = hasReserve ? ADMINISTRATOR_RESERVE : 0;
        Refused full = state.level() >= FeatureLevel.SESSIONS_WHEN_FULL ? null : state.refuseGrowth();
        if (full == null && state.sessions.count() >= state.settings.sessionsMax() + reserve) {
            return new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "there are " + state.sessions.count() + " sessions, which is the limit; close some, or raise the"
                            + " setting sessionsMax");
        }
        return full;
    }

    /** Lets a recovery end with the next millisecond, and with it the sessions that have not reported their leases. */
    public static void endRecoveryEarly(State state) {
        RecoveryRules.shorten(state);
        keepAlive(state, session -> !RecoveryRules.hasSpoken(state, session.id()));
    }

    /** Sets a session's deadline to now plus its ttl, and returns the deadline. */
    public static long keepAlive(State state, Session session) {
        long deadline = RecoveryRules.deadlineMillis(state, session);
        if (deadline != session.deadlineMillis()) {
            state.removeDeadline(deadlineOf(session));
            state.sessions.prolong(session.id(), deadline);
            state.addDeadline(Deadline.ofSession(deadline, session.id()));
        }
        return deadline;
    }

    /** Keeps all sessions alive that meet a condition. */
    public static void keepAlive(State state, Predicate<Session> which) {
        List<Session> sessions = new ArrayList<>();
        state.sessions.all().forEach(session -> sessions.add(session.value()));
        sessions.stream().filter(which).forEach(session -> keepAlive(state, session));
    }

    public static Deadline deadlineOf(Session session) {
        return Deadline.ofSession(session.deadlineMillis(), session.id());
    }

    public static Refused noSession(long session) {
        return new Refused(
                ErrorCode.SESSION_EXPIRED,
                "there is no session " + session + ": it was closed, has expired, or never existed");
    }

    public static Refused anothersSession(long session) {
        return new Refused(ErrorCode.UNAUTHENTICATED, "session " + session + " belongs to another user");
    }

    public static Refused noSuchSession(long session) {
        return new Refused(
                ErrorCode.INVALID_ARGUMENT, "there is no session " + session + ": it has ended, or never existed");
    }
}
