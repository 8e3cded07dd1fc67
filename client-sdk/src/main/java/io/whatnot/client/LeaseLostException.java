package io.whatnot.client;

import io.whatnot.core.model.ErrorCode;

/**
 * A lease is no longer held, or may end earlier than required. The {@link #outcome} is UNKNOWN if a database transaction has
 * committed under the lease, or may have. Don't repeat such work blindly.
 */
public final class LeaseLostException extends WhatnotException {
    private static final long serialVersionUID = 1L;

    private final LossReason reason;

    /** For the library, and for tests of its users. */
    public LeaseLostException(LossReason reason, String message) {
        this(reason, Outcome.NOT_APPLIED, message);
    }

    /** For the library, and for tests of its users. */
    public LeaseLostException(LossReason reason, Outcome outcome, String message) {
        super(ErrorCode.LEASE_LOST, outcome, message);
        this.reason = reason;
    }

    /** The reason. */
    public LossReason reason() {
        return reason;
    }
}
