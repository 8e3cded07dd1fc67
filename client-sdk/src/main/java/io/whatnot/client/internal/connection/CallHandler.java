package io.whatnot.client.internal.connection;

import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Result;
import java.util.function.Consumer;

/** Receives the outcome of a call, under the client lock. */
public interface CallHandler {
    /**
     * An answer.
     *
     * @param epoch the epoch to which the deadlines in the result belong
     * @param certainUntilMillis if not 0, the session is certain only until this cluster time
     * @param readersHaveIt whether a write of coherent caches has reached all readers
     */
    record Answered(Result result, long epoch, long certainUntilMillis, boolean readersHaveIt) {
        /** Returns the part of a session's deadline that the client may count on. */
        public long certain(long deadlineMillis) {
            return certainUntilMillis == 0 ? deadlineMillis : Math.min(deadlineMillis, certainUntilMillis);
        }
    }

    /** Receives the final answer, which a retry could not change. */
    void answered(Answered answer);

    /** Called once on a time-out, or when no answer is possible. If the outcome is unknown, an answer may follow. */
    void failed(WhatnotException why);

    static CallHandler of(Consumer<Answered> onAnswer, Consumer<WhatnotException> onFailure) {
        return new CallHandler() {
            @Override
            public void answered(Answered answer) {
                onAnswer.accept(answer);
            }

            @Override
            public void failed(WhatnotException why) {
                onFailure.accept(why);
            }
        };
    }

    /** Returns a handler that treats all outcomes alike. */
    static CallHandler whenDone(Runnable action) {
        return of(answer -> action.run(), why -> action.run());
    }
}
