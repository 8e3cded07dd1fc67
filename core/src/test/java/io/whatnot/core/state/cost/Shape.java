package io.whatnot.core.state.cost;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A pattern of clients without its size: groups of owners, who arrive in this order, and then go away in some way.
 *
 * @param isInterleaved whether the large groups ask by turns, and not one after the other
 * @param batch how many requests an entry can have
 * @param order seeds the order in which the groups go away
 */
record Shape(List<Group> groups, boolean isInterleaved, int batch, Chore chore, long order) {

    /**
     * Owners who all do the same. In a path, {@code #} stands for the owner's number, {@code <} for the number before it,
     * {@code %} for its last digit, and {@code @} for a name that nobody else has.
     *
     * @param holds what each takes before anybody asks for more; perhaps nothing
     * @param asks what each then waits for; perhaps nothing
     */
    record Group(Size size, List<Target> holds, boolean isCached, List<Target> asks, Ending ending) {
        Group widened() {
            boolean hasClaim = Stream.concat(holds.stream(), asks.stream()).anyMatch(Target::isClaim);
            return size != Size.MANY || hasClaim ? this : new Group(Size.WIDE, holds, isCached, asks, ending);
        }

        @Override
        public String toString() {
            return size
                    + (holds.isEmpty() ? "" : (isCached ? " cache " : " hold ") + holds)
                    + (asks.isEmpty() ? "" : " ask " + asks) + " and " + ending;
        }
    }

    enum Size {
        ONE,
        MANY,
        /** A single owner that does as much as many do. It can wait only once, so it mostly tries. */
        ONE_AS_MANY,
        /** Fewer owners, whose leases have the most targets: 255 paths of their own, and then the group's. */
        WIDE
    }

    enum Ending {
        RELEASE,
        RELEASE_BACKWARDS,
        CANCEL,
        CANCEL_BACKWARDS,
        TIME_OUT,
        EXPIRE,
        CLOSE
    }

    /** Other work whose cost could grow with the state. It comes while everybody holds and waits. */
    enum Chore {
        NONE,
        PUTS_AND_DELETES,
        TRANSACTIONS,
        EXPIRING_ELEMENTS,
        EPHEMERAL_ELEMENTS,
        PRUNING,
        CHANGES_OF_RIGHTS,
        RESIZING,
        SWITCHING_DEADLOCK_BREAK,
        DROP
    }

    static final List<String> POOLS = List.of("/one", "/five");

    static Shape random(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Group> groups = Stream.generate(() -> group(random))
                .limit(2 + random.nextInt(4))
                .toList();
        if (seed % 4 == 3) {
            groups = groups.stream()
                    .map(group -> random.nextBoolean() ? group.widened() : group)
                    .toList();
        }
        Chore chore = random.nextInt(3) == 0 ? any(random, Chore.values()) : Chore.NONE;
        return new Shape(groups, random.nextInt(3) == 0, any(random, 1, 16, 1_024), chore, random.nextLong());
    }

    private static Group group(SplittableRandom random) {
        Size size = random.nextInt(12) == 0 ? Size.ONE_AS_MANY : any(random, Size.ONE, Size.MANY, Size.MANY);
        int role = random.nextInt(3);
        List<Target> holds = role == 0 ? List.of() : List.of(held(random, size));
        List<Target> asks = role == 1 ? List.of() : asked(random);
        boolean isCached = !holds.isEmpty() && !holds.get(0).isClaim() && random.nextInt(8) == 0;
        return new Group(size, holds, isCached, asks, any(random, Ending.values()));
    }

    /** Mostly something that all of a group can hold at once. */
    private static Target held(SplittableRandom random, Size size) {
        Target target = target(random);
        boolean isOneForAll = target.path().toString().matches("[a-z/%]*");
        return size == Size.MANY && isOneForAll && !target.isClaim() ? target.shared() : target;
    }

    private static List<Target> asked(SplittableRandom random) {
        Target first = target(random);
        Target second = target(random);
        return random.nextInt(4) != 0 || first.isClaim() || second.isClaim() ? List.of(first) : List.of(first, second);
    }

    private static Target target(SplittableRandom random) {
        if (random.nextInt(16) == 0) {
            return Target.claim(AbsolutePath.parse(POOLS.get(random.nextInt(POOLS.size()))), 1);
        }
        String top = any(random, "/a", "/a", "/a", "/b", "/c");
        Target target = switch (random.nextInt(10)) {
            case 0, 1, 2 -> Target.prefix(top);
            case 3, 4 -> Target.element(top + "/x");
            case 5, 6 -> Target.element(top + "/@");
            case 7 -> Target.element(top + "/#");
            case 8 -> Target.element(top + any(random, "/<", "/%"));
            default -> Target.prefix(top + any(random, "/#", "/%"));
        };
        return random.nextInt(4) == 0 ? target.shared() : target;
    }

    @SafeVarargs
    private static <T> T any(SplittableRandom random, T... all) {
        return all[random.nextInt(all.length)];
    }

    /** The shapes with one group or the chore less. */
    List<Shape> simpler() {
        List<Shape> all = new ArrayList<>();
        if (chore != Chore.NONE) {
            all.add(new Shape(groups, isInterleaved, batch, Chore.NONE, order));
        }
        for (int i = 0; i < groups.size(); i++) {
            List<Group> fewer = new ArrayList<>(groups);
            fewer.remove(i);
            all.add(new Shape(fewer, isInterleaved, batch, chore, order));
        }
        return all;
    }
}
