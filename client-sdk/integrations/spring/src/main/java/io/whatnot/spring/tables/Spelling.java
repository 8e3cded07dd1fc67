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

    private static String lettersOf(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "");
    }
}
