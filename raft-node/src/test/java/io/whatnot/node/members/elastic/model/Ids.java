package io.whatnot.node.members.elastic.model;

import java.util.stream.IntStream;

/** Sets of members, as bit masks. */
final class Ids {
    static final int MAX = 8;

    private static final int[][] MEMBERS = IntStream.range(0, 1 << MAX)
            .mapToObj(set -> IntStream.range(0, MAX).filter(id -> has(set, id)).toArray())
            .toArray(int[][]::new);

    private Ids() {}

    static int only(int id) {
        return 1 << id;
    }

    static boolean has(int set, int id) {
        return (set & only(id)) != 0;
    }

    static int[] in(int set) {
        return MEMBERS[set];
    }

    static int[] subsets(int set) {
        int[] subsets = new int[1 << Integer.bitCount(set)];
        for (int i = 1; i < subsets.length; i++) {
            subsets[i] = (subsets[i - 1] - set) & set;
        }
        return subsets;
    }

    static String names(int set) {
        StringBuilder names = new StringBuilder();
        for (int id : in(set)) {
            names.append((char) ('A' + id));
        }
        return set == 0 ? "nobody" : names.toString();
    }
}
