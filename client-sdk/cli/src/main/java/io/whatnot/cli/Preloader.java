package io.whatnot.cli;

import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverRegistry;
import io.whatnot.core.protocol.v1.WhatnotGrpc;
import io.whatnot.core.wire.SharedThreads;
import java.security.SecureRandom;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Initializes the network libraries while the main thread parses the arguments. Each of the two takes about 0.1 s. */
final class Preloader {
    /** The classes that take longest to initialize. */
    private static final List<String> CLASSES = List.of(
            "io.netty.util.internal.PlatformDependent",
            "io.netty.channel.DefaultChannelId",
            "io.netty.buffer.ByteBufUtil",
            "io.netty.handler.codec.http2.Http2CodecUtil",
            "io.netty.handler.codec.http2.HpackStaticTable",
            "io.netty.handler.codec.http2.HpackDecoder",
            "io.netty.handler.codec.http2.Http2ConnectionHandler",
            "io.netty.channel.nio.NioIoHandler",
            "io.netty.channel.socket.nio.NioSocketChannel",
            "io.grpc.internal.ManagedChannelImplBuilder",
            "io.grpc.internal.ManagedChannelImpl",
            "io.grpc.internal.DnsNameResolver",
            "io.grpc.netty.NettyChannelBuilder",
            "io.grpc.netty.NettyClientHandler",
            "io.whatnot.core.protocol.v1.V1$Read$Builder",
            "io.whatnot.core.protocol.v1.V1$Result$Builder");

    private static final Thread THREAD = new Thread(Preloader::load, "whatnot-preloader");

    /** Kept in a field, because a logger without references forgets its level. */
    @SuppressWarnings("FieldCanBeLocal")
    private static @Nullable Logger grpcLogger;

    private Preloader() {}

    /** Starts the work in the background. Call it at most once. */
    static void start() {
        THREAD.setDaemon(true);
        THREAD.start();
    }

    /**
     * Waits for the work, if it was started. Call it before the libraries are used: two threads that initialize classes
     * in a different order can block each other for ever.
     */
    static void await() {
        try {
            THREAD.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void load() {
        SharedThreads.use(); // for good: a process that is about to exit need not wait for its threads
        grpcLogger = Logger.getLogger("io.grpc");
        grpcLogger.setLevel(Level.OFF); // commands explain connection problems in their own words
        for (String name : CLASSES) {
            try {
                Class.forName(name);
            } catch (ClassNotFoundException e) {
                throw new IllegalStateException("the class " + name + " is not on the class path", e);
            }
        }
        NameResolverRegistry.getDefaultRegistry();
        LoadBalancerRegistry.getDefaultRegistry();
        WhatnotGrpc.getControlMethod();
        new SecureRandom().nextBytes(new byte[1]);
    }
}
