package io.whatnot.client.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SharedEventLoopsTest {
    @Test
    void eventLoopsEndWithTheLastOfTheirClients() {
        SharedEventLoops shared = new SharedEventLoops();
        EventLoopGroup loops = shared.acquire();
        assertThat(shared.acquire()).isSameAs(loops);
        shared.release();
        assertThat(loops.isShuttingDown()).isFalse();
        shared.release();
        await().atMost(Duration.ofSeconds(30)).until(loops::isTerminated);

        EventLoopGroup next = shared.acquire();
        assertThat(next.isShuttingDown()).isFalse();
        shared.release();
    }
}
