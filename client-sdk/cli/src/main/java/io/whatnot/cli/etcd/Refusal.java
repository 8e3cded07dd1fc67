package io.whatnot.cli.etcd;

import java.io.IOException;

/** An error that a store has answered with. etcd's errors differ only in their texts. */
final class Refusal extends IOException {
    static final String COMPACTED = "required revision has been compacted";
    static final String NO_SUCH_LEASE = "requested lease not found";
    static final String LEASE_EXISTS = "lease already exists";
    static final String TOO_LARGE = "request is too large";
    static final String NO_AUTHENTICATION = "authentication is not enabled";

    private static final long serialVersionUID = 1;

    /** Whether the request exceeds a limit of the store: gRPC's RESOURCE_EXHAUSTED. */
    final boolean isOverLimit;

    Refusal(String message) {
        this(message, false);
    }

    Refusal(String message, boolean isOverLimit) {
        super(message);
        this.isOverLimit = isOverLimit;
    }

    boolean says(String text) {
        return String.valueOf(getMessage()).contains(text);
    }
}
