package io.whatnot.samples.recipes;

import io.whatnot.client.Namespace;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Sends a report once an hour, although every process has a timer for it. */
public record HourlyReport(Namespace namespace, Runnable report) {
    /** To be called by the timer, with the time of day. Returns false if another process has sent the report of this hour. */
    public boolean send(Instant now) throws Exception {
        return namespace.runOnce("/jobs/report", now.truncatedTo(ChronoUnit.HOURS), lease -> report.run());
    }
}
