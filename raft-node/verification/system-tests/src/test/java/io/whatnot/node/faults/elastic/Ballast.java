package io.whatnot.node.faults.elastic;

import java.util.ArrayList;
import java.util.List;

/** The data of an application that uses most of its heap. */
final class Ballast {
    static final String FILL = "fill";
    static final String FREE = "free";

    private static final int PERCENT = 92;

    /** Larger pieces leave gaps at the ends of the collector's regions, so that the heap overflows. */
    private static final int PIECE_BYTES = 4 << 10;

    private static final List<byte[]> PIECES = new ArrayList<>();

    private Ballast() {}

    /** Returns false if the line is no command for it. */
    static boolean obeys(String line) {
        if (!line.equals(FILL) && !line.equals(FREE)) {
            return false;
        }
        PIECES.clear();
        System.gc();
        Runtime jvm = Runtime.getRuntime();
        long wanted = line.equals(FREE) ? 0 : jvm.maxMemory() / 100 * PERCENT - (jvm.totalMemory() - jvm.freeMemory());
        while ((long) PIECES.size() * PIECE_BYTES < wanted) {
            PIECES.add(new byte[PIECE_BYTES - 16]);
        }
        System.gc();
        return true;
    }
}
