package io.whatnot.core.engine.watch;

/**
 * Limits the work of one turn of the hub. It counts estimated steps of about 25 ns and not time, so that a simulation is deterministic.
 * The last piece of work can overdraw it.
 */
final class Budget {
    /** Sending a revision to one more watch of a connection, or checking one event against a selection. */
    static final int STEP = 1;

    /** Finding the watches for an event, or moving a watch to another phase. */
    static final int LOOKUP = 15;

    /** Decoding or encoding an event or an element. */
    static final int ITEM = 60;

    /** Sending a frame, or handling a call. */
    static final int FRAME = 100;

    /** How many bytes are copied in one step. */
    static final int BYTES_IN_A_STEP = 64;

    /** Finding a revision in a history. */
    static final int SEEK = 1_000;

    /** What one connection gets in one namespace before it is the turn of the next. */
    static final int SHARE = 20_000;

    /** What all connections get together, before the hub looks for new events again. */
    static final int TURN = 120_000;

    private long left;

    Budget(long steps) {
        this.left = steps;
    }

    void spend(long steps) {
        left -= steps;
    }

    long left() {
        return left;
    }

    boolean isSpent() {
        return left <= 0;
    }
}
