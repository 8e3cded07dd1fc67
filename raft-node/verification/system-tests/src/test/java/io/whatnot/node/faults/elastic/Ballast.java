package io.whatnot.node.faults.elastic;

import io.whatnot.node.raft.HeapGauge;
import java.util.ArrayList;
import java.util.List;

/** The data of an application that uses most of its heap. */
final class Ballast {
    static final String FILL = "fill";
    static final String FREE = "free";

    private static final int PERCENT = 92;
    private static final int PIECE_BYTES = 64 << 10;
    private static final List<byte[]> PIECES = new ArrayList<>();

    private Ballast() {}

    /** Returns false if the line is no command for it. */
    static boolean obeys(String line) {
        if (!line.equals(FILL) && !line.equals(FREE)) {
            return false;
        }
        PIECES.clear();
        System.gc();
        // The heap may grow while it is filled.
        while (line.equals(FILL) && missingPieces() > 0) {
            for (long missing = missingPieces(); missing > 0; missing--) {
                PIECES.add(new byte[PIECE_BYTES - 16]);
            }
            System.gc();
        }
        return true;
    }

    private static long missingPieces() {
        Runtime jvm = Runtime.getRuntime();
        return (HeapGauge.usableBytes() / 100 * PERCENT - (jvm.totalMemory() - jvm.freeMemory())) / PIECE_BYTES;
    }
}
