package io.whatnot.node.members.elastic.model;

import io.whatnot.node.members.elastic.model.Step.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Looks for a world that breaks a promise. */
@SuppressWarnings("EnumOrdinal") // indexes the weights of a walk
final class Search {
    /** A world, and the way to it. The steps of the way are made again when a trace is needed. */
    private record Visit(World world, @Nullable Way way) {}

    private record Way(@Nullable Way before, int choice) {}

    private final Design design;
    private final Model model;
    private final Promise[] promises;
    private final Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    private long[] seen = new long[1 << 10];
    private long states;

    private Search(Design design, Promise[] promises) {
        this.promises = promises;
        this.design = design;
        this.model = new Model(design);
    }

    /** Visits all worlds, breadth first, so a trace is a shortest one. */
    static Outcome everywhere(Design design, Promise... promises) {
        return new Search(design, promises).explore();
    }

    static Outcome atRandom(Design design, long seed, int walks, int stepsMax) {
        return new Search(design, Promise.values()).walk(new Random(seed), walks, stepsMax);
    }

    private Outcome explore() {
        Queue<Visit> queue = new ArrayDeque<>(List.of(new Visit(model.start(), null)));
        while (!queue.isEmpty()) {
            Visit visit = queue.remove();
            List<Step> steps = model.steps(visit.world());
            for (int choice = 0; choice < steps.size(); choice++) {
                World next = steps.get(choice).next();
                if (isNew(next) || !next.broken.isEmpty()) {
                    kinds.add(steps.get(choice).kind());
                    Way way = new Way(visit.way(), choice);
                    if (brokenIn(next) != null) {
                        return outcome(brokenIn(next), way);
                    }
                    queue.add(new Visit(next, way));
                }
            }
        }
        return outcome(null, null);
    }

    private Outcome walk(Random random, int walks, int stepsMax) {
        for (int walk = 0; walk < walks; walk++) {
            // Each walk has its own weights. With equal ones, all walks would spend their takeovers and crashes at
            // once.
            double[] weights = random.doubles(Kind.values().length)
                    .map(x -> Math.pow(x, 4))
                    .toArray();
            weights[Kind.REPLICATE.ordinal()] += 0.5;
            World world = model.start();
            Way way = null;
            for (int i = 0; i < stepsMax; i++) {
                List<Step> steps = model.steps(world);
                if (steps.isEmpty()) {
                    break;
                }
                way = new Way(way, choose(steps, weights, random));
                world = steps.get(way.choice()).next();
                kinds.add(steps.get(way.choice()).kind());
                states++;
                if (brokenIn(world) != null) {
                    return outcome(brokenIn(world), way);
                }
            }
        }
        return outcome(null, null);
    }

    /** The steps of a kind share its weight. */
    private static int choose(List<Step> steps, double[] weights, Random random) {
        int[] counts = new int[weights.length];
        steps.forEach(step -> counts[step.kind().ordinal()]++);
        int chosen = 0;
        double sum = 0;
        for (int i = 0; i < steps.size(); i++) {
            int kind = steps.get(i).kind().ordinal();
            double weight = weights[kind] / counts[kind];
            sum += weight;
            chosen = random.nextDouble() * sum < weight ? i : chosen;
        }
        return chosen;
    }

    private @Nullable Promise brokenIn(World world) {
        for (Promise promise : promises) {
            if (!model.holds(promise, world)) {
                return promise;
            }
        }
        return null;
    }

    private boolean isNew(World world) {
        if (!insert(seen, world.fingerprint() | 1)) {
            return false;
        }
        if (++states > seen.length / 2) {
            long[] larger = new long[2 * seen.length];
            for (long fingerprint : seen) {
                if (fingerprint != 0) {
                    insert(larger, fingerprint);
                }
            }
            seen = larger;
        }
        return true;
    }

    private static boolean insert(long[] table, long fingerprint) {
        int at = (int) (fingerprint >>> 32) & (table.length - 1);
        while (table[at] != 0 && table[at] != fingerprint) {
            at = (at + 1) & (table.length - 1);
        }
        boolean isNew = table[at] == 0;
        table[at] = fingerprint;
        return isNew;
    }

    private Outcome outcome(@Nullable Promise broken, @Nullable Way way) {
        return new Outcome(design, states, kinds, broken, replay(way));
    }

    private List<Step> replay(@Nullable Way way) {
        if (way == null) {
            return new ArrayList<>();
        }
        List<Step> trace = replay(way.before());
        World world =
                trace.isEmpty() ? model.start() : trace.get(trace.size() - 1).next();
        trace.add(model.steps(world).get(way.choice()));
        return trace;
    }
}
