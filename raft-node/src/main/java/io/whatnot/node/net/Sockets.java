package io.whatnot.node.net;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.concurrent.ThreadFactory;

/**
 * The implementation of a node's server sockets. Netty's native one needs fewer system calls, but exists only for Linux, and is an optional dependency.
 * gRPC makes the same choice for connections to other nodes.
 */
@SuppressWarnings("deprecation") // Spring Boot 3 brings Netty 4.1, which has only these classes of event loops
enum Sockets {
    JDK {
        @Override
        EventLoopGroup eventLoops(int count, ThreadFactory threads) {
            return new NioEventLoopGroup(count, threads);
        }

        @Override
        ServerChannel serverChannel() {
            return new NioServerSocketChannel();
        }
    },
    EPOLL {
        @Override
        EventLoopGroup eventLoops(int count, ThreadFactory threads) {
            return new EpollEventLoopGroup(count, threads);
        }

        @Override
        ServerChannel serverChannel() {
            return new EpollServerSocketChannel();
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

    /** Creates event loops; a count of 0 means two for each core. */
    abstract EventLoopGroup eventLoops(int count, ThreadFactory threads);

    abstract ServerChannel serverChannel();
}
