package io.whatnot.core.state.cost;

import static io.whatnot.core.model.Target.element;
import static io.whatnot.core.model.Target.prefix;
import static io.whatnot.core.state.cost.Shape.Ending.CANCEL;
import static io.whatnot.core.state.cost.Shape.Ending.EXPIRE;
import static io.whatnot.core.state.cost.Shape.Ending.RELEASE;
import static io.whatnot.core.state.cost.Shape.Ending.TIME_OUT;
import static io.whatnot.core.state.cost.Shape.Size.MANY;
import static io.whatnot.core.state.cost.Shape.Size.ONE;

import io.whatnot.core.model.Target;
import io.whatnot.core.state.cost.Shape.Group;
import io.whatnot.core.testing.TestSize;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Judges shapes inside a {@link CountingLoader}. Returns the finding for a seed or a known shape's name, or null. */
@SuppressWarnings("NullAway") // null stands for none
public final class CostSearch implements Function<Object, String> {
    /** Four times the requests may take this many times the steps. */
    private static final int GROWTH_MAX = 6;

    /** What it takes to end a full session in one revision, with some room. */
    private static final long ENTRY_STEPS_MAX = 40_000_000;

    /** The searches of a command have a fixed budget, so cost grows faster until that is reached. Growth must end by the last size. */
    private static final int[] SIZES = {125, 500, 2_000, 8_000};

    private static final List<Target> NOTHING = List.of();

    /** Patterns that once stalled a cluster, and their relatives. */
    static final Map<String, Shape> KNOWN = new TreeMap<>(Map.of(
            "workers behind a backup",
            shape(false, jobs(), backup(), group(MANY, element("/b/@"), element("/a/@"), RELEASE)),
            "workers that others wait for, behind a backup",
            shape(
                    false,
                    jobs(),
                    backup(),
                    group(MANY, element("/b/#"), element("/a/@"), RELEASE),
                    group(MANY, null, element("/b/#"), RELEASE)),
            "jobs that overtake a backup and its queue for one lock",
            shape(
                    false,
                    group(ONE, element("/a/x"), null, RELEASE),
                    backup(),
                    group(MANY, null, element("/a/x"), RELEASE),
                    group(MANY, element("/a/@"), element("/a/x"), RELEASE)),
            "a storm with prefixes",
            shape(
                    true,
                    group(ONE, prefix("/a").shared(), null, RELEASE),
                    group(MANY, null, element("/a/%"), EXPIRE),
                    group(MANY, null, prefix("/a"), EXPIRE)),
            "readers that time out",
            shape(
                    false,
                    group(MANY, element("/a/x").shared(), null, RELEASE),
                    group(ONE, null, element("/a/x"), RELEASE),
                    group(MANY, element("/b/@"), element("/a/x").shared(), TIME_OUT),
                    group(ONE, null, element("/a/x"), RELEASE)),
            "readers that all upgrade",
            shape(false, group(MANY, element("/a/x").shared(), element("/a/x"), RELEASE)),
            "readers and writers",
            shape(
                    true,
                    group(ONE, element("/a/x"), null, RELEASE),
                    group(MANY, element("/b/@"), element("/a/x"), RELEASE),
                    group(MANY, element("/b/@"), element("/a/x").shared(), RELEASE)),
            "shared prefixes",
            shape(false, jobs(), group(MANY, null, prefix("/a").shared(), RELEASE)),
            "two targets",
            shape(
                    false,
                    group(ONE, prefix("/a"), null, RELEASE),
                    new Group(
                            MANY, List.of(element("/b/@")), false, List.of(element("/a/%"), element("/a/%")), RELEASE)),
            "a chain",
            shape(
                    false,
                    group(ONE, element("/a/-1"), null, CANCEL),
                    group(MANY, element("/a/#"), element("/a/<"), RELEASE))));

    static {
        for (String name :
                List.of("a chain", "readers and writers", "readers that all upgrade", "workers behind a backup")) {
            Shape narrow = KNOWN.get(name);
            List<Group> wide = narrow.groups().stream().map(Group::widened).toList();
            KNOWN.put(name + ", with wide leases", new Shape(wide, false, 1_024, Shape.Chore.NONE, 2));
        }
        KNOWN.put(
                "readers that overtake wide requests",
                new Shape(
                        List.of(
                                group(ONE, null, prefix("/a"), CANCEL),
                                new Group(
                                        Shape.Size.WIDE,
                                        NOTHING,
                                        false,
                                        List.of(prefix("/b"), element("/a/@")),
                                        EXPIRE),
                                group(MANY, prefix("/b").shared(), prefix("/a"), CANCEL)),
                        false,
                        1,
                        Shape.Chore.NONE,
                        2));
        KNOWN.put(
                "a crowd that searches through wide requests",
                new Shape(
                        List.of(
                                group(ONE, element("/a/-1"), null, CANCEL),
                                group(Shape.Size.WIDE, element("/a/#"), element("/a/<"), RELEASE),
                                group(MANY, element("/b/#"), element("/a/15"), RELEASE),
                                group(MANY, null, element("/b/#"), RELEASE)),
                        false,
                        1_024,
                        Shape.Chore.NONE,
                        2));
    }

    private static Group jobs() {
        return group(MANY, element("/a/@"), null, RELEASE);
    }

    private static Group backup() {
        return group(ONE, null, prefix("/a"), RELEASE);
    }

    private static Group group(Shape.Size size, Target holds, Target asks, Shape.Ending ending) {
        return new Group(
                size, holds == null ? NOTHING : List.of(holds), false, asks == null ? NOTHING : List.of(asks), ending);
    }

    private static Shape shape(boolean isInterleaved, Group... groups) {
        return new Shape(List.of(groups), isInterleaved, 16, Shape.Chore.NONE, 2);
    }

    @Override
    public String apply(Object seedOrName) {
        if (seedOrName instanceof String name) {
            return judge(KNOWN.get(name), 1);
        }
        long seed = (Long) seedOrName;
        int from = seed % 16 == 0 && TestSize.isFull() ? SIZES.length - 2 : 0; // only a large run shows a long entry
        Shape shape = Shape.random(seed);
        String finding = judge(shape, from);
        for (int i = 0; finding != null && i < shape.simpler().size(); i++) {
            String simpler = judge(shape.simpler().get(i), from);
            if (simpler != null) {
                shape = shape.simpler().get(i);
                finding = simpler;
                i = -1;
            }
        }
        return finding;
    }

    private static String judge(Shape shape, int from) {
        int at = from;
        try {
            Leader small = new Run(shape, SIZES[at]).play();
            while (true) {
                Leader large = new Run(shape, SIZES[++at]).play();
                String counts =
                        "size " + SIZES[at] + " takes " + large.steps + " steps instead of " + small.steps + ", "
                                + large.longestEntry + " in one entry, and " + large.longestSearch + " instead of "
                                + small.longestSearch + " in one of " + large.searches + " searches: " + shape;
                if (Boolean.getBoolean("cost.print")) {
                    System.out.println(counts);
                }
                boolean grows = large.hasNamespace == small.hasNamespace
                        && (large.steps > GROWTH_MAX * small.steps
                                || large.longestSearch > GROWTH_MAX * Math.max(small.longestSearch, small.steps));
                if (large.longestEntry > ENTRY_STEPS_MAX || (grows && at == SIZES.length - 1)) {
                    return counts;
                }
                if (!grows) {
                    return null;
                }
                small = large;
            }
        } catch (StepCount.Exceeded endless) {
            return "size " + SIZES[at] + " takes too many steps to count: " + shape;
        }
    }
}
