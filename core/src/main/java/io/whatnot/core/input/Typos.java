package io.whatnot.core.input;

import java.util.stream.IntStream;

/** Counts the typos between two words, to suggest what a user has meant. */
public final class Typos {
    private Typos() {}

    /** How many characters have to be added, left out or replaced to make one word the other. */
    public static int between(String a, String b) {
        return count(a, b, false);
    }

    /** Like {@link #between}, but two swapped neighbours are one typo. */
    public static int withSwaps(String a, String b) {
        return count(a, b, true);
    }

    private static int count(String a, String b, boolean swaps) {
        int[] beforeLast = new int[b.length() + 1];
        int[] last = IntStream.rangeClosed(0, b.length()).toArray();
        for (int i = 1; i <= a.length(); i++) {
            int[] row = new int[b.length() + 1];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = last[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(replaced, Math.min(last[j], row[j - 1]) + 1);
                if (swaps
                        && i > 1
                        && j > 1
                        && a.charAt(i - 1) == b.charAt(j - 2)
                        && a.charAt(i - 2) == b.charAt(j - 1)) {
                    row[j] = Math.min(row[j], beforeLast[j - 2] + 1);
                }
            }
            beforeLast = last;
            last = row;
        }
        return last[b.length()];
    }
}
