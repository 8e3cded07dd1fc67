package io.whatnot.spring;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** A scheduler with one thread, whose one task with a trigger fires when the test says so, by a clock of its own. */
@SuppressWarnings({"serial", "NullAway"}) // Spring schedules the task before a test asks
final class ManualScheduler extends ThreadPoolTaskScheduler {
    final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();

    private final Instant start;
    private Runnable task;
    private Trigger trigger;
    private Instant planned;

    ManualScheduler(Instant start) {
        this.start = start;
        setErrorHandler(failures::add);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
        this.task = task;
        this.trigger = trigger;
        planned = trigger.nextExecution(new SimpleTriggerContext(Clock.fixed(start, ZoneOffset.UTC)));
        return null;
    }

    Instant planned() {
        return planned;
    }

    /** Fires so long after the planned time, and plans the next firing. */
    void fire(Duration late) {
        Instant now = planned.plus(late);
        task.run();
        SimpleTriggerContext context = new SimpleTriggerContext(Clock.fixed(now, ZoneOffset.UTC));
        context.update(planned, now, now);
        planned = trigger.nextExecution(context);
    }
}
