package io.whatnot.core.state.map;

/**
 * A token that allows in-place changes to the objects created with it. Close the edit before publishing these objects;
 * after that, every change makes a copy.
 */
public final class Edit {
    private boolean closed;

    /** Forbids further changes under this edit. */
    public void close() {
        closed = true;
    }

    public boolean isOpen() {
        return !closed;
    }

    /** Throws if this edit is closed. Call it before any in-place change. */
    public void requireOpen() {
        if (closed) {
            throw new IllegalStateException("this edit is closed: its objects are published and must not change");
        }
    }
}
