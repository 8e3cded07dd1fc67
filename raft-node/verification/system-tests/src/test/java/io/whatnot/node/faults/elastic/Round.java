package io.whatnot.node.faults.elastic;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * What the faults that overlap have in common.
 *
 * @param before the settled cluster at the start
 * @param spared the instances that no fault may end
 * @param sides the side of a partition for each address, 0 or 1
 */
record Round(
        Stage stage, Census before, Set<FaultyInstance> spared, Casualties casualties, Map<String, Integer> sides) {
    /** An address that the partition has not placed, such as a newcomer's, gets either side. */
    int sideOf(String address) {
        return sides.computeIfAbsent(address, newcomer -> newcomer.hashCode() & 1);
    }

    /** Reserves up to so many of the candidates for a fault that ends them. */
    List<FaultyInstance> doom(List<FaultyInstance> candidates, int count) {
        List<FaultyInstance> doomed = new ArrayList<>();
        for (FaultyInstance candidate : candidates) {
            if (doomed.size() < count && !spared.contains(candidate) && candidate.doom()) {
                doomed.add(candidate);
            }
        }
        return doomed;
    }

    static <T> List<T> shuffled(List<T> items, Random random) {
        List<T> copy = new ArrayList<>(items);
        Collections.shuffle(copy, random);
        return copy;
    }

    /** How long a fault lasts is part of the fault; nothing is waited for. */
    static void last(Random random, long millisMin, long millisMax) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(millisMin + random.nextLong(millisMax - millisMin + 1));
    }
}
