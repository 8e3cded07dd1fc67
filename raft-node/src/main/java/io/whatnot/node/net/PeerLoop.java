package io.whatnot.node.net;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A use of the process's event loop for heartbeats, votes and Whatnot's own requests between nodes, in both directions. It
 * ends with its last use. Clients and entries have other loops, so that they delay no heartbeat.
 */
public final class PeerLoop extends LoopScheduler {
    private static final class Shared {
        private int uses;
        private @Nullable EventLoopGroup group;

        synchronized EventLoop acquire() {
            if (group == null) {
                EventLoopGroup one = Sockets.available().group(1, new DefaultThreadFactory("whatnot-nodes-io", true));
                one.execute(() -> {}); // creating a thread may fail later
                group = one;
            }
            uses++;
            return group.next();
        }

        synchronized void release() {
            if (--uses == 0) {
                Objects.requireNonNull(group)
                        .shutdownGracefully(QUIET_MILLIS, SHUTDOWN_MILLIS_MAX, TimeUnit.MILLISECONDS);
                group = null;
            }
        }
    }

    private static final Shared OF_PROCESS = new Shared();

    public PeerLoop() {
        super(OF_PROCESS.acquire(), OF_PROCESS::release);
    }
}
