package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;

/** A read of a key namespace. The node that receives it answers it, with {@link Result.Keyed} or a refusal. */
@Internal
public sealed interface KeyQuery {
    /** Runs an operation that writes nothing. */
    record Read(KeyOperation operation) implements KeyQuery {
        public Read {
            if (operation.mayWrite()) {
                throw new IllegalArgumentException("a read has a put or a delete; send it as a write");
            }
        }
    }

    /** One key lease: {@link KeyResult.Lease}, or {@link KeyResult.Problem#NO_SUCH_LEASE}. */
    record Lease(long lease, boolean withKeys) implements KeyQuery {}

    /** The ids of all key leases: {@link KeyResult.Leases}. */
    record Leases() implements KeyQuery {}
}
