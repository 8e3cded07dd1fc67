package io.whatnot.compare;

import io.whatnot.compare.ClientMain.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Measures cells in rounds, in which each cell has one short turn. The speed of a shared machine changes from minute to minute,
 * and so it changes for all cells. A cell that fails takes no further turn.
 */
final class Rounds {
    private static final Duration TURN = Duration.ofMillis(500);
    private static final double WARM_UP_SHARE = 0.4;
    private static final int WARM_UP_ROUNDS_MIN = 2;
    private static final int ROUNDS_MIN = 5;

    /** Of each kind. More rounds of new elements would not fit into a cluster. */
    private static final int ROUNDS_MAX = 11;

    private final Options options;
    private final Map<Contender, RunningSystem> systems;
    private final BiConsumer<Cell, IOException> onFailure;
    private Duration counted = Duration.ZERO;
    private Duration cpuOfIdleSystems = Duration.ZERO;

    Rounds(Options options, Map<Contender, RunningSystem> systems, BiConsumer<Cell, IOException> onFailure) {
        this.options = options;
        this.systems = systems;
        this.onFailure = onFailure;
    }

    /** The figures of the cells that have not failed. It runs as many rounds as fit into the time. */
    Map<Cell, List<Double>> measure(List<Cell> cells, Duration time) throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        Map<Cell, List<Double>> figures = new LinkedHashMap<>();
        cells.forEach(cell -> figures.put(cell, new ArrayList<>()));
        round(Request.PREPARE, figures);
        end += warmUpNewCode(figures);
        long warmUpEnd = end - (long) ((end - System.nanoTime()) * (1 - WARM_UP_SHARE));
        repeat(Request.WARM_UP, figures, options.quick() ? 1 : WARM_UP_ROUNDS_MIN, warmUpEnd);
        repeat(Request.TURN, figures, options.quick() ? 2 : ROUNDS_MIN, end);
        for (Cell cell : cells) {
            if (system(cell).isAlive()) {
                ask(Request.FINISH, cell, TURN, figures);
            }
        }
        return figures;
    }

    /** Returns how long it has taken. */
    private long warmUpNewCode(Map<Cell, List<Double>> figures) throws InterruptedException {
        long start = System.nanoTime();
        for (Cell cell : List.copyOf(figures.keySet())) {
            if (!cell.row().warmUp().isZero()) {
                ask(Request.WARM_UP, cell, cell.row().warmUp(), figures);
            }
        }
        return System.nanoTime() - start;
    }

    /** How many cores the other systems have used during the turns that count. */
    double coresOfIdleSystems() {
        return (double) cpuOfIdleSystems.toNanos() / Math.max(1, counted.toNanos());
    }

    private void repeat(Request request, Map<Cell, List<Double>> figures, int roundsMin, long end)
            throws InterruptedException {
        long nanos = 0;
        for (int done = 0; done < roundsMin || (done < ROUNDS_MAX && end - System.nanoTime() > nanos / 2); done++) {
            long start = System.nanoTime();
            round(request, figures);
            nanos = System.nanoTime() - start;
        }
    }

    private void round(Request request, Map<Cell, List<Double>> figures) throws InterruptedException {
        for (Cell cell : List.copyOf(figures.keySet())) {
            ask(request, cell, TURN, figures);
        }
    }

    private void ask(Request request, Cell cell, Duration length, Map<Cell, List<Double>> figures)
            throws InterruptedException {
        Duration idleBefore = cpuOfOthers(cell);
        long start = System.nanoTime();
        try {
            double figure = system(cell).ask(request, cell.row(), options.time(length));
            if (request == Request.TURN) {
                Objects.requireNonNull(figures.get(cell)).add(figure);
                counted = counted.plusNanos(System.nanoTime() - start);
                cpuOfIdleSystems = cpuOfIdleSystems.plus(cpuOfOthers(cell).minus(idleBefore));
            }
            if (!options.quick()) {
                system(cell).awaitQuiet();
            }
        } catch (IOException e) {
            figures.remove(cell);
            onFailure.accept(cell, e);
        }
    }

    private RunningSystem system(Cell cell) {
        return Objects.requireNonNull(systems.get(cell.contender()));
    }

    private Duration cpuOfOthers(Cell cell) {
        return systems.entrySet().stream()
                .filter(system -> system.getKey() != cell.contender())
                .map(system -> system.getValue().cpu())
                .reduce(Duration.ZERO, Duration::plus);
    }
}
