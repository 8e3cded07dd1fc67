package io.whatnot.node.faults.checkers;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * W14: the bodies of two leaders of the election never work at once. A body works while it can prove its lease: a paused
 * process can't be interrupted in time.
 */
final class ElectionChecker {
    private record Term(String leader, long fromNanos, long toNanos) {}

    private final BiConsumer<String, String> violated;
    private final List<Term> terms = new ArrayList<>();

    ElectionChecker(BiConsumer<String, String> violated) {
        this.violated = violated;
    }

    /** A body has ended; the words say from when until when it worked. */
    void led(Line line) {
        terms.add(new Term(line.what(), line.number(0), line.number(1)));
    }

    void conclude() {
        terms.sort(Comparator.comparingLong(Term::fromNanos));
        Term latest = null;
        for (Term term : terms) {
            if (latest != null && term.fromNanos < latest.toNanos) {
                violated.accept("W14 an election has one leader at a time", term + " overlaps " + latest);
            }
            if (latest == null || term.toNanos > latest.toNanos) {
                latest = term;
            }
        }
    }

    /** How much there was to judge. */
    String summary() {
        return terms.size() + " terms of the election's leaders, put in order";
    }
}
