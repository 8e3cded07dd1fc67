package io.whatnot.core.grpc;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Event loops that outlive an {@link OutOfMemoryError} of the application. Netty's own would end for good, and with them
 * all connections and timers that they are given later.
 */
public final class LastingLoops {
    /** They need Netty 4.2. Spring Boot 3 replaces it with 4.1, whose loops cannot be extended. */
    public static final boolean ARE_AVAILABLE = EventLoopGroup.class.getResource("IoHandlerFactory.class") != null;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private LastingLoops() {}

    /** Returns loops for the JDK's sockets; with Netty 4.1, they are ordinary ones. A count of 0 means Netty's default. */
    @SuppressWarnings("deprecation") // Netty 4.1 has only NioEventLoopGroup
    public static EventLoopGroup ofJdk(int count, ThreadFactory threads) {
        return ARE_AVAILABLE ? of(count, threads, NioIoHandler.newFactory()) : new NioEventLoopGroup(count, threads);
    }

    /** Returns loops for any transport. Call this only if they {@link #ARE_AVAILABLE}. */
    public static EventLoopGroup of(int count, ThreadFactory threads, IoHandlerFactory handlers) {
        return new Group(count, threads, handlers);
    }

    private static final class Group extends MultiThreadIoEventLoopGroup {
        Group(int count, ThreadFactory threads, IoHandlerFactory handlers) {
            super(count, threads, handlers);
        }

        @Override
        protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... arguments) {
            return new SingleThreadIoEventLoop(this, executor, handlers) {
                @Override
                protected void run() {
                    while (true) {
                        try {
                            super.run();
                            return;
                        } catch (OutOfMemoryError e) {
                            LockSupport.parkNanos(PAUSE_NANOS); // a line in the log would need memory
                        }
                    }
                }
            };
        }
    }
}
