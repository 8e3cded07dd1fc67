package io.whatnot.core.model;

/** Why something changed. */
public enum Cause {
    /** A client requested the change. */
    REQUEST,
    /** A deadline passed. */
    EXPIRED,
    /** The session it belonged to ended, by close or expiry. */
    SESSION_ENDED,
    /** An operator ended it. */
    ADMIN
}
