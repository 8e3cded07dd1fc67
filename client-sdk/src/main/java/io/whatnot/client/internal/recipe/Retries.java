package io.whatnot.client.internal.recipe;

import io.whatnot.client.internal.base.Backoff;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Problems;
import io.whatnot.client.internal.base.RestartableTimer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Repeats an attempt of a recipe that never gives up. If the recipe does not work for several seconds, the log and
 * {@code health()} report it. Guarded by the client lock.
 */
public final class Retries {
    private static final Backoff BACKOFF = new Backoff(50, 1_000);
    private static final long REPORT_MILLIS = 5_000;

    private enum State {
        WORKING,
        /** The trouble is too young to report. */
        FAILING,
        REPORTED
    }

    private final ClientContext context;
    private final Logger log;
    private final String object;
    private final Problems.Entry health;
    private final RestartableTimer retry;
    private final RestartableTimer report;
    private State state = State.WORKING;
    private String problem = "";
    private int failures;

    /**
     * @param object the description of the recipe, such as "the candidacy at /jobs in shop"
     * @param attempt runs under the lock
     */
    public Retries(ClientContext context, Logger log, String object, Runnable attempt) {
        this.context = context;
        this.log = log;
        this.object = object;
        this.health = context.problems().of(object);
        this.retry = context.timer(attempt);
        this.report = context.timer(this::report);
    }

    /** Records a failed attempt, and schedules the next. */
    public void failed(@Nullable String why) {
        if (!context.bodies().isClosing()) {
            hindered(why + "; the client keeps trying");
            retry.start(BACKOFF.millis(++failures, context.random()));
        }
    }

    /** Schedules an attempt that does not follow a failure. */
    public void after(long millis) {
        if (!context.bodies().isClosing()) {
            retry.start(millis);
        }
    }

    /** Records that the recipe does not work now. */
    void hindered(String why) {
        log.debug("{} does not work: {}", object, why);
        problem = "does not work: " + why;
        switch (state) {
            case WORKING -> {
                state = State.FAILING;
                report.start(REPORT_MILLIS);
            }
            case FAILING -> {}
            case REPORTED -> health.report(problem);
        }
    }

    private void report() {
        state = State.REPORTED;
        health.report(problem);
        String text = problem;
        context.lock().later(() -> log.warn("{} {}", object, text));
    }

    public void succeeded() {
        if (state == State.REPORTED) {
            context.lock().later(() -> log.info("{} works again", object));
        }
        stop();
    }

    /** Cancels the next attempt, and withdraws the report. */
    public void stop() {
        health.clear();
        state = State.WORKING;
        failures = 0;
        retry.stop();
        report.stop();
    }
}
