package io.whatnot.spring.leases;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.TriggerContext;

/**
 * The firings of one schedule. It is both the trigger and the task of the scheduler, so it knows for which time a firing was planned,
 * however early or late that comes. It only passes the firing to its {@link Job}.
 */
final class Firings implements Trigger, SchedulingAwareRunnable {
    private final Trigger times;
    private final Duration initialDelay;
    private final Job job;
    private final Runnable method;
    private final String scheduler;

    private Clock clock = Clock.systemUTC();
    private @Nullable Instant planned;
    /** The time before that, unless it has fired. */
    private @Nullable Instant unfired;

    private boolean hasPlannedFired;
    private boolean hasStarted;

    /** @param scheduler the qualifier of the scheduler; empty for the default one */
    Firings(Trigger times, Duration initialDelay, Job job, Runnable method, String scheduler) {
        this.times = times;
        this.initialDelay = initialDelay;
        this.job = job;
        this.method = method;
        this.scheduler = scheduler;
    }

    /** Fires at the multiples of the rate since 1970, so that all instances have the same times, also after a restart. */
    static Trigger byTheClock(Duration rate, Duration initialDelay) {
        long millis = rate.toMillis();
        if (millis < 1) {
            throw new IllegalArgumentException("the rate is " + rate + ", but @RunOnce needs at least a millisecond");
        }
        return context -> {
            Instant now = context.getClock().instant();
            Instant last = context.lastScheduledExecution();
            Instant after = last == null ? now.plus(initialDelay) : last.isAfter(now) ? last : now;
            return Instant.ofEpochMilli((Math.floorDiv(after.toEpochMilli(), millis) + 1) * millis);
        };
    }

    @Override
    public synchronized @Nullable Instant nextExecution(TriggerContext context) {
        clock = context.getClock();
        if (!hasStarted) {
            hasStarted = true;
            job.resume(new Job.Firing(clock.instant(), method, scheduler), initialDelay);
        }
        unfired = hasPlannedFired ? null : planned;
        planned = times.nextExecution(context);
        hasPlannedFired = false;
        return planned;
    }

    @Override
    public void run() {
        Instant due = fired();
        if (due != null) {
            job.fire(new Job.Firing(due, method, scheduler));
        }
    }

    /** A scheduler with a thread for each task may plan the next time before this one runs, or may drop a firing. */
    private synchronized @Nullable Instant fired() {
        Instant earlier = unfired;
        unfired = null;
        if (earlier != null && (planned == null || distance(earlier).compareTo(distance(planned)) < 0)) {
            return earlier;
        }
        hasPlannedFired = true;
        return planned;
    }

    private Duration distance(Instant time) {
        return Duration.between(time, clock.instant()).abs();
    }

    @Override
    public String getQualifier() {
        return scheduler;
    }

    @Override
    public String toString() {
        return method.toString();
    }
}
