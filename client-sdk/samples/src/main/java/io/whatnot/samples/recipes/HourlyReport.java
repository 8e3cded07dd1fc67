package io.whatnot.samples.recipes;

import io.whatnot.client.Namespace;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Sends a report at each full hour, although every process has a timer for it. The timer knows the hour for which it fires, so it does
 * no harm if it is early or late. It does not fire at the start: a cluster forgets the last run when all its instances stop, so a
 * restart would repeat the report.
 *
 * @param timer has a thread for this job alone, which waits while another process sends the report
 */
public record HourlyReport(Namespace namespace, Runnable report, ScheduledExecutorService timer, InstantSource clock) {
    /** Call this once in every process. To stop, shut the timer down. */
    public void start() {
        planAfter(clock.instant());
    }

    private void planAfter(Instant time) {
        Instant due = time.truncatedTo(ChronoUnit.HOURS).plus(Duration.ofHours(1));
        timer.schedule(() -> send(due), Duration.between(clock.instant(), due).toMillis(), TimeUnit.MILLISECONDS);
    }

    private void send(Instant due) {
        try {
            namespace.runOnce("/jobs/report", due, lease -> report.run());
        } catch (Exception e) { // another process takes over
            LoggerFactory.getLogger(HourlyReport.class).warn("the report for {} has failed here", due, e);
        }
        Instant now = clock.instant();
        planAfter(now.isAfter(due) ? now : due);
    }
}
