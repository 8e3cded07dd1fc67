package io.whatnot.node.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class PeerLoopTest {
    @Test
    void closingOneUseDropsItsTasksAndLeavesTheOthersRunning() throws Exception {
        try (PeerLoop kept = new PeerLoop()) {
            PeerLoop closed = new PeerLoop();
            assertThat(closed.loop()).isSameAs(kept.loop());
            closed.close();
            closed.close();

            CompletableFuture<String> first = new CompletableFuture<>();
            closed.schedule(0, () -> first.complete("of the closed one"));
            kept.schedule(50, () -> first.complete(Thread.currentThread().getName()));

            assertThat(first.get(1, TimeUnit.MINUTES)).startsWith("whatnot-nodes-io");
            assertThat(kept.loop().isShuttingDown()).isFalse();
        }
    }
}
