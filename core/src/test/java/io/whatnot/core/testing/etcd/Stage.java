package io.whatnot.core.testing.etcd;

import io.whatnot.core.time.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** What the loads of a workload share. */
final class Stage {
    final Scheduler scheduler;
    final Journal journal = new Journal();
    boolean isStopped;
    int callsUnderWay;

    private final long startNanos;
    private long lastNanos;
    private long failedNanos;
    private Supplier<String> failure = () -> "";

    Stage(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.startNanos = scheduler.nanoTime();
    }

    /** A time that is later than all before it, also on a virtual clock that stands still. */
    long now() {
        lastNanos = Math.max(lastNanos + 1, scheduler.nanoTime() - startNanos);
        return lastNanos;
    }

    /** A call or a watch has failed, as it may under faults. */
    void failed(Supplier<String> words) {
        failedNanos = now();
        failure = words;
    }

    Optional<String> failureWithin(Duration time) {
        return now() - failedNanos < time.toNanos() ? Optional.of(failure.get()) : Optional.empty();
    }
}
