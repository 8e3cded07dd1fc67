package io.whatnot.node.etcd.oracle;

import java.util.List;
import java.util.SplittableRandom;

/** All chance of a run, from one seed. */
final class Dice {
    private final SplittableRandom random;

    Dice(long seed) {
        random = new SplittableRandom(seed);
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    /** Both bounds are inclusive. */
    long between(long min, long max) {
        return random.nextLong(min, max + 1);
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    long oneOf(long... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
