package io.whatnot.node.faults.elastic;

import io.whatnot.client.Consistency;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Value;
import io.whatnot.node.faults.FaultKind;
import io.whatnot.node.faults.checkers.Losses;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Rounds of faults that overlap, drawn from a seed. After each round a client must soon write again, and the cluster
 * must settle. It must be in the same epoch, unless a majority of the voters may have crashed, or the fence has run out.
 */
final class ElasticNemesis {
    /** A late proof or {@code trustAfter}, and a takeover without loss; with room for a busy machine. */
    private static final Duration WRITABLE = Duration.ofSeconds(40);
    /** The same, and a recovery. */
    private static final Duration WRITABLE_AFTER_A_LOSS = Duration.ofSeconds(70);

    private static final Duration START = Duration.ofMinutes(3);
    private static final Duration SETTLED = Duration.ofSeconds(90);

    static final String MARKER = "/marker";
    private static final int OVERLAP_ONE_IN = 4;
    private static final int OFFSET_MILLIS_MAX = 6_000;
    private static final Instant EPOCH_ZERO = Instant.parse("2026-01-01T00:00:00Z");

    /** The cluster does not do what a fault or the next round has to wait for. */
    static final class Stuck extends RuntimeException {
        private static final long serialVersionUID = 1;

        Stuck(String message) {
            super(message);
        }
    }

    private final Stage stage;
    private final Losses losses;
    private final Consumer<String> out;
    private final Random random;
    private final Map<ElasticFault, Integer> faults = new EnumMap<>(ElasticFault.class);

    ElasticNemesis(Stage stage, Losses losses, Consumer<String> out) {
        this.stage = stage;
        this.losses = losses;
        this.out = out;
        this.random = new Random(new SplittableRandom(stage.plan().seed()).nextLong());
    }

    /** How many there were of each kind. */
    Map<ElasticFault, Integer> faults() {
        return faults;
    }

    /** Begins rounds for the plan's time; returns the settled cluster. */
    Census run() throws IOException, InterruptedException {
        awaitStarts();
        awaitWrite(START);
        Census census = awaitSettled();
        checkOpenObjects(false);
        long deadline = System.nanoTime() + stage.plan().time().toNanos();
        do {
            census = round(census);
        } while (System.nanoTime() - deadline < 0);
        return census;
    }

    private Census round(Census before) throws IOException, InterruptedException {
        List<ElasticFault> drawn = draw();
        Casualties casualties =
                new Casualties(before.voters().size(), !stage.plan().usesDns());
        Round round = new Round(stage, before, spared(before, drawn), casualties, new ConcurrentHashMap<>());
        say(drawn + " begin; " + before.leader() + " leads " + before.voters() + " of " + before.instances());
        Value marker = writeMarker(before);
        long began = System.nanoTime();
        try (FenceSampler fence = new FenceSampler(stage)) {
            inflict(drawn, round);
            if (stage.fleet().staying().isEmpty()) {
                say("starts " + stage.fleet().start());
            }
            boolean mayLose = casualties.excuseALoss() || fence.allowsLoss();
            awaitStarts();
            long healed = System.nanoTime();
            awaitWrite(mayLose ? WRITABLE_AFTER_A_LOSS : WRITABLE);
            long writable = millisSince(healed);
            Census after = awaitSettled();
            say("writable after " + writable + " ms, settled after " + millisSince(healed) + " ms");
            if (!after.era().equals(before.era())) {
                lost(began, mayLose, "from " + before.era() + " to " + after.era() + " after " + drawn);
            }
            if (!casualties.wasDisturbed() && !Collections.disjoint(before.voters(), after.instances())) {
                requireMarker(marker);
            }
            checkOpenObjects(casualties.arePlanned());
            return after;
        } catch (Stuck e) {
            losses.add(began, System.nanoTime()); // or the checkers would report what only follows from this
            throw e;
        }
    }

    /** Returns a new value that every voter has. */
    private Value writeMarker(Census census) throws InterruptedException {
        Value marker = Value.of(now().toString());
        long revision;
        try (NamespaceManager prober = stage.connect("prober")) {
            revision = prober.namespace("probed").put(MARKER, marker).revision().value();
        }
        long began = System.nanoTime();
        while (!Census.take(stage.network(), census.voters()).allHave(revision)) {
            if (millisSince(began) > SETTLED.toMillis()) {
                throw new Stuck("not all of " + census.voters() + " get revision " + revision);
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
        return marker;
    }

    /** A new epoch excuses the loss of the last changes, but not that of a survivor's copy. */
    private void requireMarker(Value marker) throws InterruptedException {
        try (NamespaceManager prober = stage.connect("prober")) {
            Optional<Value> found = prober.namespace("probed")
                    .get(MARKER, Consistency.LINEARIZABLE)
                    .map(ElementView::value);
            if (!found.equals(Optional.of(marker))) {
                stage.violated()
                        .accept("I18 one surviving copy is enough", MARKER + " is " + found + ", not " + marker);
            }
        }
    }

    private List<ElasticFault> draw() {
        List<ElasticFault> kinds = stage.plan().faults();
        List<ElasticFault> drawn = new ArrayList<>(List.of(FaultKind.draw(kinds, random)));
        for (ElasticFault.Group group : ElasticFault.Group.values()) {
            List<ElasticFault> ofGroup =
                    kinds.stream().filter(kind -> kind.group() == group).toList();
            boolean mayOverlap = !group.losesRecord() && !drawn.get(0).group().losesRecord();
            if (mayOverlap
                    && random.nextInt(OVERLAP_ONE_IN) == 0
                    && group != drawn.get(0).group()
                    && !ofGroup.isEmpty()) {
                drawn.add(FaultKind.draw(ofGroup, random));
            }
        }
        drawn.forEach(fault -> faults.merge(fault, 1, Integer::sum));
        return drawn;
    }

    /**
     * Without a record, tokens outlive the last instance only while no takeover has pushed the epoch ahead of the clock.
     * Where that is not certain, one voter survives all but planned changes.
     */
    private Set<FaultyInstance> spared(Census before, List<ElasticFault> drawn) {
        boolean isAhead = before.era().epoch()
                > Duration.between(EPOCH_ZERO, Instant.now()).toHours();
        boolean isPlanned = drawn.get(0).group() == ElasticFault.Group.SCALE && drawn.get(0) != ElasticFault.STOP_ALL;
        FaultyInstance voter = before.voters()
                .get(new Random(random.nextLong()).nextInt(before.voters().size()));
        return !stage.plan().usesDns() || (drawn.size() == 1 && (isPlanned || !isAhead)) ? Set.of() : Set.of(voter);
    }

    private void inflict(List<ElasticFault> drawn, Round round) throws InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Callable<Boolean>> tasks = new ArrayList<>();
            for (ElasticFault fault : drawn) {
                Random chance = new Random(random.nextLong());
                tasks.add(() -> {
                    Round.last(chance, 0, drawn.size() == 1 ? 0 : OFFSET_MILLIS_MAX);
                    LocalTime began = now();
                    say("since " + began + ": " + fault.inflict(round, chance));
                    return true;
                });
            }
            for (Future<Boolean> done : threads.invokeAll(tasks)) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Stuck stuck ? stuck : new IllegalStateException("a fault failed", e);
        } finally {
            threads.shutdownNow();
        }
    }

    private void lost(long beganNanos, boolean isExcused, String change) throws IOException {
        say(change);
        if (!isExcused) {
            stage.violated().accept("I18 epochs grow only when a majority of the voters crashed", change);
        }
        stage.clients().enterNextGeneration();
        losses.add(beganNanos, System.nanoTime());
    }

    private void checkOpenObjects(boolean leasesMustLast) throws IOException {
        if (!stage.clients().endedByThemselves().isEmpty()) {
            throw new Stuck("a client has ended by itself");
        }
        stage.clients()
                .checkOpenObjects(leasesMustLast)
                .forEach(words -> stage.violated().accept("a check of open objects", words));
    }

    /** The start of a JVM is not part of a recovery. */
    private void awaitStarts() throws InterruptedException {
        if (!Stage.await(
                START,
                () -> stage.fleet().staying().stream()
                        .allMatch(each -> each.isReady() || each.hasPrinted(InstanceProcess.STARTED)))) {
            throw new Stuck("not all of " + stage.fleet().staying() + " start");
        }
    }

    private void awaitWrite(Duration atMost) throws InterruptedException {
        long began = System.nanoTime();
        String failure = "the answer came too late";
        try (NamespaceManager prober = stage.connect("prober")) {
            while (millisSince(began) < atMost.toMillis()) {
                try {
                    prober.namespace("probed").put("/probe", Value.of("here"));
                    if (millisSince(began) < atMost.toMillis()) {
                        return;
                    }
                } catch (WhatnotException e) {
                    failure = String.valueOf(e.getMessage());
                    TimeUnit.MILLISECONDS.sleep(100);
                }
            }
        }
        throw new Stuck("no client can write within " + atMost.toSeconds() + " s: " + failure);
    }

    private Census awaitSettled() throws InterruptedException {
        long began = System.nanoTime();
        while (true) {
            Census census = Census.take(stage.network(), stage.fleet().running());
            Optional<String> disturbance = census.disturbance();
            if (disturbance.isEmpty()) {
                return census;
            }
            if (millisSince(began) > SETTLED.toMillis()) {
                throw new Stuck("after " + SETTLED.toSeconds() + " s " + disturbance.get());
            }
            TimeUnit.MILLISECONDS.sleep(500);
        }
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /** The time as the instances' logs have it. */
    private static LocalTime now() {
        return LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS);
    }

    private void say(String words) {
        out.accept(now() + "  " + words);
    }
}
