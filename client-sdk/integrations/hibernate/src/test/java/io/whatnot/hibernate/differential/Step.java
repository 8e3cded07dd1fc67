package io.whatnot.hibernate.differential;

import java.util.function.Function;

/**
 * One line of a program. It names entities by their class and a small number, so it stays valid if other lines are left out.
 *
 * @param action returns what both sides must agree on
 */
record Step(String text, Effect effect, Function<Scope, Object> action) {
    /** Tells whether another transaction could have to wait for this one's rows. */
    enum Effect {
        READS,
        /** It changes objects, but sends no write. */
        CHANGES,
        /** It sends earlier changes. */
        FLUSHES,
        WRITES
    }
}
