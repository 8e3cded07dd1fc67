package io.whatnot.core.state.map;

/**
 * The right to edit in place what was made under it. Whoever publishes what he made closes the edit first; from then on
 * every change copies.
 */
public final class Edit {
    private boolean closed;

    /** Ends the right. */
    public void close() {
        closed = true;
    }

    /** Fails if the right has ended: to be asked before anything is changed in place. */
    public void requireOpen() {
        if (closed) {
            throw new IllegalStateException("this edit is closed: its objects are published and must not change");
        }
    }
}
