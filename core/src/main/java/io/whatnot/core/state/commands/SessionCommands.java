package io.whatnot.core.state.commands;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.rules.AccessRules;
import io.whatnot.core.state.rules.SessionRules;
import io.whatnot.core.state.session.Session;

/** Opens sessions, keeps them alive and closes them. */
final class SessionCommands {
    private SessionCommands() {}

    static Result execute(Step step, Request request, SessionCommand command) {
        return switch (command) {
            case SessionCommand.Open open -> open(step, open);
            case SessionCommand.Heartbeat _ -> heartbeat(step.state, request.session());
            case SessionCommand.Close _ -> {
                Endings.endSession(step, step.state.sessions.require(request.session()), Cause.SESSION_ENDED);
                yield new Result.Done(new Revision(step.revision()));
            }
            case SessionCommand.Reclaim _ -> throw new AssertionError(command);
        };
    }

    private static Result open(Step step, SessionCommand.Open open) {
        State state = step.state;
        Refused unknown = AccessRules.refuseSession(state, open.user());
        if (unknown != null) {
            return unknown;
        }
        Session known = state.sessions.get(open.secret());
        if (known != null) {
            return known.actor().user().equals(open.user())
                    ? new Result.Opened(known.id(), known.deadlineMillis())
                    : SessionRules.anothersSession(known.id());
        }
        Refused full = SessionRules.refuseOneMore(state, open.user());
        if (full != null) {
            return full;
        }
        Session session = state.sessions.open(
                new Actor(open.name(), step.revision(), open.user(), ""),
                open.secret(),
                open.ttlMillis(),
                step.now() + open.ttlMillis());
        state.addDeadline(SessionRules.deadlineOf(session));
        state.noteTtl(open.ttlMillis());
        return new Result.Opened(session.id(), session.deadlineMillis());
    }

    private static Result heartbeat(State state, long id) {
        return new Result.Alive(
                SessionRules.keepAlive(state, state.sessions.require(id)), new Revision(state.revision));
    }
}
