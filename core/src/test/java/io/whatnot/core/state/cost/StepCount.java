package io.whatnot.core.state.cost;

/** The steps of the code in one {@link CountingLoader}, which one thread uses. */
public final class StepCount {
    private static long steps;
    private static long limit = Long.MAX_VALUE;

    private StepCount() {}

    /** Ends work that would take too long to wait for. The state machine catches no such error. */
    static final class Exceeded extends Error {
        private static final long serialVersionUID = 1;
    }

    public static void step() {
        if (++steps > limit) {
            throw new Exceeded();
        }
    }

    /** Returns the steps of some work, which may take so many. */
    public static long of(Runnable work, long max) {
        long before = steps;
        limit = before + max;
        try {
            work.run();
        } finally {
            limit = Long.MAX_VALUE;
        }
        return steps - before;
    }
}
