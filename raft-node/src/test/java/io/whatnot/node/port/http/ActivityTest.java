package io.whatnot.node.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.protocol.v1.V1;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ActivityTest {
    @Test
    void keepsTheSamplesOfTheLastHourWithTheirAges() {
        AtomicLong nanos = new AtomicLong();
        Activity activity = new Activity(nanos::get);

        for (int i = 1; i <= Activity.SAMPLES_MAX + 2; i++) {
            activity.add(V1.StatusReply.newBuilder().setWaiting(i).putCounters("requests_applied", 10L * i));
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(Activity.SAMPLE_SECONDS));
        }

        assertThat(activity.json("n1"))
                .startsWith("{\"node\":\"n1\",\"samples\":[{\"age\":3600000,\"waiting\":3,\"requests\":30,")
                .contains("{\"age\":5000,\"waiting\":722,");
    }
}
