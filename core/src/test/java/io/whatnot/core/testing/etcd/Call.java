package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Result;
import org.jspecify.annotations.Nullable;

/**
 * A call that has ended, perhaps because its client gave up.
 *
 * @param command null for a read
 * @param operation what it reads or writes; null if it is about a key lease, or compacts
 */
record Call(
        String node,
        Kind kind,
        @Nullable KeyCommand command,
        @Nullable KeyOperation operation,
        long begunNanos,
        long endedNanos,
        Result result) {
    enum Kind {
        LINEARIZABLE,
        SERIALIZABLE,
        /** A put through the SDK, by the holder of the native lock. */
        NATIVE
    }

    /** The revision in the answer; 0 if it has none. */
    long revision() {
        return result instanceof Result.Keyed keyed ? keyed.revision() : 0;
    }

    /** Null if the call was refused, or not answered. */
    @Nullable
    KeyResult answer() {
        return result instanceof Result.Keyed keyed ? keyed.result() : null;
    }

    boolean isUnknown() {
        return result instanceof Result.Refused refused && refused.code() == ErrorCode.TIMEOUT;
    }

    /** Whether the call is known to have done what it asked for. */
    boolean hasRun() {
        return answer() != null && !(answer() instanceof KeyResult.Problem);
    }

    @Override
    public String toString() {
        return (command == null ? operation : command) + " (" + kind + ", at " + node + ", from "
                + begunNanos / 1_000_000 + " to " + endedNanos / 1_000_000 + " ms) = " + result;
    }
}
