package io.whatnot.core.engine.watch.cost;

import java.util.SplittableRandom;

/**
 * A pattern of watches and writes, without its size.
 *
 * @param hasManyNamespaces whether each watch and each write has a namespace of its own
 * @param isBystanderNear whether the bystander watches another path in the crowd's namespace
 */
record Crowd(
        Connections connections,
        boolean hasManyNamespaces,
        Paths paths,
        Filters filters,
        Start start,
        Readers readers,
        Writes writes,
        int valueBytes,
        boolean isBystanderNear) {

    enum Connections {
        ONE,
        TEN,
        MANY
    }

    enum Paths {
        /** Nobody watches. */
        NONE,
        FOLDER,
        /** Each watches one element of the folder. */
        OWN,
        /** The folder, the root, and single elements. */
        MIXED
    }

    enum Filters {
        NONE,
        PREVIOUS_VALUES,
        /** Many different sets of changes. */
        VARIED,
        /** A change that does not happen. */
        UNMET
    }

    enum Start {
        NOW,
        WITH_STATE,
        /** Each after another revision of the history. */
        IN_THE_PAST
    }

    enum Readers {
        FAST,
        LITTLE_CREDIT,
        /** Every other connection reads nothing. */
        STALLED
    }

    enum Writes {
        ONE_ELEMENT,
        ALL_ELEMENTS,
        ONE_LARGE_DELETE,
        PREFIX_LOCKS_ABOVE,
        /** Many shared prefix locks above the watches end in one revision. */
        ONE_LARGE_UNLOCK
    }

    static Crowd random(long seed) {
        SplittableRandom dice = new SplittableRandom(seed);
        return new Crowd(
                any(dice, Connections.values()),
                dice.nextInt(4) == 0,
                any(dice, Paths.values()),
                any(dice, Filters.values()),
                any(dice, Start.values()),
                any(dice, Readers.values()),
                any(dice, Writes.values()),
                any(dice, new Integer[] {1, 1, 2_000, 60_000}),
                dice.nextBoolean());
    }

    private static <T> T any(SplittableRandom dice, T[] choices) {
        return choices[dice.nextInt(choices.length)];
    }
}
