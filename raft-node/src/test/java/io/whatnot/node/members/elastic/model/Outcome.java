package io.whatnot.node.members.elastic.model;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a search has found.
 *
 * @param kinds the kinds of steps that it has taken
 * @param trace the steps that break the promise
 */
record Outcome(
        Design design,
        long states,
        Set<Step.Kind> kinds,
        @Nullable Promise broken,
        List<Step> trace) {
    /** In the trace, g2 is a generation and t3 a term. A log has the term of each entry, and AB>A is a joint configuration. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("%s: %,d states".formatted(design, states));
        if (broken != null) {
            text.append(", breaks ").append(broken);
        }
        World before = new Model(design).start();
        for (int i = 0; i < trace.size(); i++) {
            text.append("%n%2d. %s".formatted(i + 1, trace.get(i).describe(before)));
            before = trace.get(i).next();
        }
        return text.toString();
    }
}
