package io.whatnot.spring.tables;

import io.whatnot.core.input.Typos;
import java.util.Locale;

/** Finds the name that somebody has meant. */
public final class Spelling {
    private Spelling() {}

    /** The number of typos between two names. Case and punctuation don't count. */
    public static int distance(String one, String other) {
        return Typos.between(lettersOf(one), lettersOf(other));
    }

    /** Whether one name looks like a slip for the other. */
    public static boolean isSimilar(String one, String other) {
        return distance(one, other) <= Math.min(2, lettersOf(one).length() / 4);
    }

    /** Whether the names differ only in case and punctuation. */
    public static boolean isSame(String one, String other) {
        return lettersOf(one).equals(lettersOf(other));
    }

    private static String lettersOf(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "");
    }
}
