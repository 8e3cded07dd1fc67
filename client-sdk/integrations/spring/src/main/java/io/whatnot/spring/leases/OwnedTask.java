package io.whatnot.spring.leases;

import io.whatnot.client.internal.base.Owners;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;

/**
 * A task that is an owner of its own each time it runs.
 *
 * @param scheduler the qualifier of its scheduler; null or empty for the default one
 */
record OwnedTask(Runnable task, @Nullable String scheduler) implements SchedulingAwareRunnable {
    @Override
    @SuppressWarnings("try") // the turn is used through its thread
    public void run() {
        try (Owners.Turn turn = Owners.beginTask()) {
            task.run();
        }
    }

    @Override
    public @Nullable String getQualifier() {
        return scheduler;
    }

    /** The actuator shows this. */
    @Override
    public String toString() {
        return task.toString();
    }
}
