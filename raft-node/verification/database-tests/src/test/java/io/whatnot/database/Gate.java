package io.whatnot.database;

import java.util.concurrent.Semaphore;

/** Holds the writes of a process at the step that their requests have named. */
final class Gate {
    private static final ThreadLocal<Step> WANTED = new ThreadLocal<>();
    private static final ThreadLocal<Boolean> HAS_CHANGED = ThreadLocal.withInitial(() -> false);
    private static final Semaphore OPEN = new Semaphore(0);

    private Gate() {}

    /** @param step null for none */
    static void holdAt(Step step) {
        WANTED.set(step);
        HAS_CHANGED.remove();
    }

    /** The steps of a commit count only in the transaction that has the change. */
    static void pass(Step step) {
        if (step == Step.CHANGED) {
            HAS_CHANGED.set(true);
        }
        if (HAS_CHANGED.get() && step == WANTED.get()) {
            WANTED.remove();
            OPEN.acquireUninterruptibly();
        }
    }

    static int held() {
        return OPEN.getQueueLength();
    }

    static void open() {
        OPEN.release(held());
    }
}
