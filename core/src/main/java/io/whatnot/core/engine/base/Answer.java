package io.whatnot.core.engine.base;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.PathException;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.UnsupportedException;
import io.whatnot.core.state.State;

/**
 * The answer to a call.
 *
 * @param result the result
 * @param timeMillis a cluster time no earlier than the receipt of the call; 0 if the answer cannot guarantee one
 * @param notProposed whether the call was refused before it reached the log
 * @param certainUntilMillis if not 0, the client may count on its session only until this cluster time
 * @param readersHaveIt whether the call was a write of coherent caches, and no reader serves its keys any more
 */
public record Answer(
        Result result, long timeMillis, boolean notProposed, long certainUntilMillis, boolean readersHaveIt) {
    public Answer(Result result, long timeMillis, boolean notProposed) {
        this(result, timeMillis, notProposed, 0, false);
    }

    public Answer certainUntil(long millis) {
        return new Answer(result, timeMillis, notProposed, millis, readersHaveIt);
    }

    public Answer at(long millis) {
        return new Answer(result, millis, notProposed, certainUntilMillis, readersHaveIt);
    }

    public Answer afterReaders() {
        return new Answer(result, timeMillis, notProposed, certainUntilMillis, true);
    }

    /** Receives an answer. Called once, on any thread; must not block. */
    public interface Sink {
        void answer(Answer answer);

        /**
         * Use this instead of {@link #answer} for one of many answers. The answer may then wait until {@link #flush}, and share a frame
         * with others.
         */
        default void queue(Answer answer) {
            answer(answer);
        }

        /** Sends the answer that {@link #queue} has held back. */
        default void flush() {}

        /** The trace context to pass on when the request is forwarded; empty if the request is not traced. */
        default String trace() {
            return "";
        }

        /** Whether the caller is still waiting. If not, the answer need not be computed. */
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

    /** Refuses a change while a leader that is leaving waits for its successor. */
    public static Answer tryAfterHandOver(String message, long millis) {
        return new Answer(new Refused(ErrorCode.RATE_LIMITED, message, new Detail.RetryAfter(millis, true)), 0, true);
    }

    /** Refuses a call because access control is configured but has not started yet. */
    public static Answer accessAwaited() {
        return refusedBeforeTheLog(
                ErrorCode.UNAVAILABLE, "access control is configured, but has not started yet; try again");
    }

    /** Reports an unknown outcome: the request may or may not have reached the log. */
    public static Answer unknown(String message) {
        return new Answer(new Refused(ErrorCode.UNAVAILABLE, message), 0, false);
    }

    /** The refusal for a request that breaks a rule of the model. */
    public static Refused refusal(IllegalArgumentException broken) {
        ErrorCode code = broken instanceof PathException
                ? ErrorCode.INVALID_PATH
                : broken instanceof UnsupportedException ? ErrorCode.UNSUPPORTED : ErrorCode.INVALID_ARGUMENT;
        return new Refused(code, String.valueOf(broken.getMessage()));
    }

    /** Refuses a call whose session is not in this node's state, because it has ended or does not exist yet. */
    public static Answer unknownSession(State state, long session) {
        if (session > state.revision()) {
            return notKnownYet(session);
        }
        return state.mayBeReclaimed(session)
                ? new Answer(state.recoveringRefusal(), 0, true)
                : refusedBeforeTheLog(
                        ErrorCode.SESSION_EXPIRED,
                        "there is no session " + session + ": it was closed, has expired, or never existed");
    }

    /** Refuses a call because this node has not yet applied the entry that opened the session. */
    public static Answer notKnownYet(long session) {
        return refusedBeforeTheLog(ErrorCode.UNAVAILABLE, "this node does not know session " + session + " yet");
    }
}
