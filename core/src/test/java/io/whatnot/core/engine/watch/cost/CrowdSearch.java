package io.whatnot.core.engine.watch.cost;

import io.whatnot.core.engine.watch.cost.Crowd.Connections;
import io.whatnot.core.engine.watch.cost.Crowd.Paths;
import io.whatnot.core.engine.watch.cost.Crowd.Start;
import io.whatnot.core.engine.watch.cost.Crowd.Writes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a crowd, named or from a seed, at two sizes. Returns what is too expensive, or null. */
public final class CrowdSearch implements Function<Object, @Nullable String> {
    static final Map<String, Crowd> KNOWN = Map.of(
            "one delete below many watches",
            crowd(Connections.ONE, false, Paths.FOLDER, Start.NOW, Writes.ONE_LARGE_DELETE, 1),
            "many busy namespaces",
            crowd(Connections.ONE, true, Paths.NONE, Start.NOW, Writes.ALL_ELEMENTS, 2_000),
            "a fan-out",
            crowd(Connections.TEN, false, Paths.FOLDER, Start.NOW, Writes.ONE_ELEMENT, 1),
            "many initial states",
            crowd(Connections.MANY, false, Paths.FOLDER, Start.WITH_STATE, Writes.ONE_ELEMENT, 60_000),
            "many clients resume",
            crowd(Connections.MANY, false, Paths.OWN, Start.IN_THE_PAST, Writes.ALL_ELEMENTS, 1),
            "many prefix locks end above many watches",
            crowd(Connections.TEN, false, Paths.OWN, Start.NOW, Writes.ONE_LARGE_UNLOCK, 1));

    private static final int SMALL = 400;
    private static final int FACTOR = 4;

    /** Linear growth is a factor of 4, and quadratic growth one of 16. */
    private static final int GROWTH_MAX = 9;

    /** Below these, growth does not matter: a few turns of the hub, and what they allocate. */
    private static final long FEW_STEPS = 4_000_000;

    private static final long FEW_BYTES = 32 << 20;

    private static final long RETAINED_BYTES_MAX = CrowdRun.HEAP.heapBytes() / 4;

    private static Crowd crowd(
            Connections connections,
            boolean hasManyNamespaces,
            Paths paths,
            Start start,
            Writes writes,
            int valueBytes) {
        return new Crowd(
                connections,
                hasManyNamespaces,
                paths,
                Crowd.Filters.NONE,
                start,
                Crowd.Readers.FAST,
                writes,
                valueBytes,
                false);
    }

    @Override
    public @Nullable String apply(Object nameOrSeed) {
        Crowd crowd = nameOrSeed instanceof Long seed
                ? Crowd.random(seed)
                : Objects.requireNonNull(KNOWN.get(nameOrSeed.toString()));
        CrowdRun small = new CrowdRun(crowd, SMALL);
        CrowdRun large = new CrowdRun(crowd, FACTOR * SMALL);
        List<String> findings = new ArrayList<>();
        Stream.of(small.run(), large.run()).filter(Objects::nonNull).forEach(findings::add);
        checkGrowth("the longest task", small.longestTask, large.longestTask, FEW_STEPS, findings);
        checkGrowth("the bystander's wait", small.longestWait, large.longestWait, FEW_STEPS, findings);
        checkGrowth("what one task allocates", small.mostAllocated, large.mostAllocated, FEW_BYTES, findings);
        long smallCost = small.steps / small.items();
        long largeCost = large.steps / large.items();
        if (large.steps > FEW_STEPS && largeCost > 200 && largeCost > 5 * smallCost / 2) {
            findings.add("the steps for each watch and event grow from " + smallCost + " to " + largeCost);
        }
        if (large.mostRetained > RETAINED_BYTES_MAX) {
            findings.add("the hub keeps " + large.mostRetained + " bytes");
        }
        if (Boolean.getBoolean("cost.print")) {
            System.out.printf(
                    "%s: steps %d, each %d/%d, task %d/%d, wait %d/%d, allocated %d/%d, retained %d/%d%n",
                    crowd,
                    large.steps,
                    smallCost,
                    largeCost,
                    small.longestTask,
                    large.longestTask,
                    small.longestWait,
                    large.longestWait,
                    small.mostAllocated,
                    large.mostAllocated,
                    small.mostRetained,
                    large.mostRetained);
        }
        return findings.isEmpty() ? null : crowd + ": " + findings;
    }

    private static void checkGrowth(String what, long small, long large, long few, List<String> findings) {
        if (large > few && large > GROWTH_MAX * small) {
            findings.add(what + " grows from " + small + " to " + large);
        }
    }
}
