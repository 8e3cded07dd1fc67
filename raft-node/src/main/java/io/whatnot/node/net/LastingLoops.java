package io.whatnot.node.net;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Event loops that outlive an {@link OutOfMemoryError} of the application. Netty's own would end for good, and with them
 * all connections and timers that they are given later. These need Netty 4.2.
 */
final class LastingLoops extends MultiThreadIoEventLoopGroup {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private LastingLoops(int count, ThreadFactory threads, IoHandlerFactory handlers) {
        super(count, threads, handlers);
    }

    static EventLoopGroup ofJdk(int count, ThreadFactory threads) {
        return new LastingLoops(count, threads, NioIoHandler.newFactory());
    }

    static EventLoopGroup ofEpoll(int count, ThreadFactory threads) {
        return new LastingLoops(count, threads, EpollIoHandler.newFactory());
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
