package io.whatnot.node.members.elastic.model;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The size of a model.
 *
 * @param voters at the start, when A leads them. With 0, there is no cluster and no record yet
 * @param hasRecord whether leaders keep the record
 * @param hasLearners whether a leader sends its log to members that are no voters
 * @param hasFalseProof whether the platform may say of a running member that it has ended
 */
record Bounds(
        int ids,
        int voters,
        Map<Budget, Integer> budgets,
        boolean hasRecord,
        boolean hasLearners,
        boolean hasFalseProof) {
    static final int BUDGET_MAX = 15;

    static Bounds withoutRecord(int ids, int voters) {
        return new Bounds(ids, voters, Map.of(), false, false, false);
    }

    static Bounds withRecord(int ids, int voters) {
        return new Bounds(ids, voters, Map.of(), true, false, false);
    }

    Bounds with(int count, Budget budget) {
        if (count > BUDGET_MAX) {
            throw new IllegalArgumentException(count + " " + budget + " are more than " + BUDGET_MAX);
        }
        Map<Budget, Integer> more = new EnumMap<>(Budget.class);
        more.putAll(budgets);
        more.put(budget, count);
        return new Bounds(ids, voters, Collections.unmodifiableMap(more), hasRecord, hasLearners, hasFalseProof);
    }

    Bounds withLearners() {
        return new Bounds(ids, voters, budgets, hasRecord, true, hasFalseProof);
    }

    Bounds withFalseProof() {
        return new Bounds(ids, voters, budgets, hasRecord, hasLearners, true);
    }

    int of(Budget budget) {
        return budgets.getOrDefault(budget, 0);
    }

    @Override
    public String toString() {
        return "ids %d, voters %d".formatted(ids, voters)
                + budgets.entrySet().stream()
                        .map(of -> ", " + of.getKey().name().toLowerCase(Locale.ROOT) + " " + of.getValue())
                        .collect(Collectors.joining())
                + (hasRecord ? ", record" : "")
                + (hasLearners ? ", learners" : "")
                + (hasFalseProof ? ", false proof" : "");
    }
}
