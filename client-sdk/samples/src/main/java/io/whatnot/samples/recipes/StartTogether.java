package io.whatnot.samples.recipes;

import io.whatnot.client.ClusterLatch;
import io.whatnot.client.Namespace;
import java.time.Duration;

/** Has processes wait for each other. */
public final class StartTogether {
    private StartTogether() {}

    /** Returns true when that many processes are ready, false if some are not after a minute. */
    public static boolean ready(Namespace namespace, String release, int processes) throws InterruptedException {
        ClusterLatch latch = namespace.latch("/releases/" + release, processes);
        latch.countDown();
        return latch.await(Duration.ofMinutes(1));
    }
}
