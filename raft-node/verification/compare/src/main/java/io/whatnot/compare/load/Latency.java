package io.whatnot.compare.load;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The median time of one worker's operation, in microseconds. */
final class Latency {
    @FunctionalInterface
    interface Step {
        void run() throws Exception;
    }

    private Latency() {}

    /** The step {@code before} runs before each operation, and its time does not count. */
    static Load of(Step before, Step operation) {
        return length -> {
            List<Long> nanos = new ArrayList<>();
            long end = System.nanoTime() + length.toNanos();
            do {
                before.run();
                long start = System.nanoTime();
                operation.run();
                nanos.add(System.nanoTime() - start);
            } while (System.nanoTime() - end < 0);
            Collections.sort(nanos);
            return nanos.get(nanos.size() / 2) / 1e3;
        };
    }
}
