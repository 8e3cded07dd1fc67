package io.whatnot.node.port.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.whatnot.core.protocol.v1.V1;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** This node's counters of the last hour, so that the console's charts have a history when the page opens. */
final class Activity {
    static final int SAMPLE_SECONDS = 5;
    static final int SAMPLES_MAX = 3_600 / SAMPLE_SECONDS;

    private record Sample(long nanos, long waiting, long requests, long reads, long commits, long commitMicros) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private final LongSupplier nanos;

    Activity(LongSupplier nanos) {
        this.nanos = nanos;
    }

    void addTo(Routes routes, Supplier<V1.StatusReply> status) {
        routes.status(
                "/api/v1/console/activity",
                exchange ->
                        exchange.json(HttpResponseStatus.OK, json(status.get().getNode())));
    }

    /** Takes samples until the returned future is cancelled. */
    Future<?> start(ScheduledExecutorService timer, Supplier<? extends V1.StatusReplyOrBuilder> status) {
        return timer.scheduleWithFixedDelay(() -> add(status.get()), SAMPLE_SECONDS, SAMPLE_SECONDS, TimeUnit.SECONDS);
    }

    synchronized void add(V1.StatusReplyOrBuilder status) {
        if (samples.size() == SAMPLES_MAX) {
            samples.removeFirst();
        }
        samples.addLast(new Sample(
                nanos.getAsLong(),
                status.getWaiting(),
                status.getCountersOrDefault("requests_applied", 0),
                status.getCountersOrDefault("reads", 0),
                status.getCountersOrDefault("commits", 0),
                status.getCountersOrDefault("commit_micros", 0)));
    }

    /** The samples, oldest first. Each has its age in milliseconds, because the browser's clock may differ. */
    synchronized String json(String node) {
        long now = nanos.getAsLong();
        return Json.object(json -> {
            json.writeStringProperty("node", node);
            json.writeArrayPropertyStart("samples");
            for (Sample sample : samples) {
                json.writeStartObject();
                json.writeNumberProperty("age", TimeUnit.NANOSECONDS.toMillis(now - sample.nanos));
                json.writeNumberProperty("waiting", sample.waiting);
                json.writeNumberProperty("requests", sample.requests);
                json.writeNumberProperty("reads", sample.reads);
                json.writeNumberProperty("commits", sample.commits);
                json.writeNumberProperty("commitMicros", sample.commitMicros);
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }
}
