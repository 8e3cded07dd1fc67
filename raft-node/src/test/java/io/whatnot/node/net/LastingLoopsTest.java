package io.whatnot.node.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LastingLoopsTest {
    /** Netty logs why a task has failed. The heap is still full then. */
    private static final class Overflow extends OutOfMemoryError {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new OutOfMemoryError("of a test");
        }
    }

    @Test
    void aLoopOutlivesAnErrorThatNettyCanNotLog() throws Exception {
        EventLoopGroup loops = Sockets.available().eventLoops(1, "test");
        try {
            loops.execute(() -> {
                throw new Overflow();
            });
            assertThat(loops.submit(() -> "runs").get(1, TimeUnit.MINUTES)).isEqualTo("runs");
            assertThat(loops.isShuttingDown()).isFalse();
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
