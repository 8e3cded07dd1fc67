package io.whatnot.compare.hibernate;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The results, and their tables in Markdown. A figure is the median of the rounds. A ratio is the median of the rounds' ratios, with their
 * range, so a slow moment of the machine affects both of its sides.
 */
final class Figures {
    private static final List<Provider> RIVALS = List.of(Provider.INFINISPAN, Provider.RELEASE);

    private record Cell(Scenario scenario, Provider provider) {}

    private final Map<Cell, List<Turn>> turns = new HashMap<>();
    private final Map<Provider, Export.Heap> exports = new EnumMap<>(Provider.class);

    void add(Scenario scenario, Provider provider, Turn turn) {
        turns.computeIfAbsent(new Cell(scenario, provider), cell -> new ArrayList<>())
                .add(turn);
    }

    void add(Provider provider, Export.Heap heap) {
        exports.put(provider, heap);
    }

    String tableOfTurns() {
        StringBuilder table =
                new StringBuilder(line("", provider -> provider.title, rival -> "Whatnot / " + rival.title));
        table.append(rule(Provider.values().length + RIVALS.size()));
        Stream.of(Scenario.values())
                .filter(scenario -> !scenario.isWarmUp())
                .forEach(scenario -> table.append(line("transactions a second: ", scenario, Turn::rate)));
        Stream.of(Scenario.ITEMS, Scenario.ITEMS_FEW_THREADS, Scenario.ITEMS_UNCHANGED, Scenario.OWNERS)
                .forEach(scenario ->
                        table.append(line("statements per transaction: ", scenario, Turn::statementsPerTransaction)));
        table.append(
                line("stale reads: items, with the warm-up", provider -> staleReads(provider, false), rival -> ""));
        table.append(
                line("stale reads: owners, with the warm-up", provider -> staleReads(provider, true), rival -> ""));
        return table.toString();
    }

    String tableOfExports(int rows) {
        return line(String.format(Locale.ROOT, "added live heap, export of %,d rows", rows), provider -> provider.title)
                + rule(Provider.values().length)
                + line("during the export", provider -> megabytes(provider, Export.Heap::duringBytes))
                + line("after its commit, with the region", provider -> megabytes(provider, Export.Heap::afterBytes));
    }

    private static String rule(int columns) {
        return "|---|" + "--:|".repeat(columns) + "\n";
    }

    private String line(String title, Scenario scenario, ToDoubleFunction<Turn> figure) {
        Function<Provider, double[]> rounds =
                provider -> turns.getOrDefault(new Cell(scenario, provider), List.of()).stream()
                        .mapToDouble(figure)
                        .toArray();
        return line(
                title + scenario.title,
                provider -> number(median(rounds.apply(provider))),
                rival -> ratio(rounds.apply(Provider.WHATNOT), rounds.apply(rival)));
    }

    private static String line(String title, Function<Provider, String> figure, Function<Provider, String> ratio) {
        return line(
                title,
                Stream.concat(
                        Stream.of(Provider.values()).map(figure),
                        RIVALS.stream().map(ratio)));
    }

    private static String line(String title, Function<Provider, String> figure) {
        return line(title, Stream.of(Provider.values()).map(figure));
    }

    private static String line(String title, Stream<String> cells) {
        return cells.collect(Collectors.joining(" | ", "| " + title + " | ", " |\n"));
    }

    /** Nothing if a round would divide by zero. */
    private static String ratio(double[] ours, double[] theirs) {
        double[] ratios = IntStream.range(0, ours.length)
                .mapToDouble(round -> ours[round] / theirs[round])
                .sorted()
                .toArray();
        double max = ratios[ratios.length - 1];
        return Double.isFinite(max)
                ? String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", median(ratios), ratios[0], max)
                : "";
    }

    private String staleReads(Provider provider, boolean ofOwners) {
        List<Turn> all = turns.entrySet().stream()
                .filter(cell -> cell.getKey().provider == provider
                        && cell.getKey().scenario.hasOwners() == ofOwners)
                .flatMap(cell -> cell.getValue().stream())
                .toList();
        return String.format(
                Locale.ROOT,
                "%,d of %,d",
                all.stream().mapToLong(Turn::staleReads).sum(),
                all.stream().mapToLong(Turn::reads).sum());
    }

    private String megabytes(Provider provider, ToDoubleFunction<Export.Heap> bytes) {
        return String.format(
                Locale.ROOT, "%.1f MB", bytes.applyAsDouble(Objects.requireNonNull(exports.get(provider))) / 1e6);
    }

    private static double median(double[] values) {
        double[] sorted = DoubleStream.of(values).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value < 1 ? "%.3f" : value < 100 ? "%.2f" : "%,.0f", value);
    }
}
