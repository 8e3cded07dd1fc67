package io.whatnot.client.internal.wire;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.whatnot.core.grpc.LastingLoops;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The event loops of all clients in this process. Their threads start with the first connections, and end when the last client is closed. If they
 * lived longer, an application server would report them as leaked, and the JVM would wait 0.3 s for them when it exits.
 */
final class SharedEventLoops {
    /** Netty's quiet period: at shutdown, it keeps running tasks until none arrives for this long. */
    private static final long QUIET_MILLIS = 100;

    private static final long SHUTDOWN_MILLIS_MAX = 1_000;

    /** The process-wide instance. */
    static final SharedEventLoops OF_PROCESS = new SharedEventLoops();

    private int users;
    private @Nullable EventLoopGroup group;

    /** Returns the event loops. Call {@link #release} exactly once for each call. */
    synchronized EventLoopGroup acquire() {
        if (users++ == 0) {
            group = LastingLoops.ofJdk(0, new DefaultThreadFactory("whatnot-client-io", true));
        }
        return Objects.requireNonNull(group);
    }

    synchronized void release() {
        if (--users == 0) {
            Objects.requireNonNull(group).shutdownGracefully(QUIET_MILLIS, SHUTDOWN_MILLIS_MAX, TimeUnit.MILLISECONDS);
            group = null;
        }
    }
}
