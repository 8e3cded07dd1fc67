package io.whatnot.node.net;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.whatnot.core.grpc.LastingLoops;
import java.util.concurrent.ThreadFactory;

/**
 * The implementation of a node's sockets. Netty's native one needs fewer system calls, but exists only for Linux, and is an optional dependency.
 */
@SuppressWarnings("deprecation") // Spring Boot 3 brings Netty 4.1, which has only these classes of event loops
enum Sockets {
    JDK {
        @Override
        EventLoopGroup group(int count, ThreadFactory threads) {
            return LastingLoops.ofJdk(count, threads);
        }

        @Override
        ServerChannel serverChannel() {
            return new NioServerSocketChannel();
        }

        @Override
        SocketChannel channel() {
            return new NioSocketChannel();
        }
    },
    EPOLL {
        @Override
        EventLoopGroup group(int count, ThreadFactory threads) {
            return LastingLoops.ARE_AVAILABLE
                    ? LastingLoops.of(count, threads, EpollIoHandler.newFactory())
                    : new EpollEventLoopGroup(count, threads);
        }

        @Override
        ServerChannel serverChannel() {
            return new EpollServerSocketChannel();
        }

        @Override
        SocketChannel channel() {
            return new EpollSocketChannel();
        }
    };

    /** The fastest implementation that works in this process. */
    static Sockets available() {
        try {
            return Epoll.isAvailable() ? EPOLL : JDK;
        } catch (NoClassDefFoundError notOnTheClassPath) {
            return JDK;
        }
    }

    /** Creates this many event loops, unless the user has set Netty's property. Each starts its thread when needed. */
    EventLoopGroup eventLoops(int count, String name) {
        boolean isSet = System.getProperty("io.netty.eventLoopThreads") != null;
        return group(isSet ? 0 : count, new DefaultThreadFactory(name, true));
    }

    abstract EventLoopGroup group(int count, ThreadFactory threads);

    abstract ServerChannel serverChannel();

    abstract SocketChannel channel();
}
