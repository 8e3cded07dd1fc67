package io.whatnot.core.engine;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.PathException;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.UnsupportedException;
import io.whatnot.core.state.State;

/**
 * What a call is answered with.
 *
 * @param result the result
 * @param timeMillis cluster time that is surely not before the receipt of the call; 0 if the answer proves none
 * @param notProposed whether the call was refused before it reached the log
 */
public record Answer(Result result, long timeMillis, boolean notProposed) {
    /** Who waits for an answer; told once, by any thread, and must not block. */
    public interface Sink {
        void answer(Answer answer);

        /** The trace that the request belongs to, for those it is passed on to; empty if it is not traced. */
        default String trace() {
            return "";
        }

        /** Whether anybody is still there to be told; else the answer need not be made. */
        default boolean isWanted() {
            return true;
        }
    }

    public static Answer refusedBeforeTheLog(ErrorCode code, String message) {
        return new Answer(new Refused(code, message), 0, true);
    }

    public static Answer tryLater(String message, long millis) {
        return new Answer(new Refused(ErrorCode.RATE_LIMITED, message, new Detail.RetryAfter(millis)), 0, true);
    }

    /** Nothing is served yet, for nobody knows who may do what. */
    public static Answer accessAwaited() {
        return refusedBeforeTheLog(
                ErrorCode.UNAVAILABLE, "access control is configured, but has not started yet; try again");
    }

    /** Nobody knows whether it has reached the log. */
    public static Answer unknown(String message) {
        return new Answer(new Refused(ErrorCode.UNAVAILABLE, message), 0, false);
    }

    /** The refusal of what breaks a rule of the model. */
    public static Refused refusal(IllegalArgumentException broken) {
        ErrorCode code = broken instanceof PathException
                ? ErrorCode.INVALID_PATH
                : broken instanceof UnsupportedException ? ErrorCode.UNSUPPORTED : ErrorCode.INVALID_ARGUMENT;
        return new Refused(code, String.valueOf(broken.getMessage()));
    }

    /** About a session that is not in this node's state, for it has ended or is not there yet. */
    public static Answer unknownSession(State state, long session) {
        if (session > state.revision()) {
            return notKnownYet(session);
        }
        return state.mayBeReclaimed(session)
                ? new Answer(state.recoveringRefusal(), 0, true)
                : refusedBeforeTheLog(
                        ErrorCode.SESSION_EXPIRED,
                        "there is no session " + session + ": it was closed, it ran out, or never was");
    }

    /** About a session that this node has not come to yet. */
    public static Answer notKnownYet(long session) {
        return refusedBeforeTheLog(ErrorCode.UNAVAILABLE, "this node does not know session " + session + " yet");
    }
}
