package io.whatnot.client;

import io.whatnot.core.model.ErrorCode;

/** The client was closed before or during the request. Its code is UNAVAILABLE, but no retry with this client can help. */
public final class ClientClosedException extends WhatnotException {
    private static final long serialVersionUID = 1L;

    /** For the library, and for tests of its users. */
    public ClientClosedException(Outcome outcome) {
        super(ErrorCode.UNAVAILABLE, outcome, "this client is closed");
    }
}
