package io.whatnot.spring.tables;

import java.util.Locale;
import java.util.stream.IntStream;

/** Finds the name that somebody has meant. */
public final class Spelling {
    private Spelling() {}

    /** How many letters must be added, removed or replaced. Case and punctuation don't count. */
    public static int distance(String one, String other) {
        String from = lettersOf(one);
        String to = lettersOf(other);
        int[] row = IntStream.rangeClosed(0, to.length()).toArray();
        for (int i = 0; i < from.length(); i++) {
            int diagonal = row[0]++;
            for (int j = 1; j < row.length; j++) {
                int replaced = diagonal + (from.charAt(i) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[to.length()];
    }

    private static String lettersOf(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "");
    }
}
