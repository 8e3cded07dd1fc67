package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;

/** Thrown when a request uses a feature of a newer version that this version does not support. */
@Internal
public final class UnsupportedException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message names the unsupported feature. */
    public UnsupportedException(String message) {
        super(message);
    }
}
