package io.whatnot.node.faults.checkers;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/** That caches of the same elements have the same content at the same revision, whichever nodes they were told by (I10). */
final class DigestChecker {
    private final BiConsumer<String, String> violated;
    /** What the first cache noted at each revision. */
    private final Map<Long, Line> first = new HashMap<>();

    private long compared;

    DigestChecker(BiConsumer<String, String> violated) {
        this.violated = violated;
    }

    /** A cache has noted its digest. */
    void noted(Line line) {
        Line other = first.putIfAbsent(line.number(1), line);
        if (other == null || other.what().equals(line.what())) {
            return;
        }
        compared++;
        if (!other.word(2).equals(line.word(2))) {
            violated.accept("I10 caches are the same at a revision", line + " differs from " + other);
        }
    }

    /** How much there was to judge. */
    String summary() {
        return first.size() + " digests of caches, " + compared + " compared with another's";
    }
}
