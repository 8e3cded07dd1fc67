package io.whatnot.compare;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** The figures of each cell, one for each round. */
final class Results {
    /** {@code rounds} is 1 if the two cells were not measured in turns. */
    record Ratio(double median, double min, double max, int rounds) {}

    private final Map<Cell, List<Double>> rounds = new HashMap<>();
    private final Set<Cell> failed = new HashSet<>();

    void put(Cell cell, List<Double> figures) {
        rounds.put(cell, List.copyOf(figures));
    }

    void fail(Cell cell) {
        failed.add(cell);
    }

    boolean hasFailed(Cell cell) {
        return failed.contains(cell);
    }

    boolean hasFailures() {
        return !failed.isEmpty();
    }

    /** Whether the cell has a figure or has failed. */
    boolean has(Cell cell) {
        return rounds.containsKey(cell) || hasFailed(cell);
    }

    Optional<Double> figure(Cell cell) {
        return Optional.ofNullable(rounds.get(cell)).map(Results::median);
    }

    /** The median of the rounds' ratios, so a slow moment of the machine affects both of its sides. */
    Optional<Ratio> ratio(Cell ours, Cell theirs) {
        List<Double> above = rounds.get(ours);
        List<Double> below = rounds.get(theirs);
        if (above == null || below == null) {
            return Optional.empty();
        }
        List<Double> ratios = above.size() == below.size()
                ? IntStream.range(0, above.size())
                        .mapToObj(round -> above.get(round) / below.get(round))
                        .toList()
                : List.of(median(above) / median(below));
        return Optional.of(new Ratio(median(ratios), Collections.min(ratios), Collections.max(ratios), ratios.size()));
    }

    private static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
