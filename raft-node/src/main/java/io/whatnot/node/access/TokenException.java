package io.whatnot.node.access;

/** A token that is not accepted. The message says why, and what to do. */
public final class TokenException extends Exception {
    private static final long serialVersionUID = 1;

    TokenException(String message) {
        super(message);
    }
}
