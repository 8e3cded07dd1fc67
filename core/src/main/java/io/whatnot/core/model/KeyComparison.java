package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;

/**
 * A condition of a {@link KeyOperation.Branch}. It holds if it holds for every key of the range. If the range has no key,
 * the numbers count as 0, and a comparison of the value is false.
 *
 * @param number what the field is compared with, unless it is the value
 * @param value what the value is compared with, byte by byte
 */
@Internal
public record KeyComparison(KeyRange range, Field field, Relation relation, long number, Value value) {
    public enum Field {
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE,
        LEASE
    }

    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL;

        /** Whether the relation holds, given the sign of the field minus the operand. */
        public boolean holds(int order) {
            return switch (this) {
                case EQUAL -> order == 0;
                case GREATER -> order > 0;
                case LESS -> order < 0;
                case NOT_EQUAL -> order != 0;
            };
        }
    }

    /** Compares a number of one key. */
    public static KeyComparison of(Key key, Field field, Relation relation, long number) {
        return new KeyComparison(KeyRange.of(key), field, relation, number, Value.NONE);
    }
}
