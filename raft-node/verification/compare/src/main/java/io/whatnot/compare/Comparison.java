package io.whatnot.compare;

import io.whatnot.compare.ClientMain.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** One run: first each system alone as a new cluster, then all of them side by side. A system that fails loses only its own cells. */
final class Comparison {
    /** The rate of a new cluster is that of the seconds 18 to 22 of its load. */
    private static final Duration BEFORE_NEW_RATE = Duration.ofSeconds(18);

    private static final Duration NEW_RATE = Duration.ofSeconds(4);
    private static final Duration FIRST_SECONDS = Duration.ofSeconds(20);
    private static final int WARM_UP_STEPS = 20;

    /** The time for a cell of weight 1, if the run has enough. */
    private static final Duration CELL_TIME_MAX = Duration.ofSeconds(12);

    private record Step(double endSeconds, double perSecond) {}

    private final long start = System.nanoTime();
    private final Options options;
    private final Servers.Site site;
    private final Results results;
    private final Report report;
    private final Map<Contender, RunningSystem> systems = new EnumMap<>(Contender.class);
    private final Map<Contender, List<Step>> warmUps = new EnumMap<>(Contender.class);

    Comparison(Options options, Servers.Site site, Results results, Report report) {
        this.options = options;
        this.site = site;
        this.results = results;
        this.report = report;
    }

    void run() throws IOException, InterruptedException {
        List<Trial> trials = new ArrayList<>(options.trials());
        if (trials.remove(Trial.NEW_CLUSTER)) {
            measureNewClusters(Trial.NEW_CLUSTER, BEFORE_NEW_RATE, NEW_RATE);
        }
        if (trials.remove(Trial.FIRST_LOCKS)) {
            measureNewClusters(Trial.FIRST_LOCKS, Duration.ZERO, FIRST_SECONDS);
        }
        for (Contender contender : options.contenders()) {
            List<Cell> cells = cells(trials).stream()
                    .filter(cell -> cell.contender() == contender)
                    .toList();
            if (!cells.isEmpty()) {
                startAndWarmUp(contender, cells);
            }
        }
        Rounds rounds = new Rounds(options, systems, this::fail);
        while (!trials.isEmpty()) {
            Duration time = timeOfFirst(trials);
            Trial trial = trials.remove(0);
            rounds.measure(cellsToMeasure(trial), time).forEach(results::put);
            report.add(trial.rows);
            if (trial == Trial.LOCKS_64 && !options.disk()) {
                warmUps.forEach(this::putSecondsUntilWarm);
                report.add(List.of(Row.WARM_UP));
            }
            stopBrokenSystems(trials);
        }
        for (RunningSystem system : systems.values()) {
            system.stop();
        }
        report.finish(elapsed(), rounds.coresOfIdleSystems());
    }

    private void measureNewClusters(Trial trial, Duration before, Duration counted)
            throws IOException, InterruptedException {
        for (Cell cell : options.cells(trial)) {
            measureNewCluster(cell, before, counted);
        }
        report.add(trial.rows);
    }

    private void measureNewCluster(Cell cell, Duration before, Duration counted) throws InterruptedException {
        progress("A new cluster of " + cell.contender().title + ", alone");
        try {
            RunningSystem system = RunningSystem.start(site, cell.contender());
            try {
                system.ask(Request.PREPARE, cell.row(), Duration.ZERO);
                if (!before.isZero()) {
                    system.ask(Request.WARM_UP, cell.row(), options.time(before));
                }
                results.put(cell, List.of(system.ask(Request.TURN, cell.row(), options.time(counted))));
            } finally {
                system.stop();
            }
        } catch (IOException e) {
            fail(cell, e);
        }
    }

    private void startAndWarmUp(Contender contender, List<Cell> cells) throws InterruptedException {
        progress("Starting " + contender.title + ", and warming it up");
        try {
            RunningSystem system = RunningSystem.start(site, contender);
            systems.put(contender, system);
            if (Row.WARM_UP.contenders.contains(contender)) {
                warmUps.put(contender, warmUp(system));
            }
        } catch (IOException e) {
            fail(new Cell(Row.WARM_UP, contender), e);
            cells.forEach(results::fail);
        }
    }

    private List<Step> warmUp(RunningSystem system) throws IOException, InterruptedException {
        system.ask(Request.PREPARE, Row.WARM_UP, Duration.ZERO);
        List<Step> steps = new ArrayList<>();
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < options.warmUp().toNanos()) {
            double perSecond =
                    system.ask(Request.WARM_UP, Row.WARM_UP, options.warmUp().dividedBy(WARM_UP_STEPS));
            steps.add(new Step((System.nanoTime() - begin) / 1e9, perSecond));
        }
        system.ask(Request.FINISH, Row.WARM_UP, Duration.ZERO);
        system.awaitQuiet();
        return steps;
    }

    /** The end of the first step with 80 % of the rate in the table. */
    private void putSecondsUntilWarm(Contender contender, List<Step> steps) {
        results.figure(new Cell(Row.LOCKS_64, contender)).ifPresent(warm -> {
            double seconds = steps.stream()
                    .filter(step -> step.perSecond >= 0.8 * warm)
                    .mapToDouble(Step::endSeconds)
                    .findFirst()
                    .orElse(Double.POSITIVE_INFINITY);
            results.put(new Cell(Row.WARM_UP, contender), List.of(seconds));
        });
    }

    /** Its share of the time that is left, so that a slow start or trial does not make the run longer. */
    private Duration timeOfFirst(List<Trial> trials) {
        double weights = trials.stream().mapToDouble(this::weight).sum();
        double nanosPerWeight = Math.min(options.total().minus(elapsed()).toNanos() / Math.max(1, weights), (double)
                options.time(CELL_TIME_MAX).toNanos());
        return Duration.ofNanos((long) (nanosPerWeight * weight(trials.get(0))));
    }

    private double weight(Trial trial) {
        return trial.weight * cellsToMeasure(trial).size();
    }

    private List<Cell> cellsToMeasure(Trial trial) {
        return options.cells(trial).stream()
                .filter(cell -> !results.hasFailed(cell))
                .toList();
    }

    private List<Cell> cells(List<Trial> trials) {
        return trials.stream().flatMap(trial -> options.cells(trial).stream()).toList();
    }

    /** The rest of a cluster could keep the cores busy with elections. */
    private void stopBrokenSystems(List<Trial> trials) throws IOException, InterruptedException {
        for (Map.Entry<Contender, RunningSystem> system : Map.copyOf(systems).entrySet()) {
            if (!system.getValue().isAlive()) {
                progress("Going on without " + system.getKey().title + ", because one of its processes has ended");
                system.getValue().stop();
                systems.remove(system.getKey());
                cells(trials).stream()
                        .filter(cell -> cell.contender() == system.getKey())
                        .forEach(results::fail);
            }
        }
    }

    private void fail(Cell cell, IOException failure) {
        results.fail(cell);
        if (!site.processes().isEnding()) {
            System.err.println(cell.contender().title + " has failed in the row \"" + cell.row().title + "\": "
                    + failure.getMessage() + " Its logs are in " + site.logs());
        }
    }

    private void progress(String text) {
        if (!site.processes().isEnding()) {
            System.err.println(text + " (at " + elapsed().toSeconds() + " s) ...");
        }
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - start);
    }
}
