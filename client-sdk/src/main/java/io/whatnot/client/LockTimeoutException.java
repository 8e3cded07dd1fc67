package io.whatnot.client;

import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Detail;
import java.util.List;

/** A lock was not granted within the wait time-out. The request has ended: it holds no lock and no longer waits. */
public final class LockTimeoutException extends WhatnotException {
    private static final long serialVersionUID = 1L;

    private final transient Detail.Blocked blocked;

    /** For the library, and for tests of its users. */
    public LockTimeoutException(String message, Detail.Blocked blocked) {
        super(ErrorCode.LOCK_TIMEOUT, Outcome.NOT_APPLIED, message, blocked);
        this.blocked = blocked;
    }

    /** The last position of the request in the queue, from 1. */
    public long position() {
        return blocked.position();
    }

    /** The holders and requests that blocked this request at the end; a long list is shortened. */
    public List<Blocker> blockedBy() {
        return blocked.blockers();
    }
}
