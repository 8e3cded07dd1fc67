package io.whatnot.core.state;

/**
 * Thrown if this replica's software is too old for an entry or image. This is not a bug, and nothing is rolled back.
 * The node must report it and stop, so that it does not diverge from newer replicas.
 */
public final class UnsupportedLevelException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message names the required level. */
    public UnsupportedLevelException(String message) {
        super(message);
    }

    /** Creates an exception that names the required and the supported level. */
    public static UnsupportedLevelException of(String what, int level, int levelMax) {
        return new UnsupportedLevelException(what + " feature level " + level
                + ", and the software of this node supports levels up to " + levelMax
                + ": start the node with a version that supports level " + level);
    }
}
