package io.whatnot.node.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LogLoopTest {
    @Test
    void onlySoManyClientsShareTheLoopAtOnce() {
        try (LogLoop log = new LogLoop(2)) {
            List<EmbeddedChannel> clients =
                    Stream.generate(EmbeddedChannel::new).limit(4).toList();

            assertThat(log.placeFor(clients.get(0))).isNotNull();
            assertThat(log.placeFor(clients.get(1))).isNotNull();
            assertThat(log.placeFor(clients.get(2))).isNull();
            clients.get(0).close();
            assertThat(log.placeFor(clients.get(3))).isNotNull();
        }
    }

    @Test
    void noClientSharesItWithALogOnDisk() {
        try (LogLoop log = new LogLoop(true)) {
            assertThat(log.placeFor(new EmbeddedChannel())).isNull();
        }
    }

    @Test
    void theThreadEndsWithTheLastUse() {
        LogLoop log = new LogLoop(false);
        LoopScheduler timers = log.use();
        log.close();
        log.close();

        assertThat(CompletableFuture.supplyAsync(LogLoop::current, log).join()).isSameAs(log);
        assertThat(log.loop().isShuttingDown()).isFalse();
        timers.close();
        await().until(() -> log.loop().isTerminated());
    }
}
