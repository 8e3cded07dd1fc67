package io.whatnot.node.access;

/** A token that is not accepted. The message says why, and what to do. */
public final class TokenException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean isPassing;

    TokenException(String message) {
        this(message, false);
    }

    private TokenException(String message, boolean isPassing) {
        super(message);
        this.isPassing = isPassing;
    }

    static TokenException nodeIsBehind() {
        return new TokenException("this node has not caught up yet, so it can't check the token; try again", true);
    }

    /** Whether the same token may work later. */
    public boolean isPassing() {
        return isPassing;
    }
}
