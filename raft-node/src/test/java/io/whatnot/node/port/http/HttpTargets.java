package io.whatnot.node.port.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.ReferenceCountUtil;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.core.wire.Wire;
import io.whatnot.node.access.Authenticator;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.NodeHosts;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** What anybody sends to the HTTP port of a node. */
public final class HttpTargets {
    static final Routes ROUTES = routes();

    private HttpTargets() {}

    private static Routes routes() {
        Wire nowhere = Wires.plain();
        Engine engine = new Engine(
                new Engine.Options("fuzz", "127.0.0.1:7400", 500),
                new DirectLog(),
                new SystemScheduler("fuzz"),
                Runnable::run,
                Runnable::run,
                nowhere);
        engine.start();
        Gatekeeper gatekeeper = new Gatekeeper(engine, false, false, null, null, Runnable::run);
        NodeHosts hosts = new NodeHosts(() -> List.of("127.0.0.1:7400"), Runnable::run);
        Routes routes = new Routes(
                new Authenticator("fuzz", hosts, gatekeeper),
                gatekeeper,
                new OwnHosts("localhost", hosts::names),
                false,
                engine.unread());
        new HealthChecks(engine, V1.StatusReply::getDefaultInstance).addTo(routes);
        new Api(engine, V1.StatusReply::getDefaultInstance, nowhere, gatekeeper).addTo(routes);
        Console.addTo(routes);
        return routes;
    }

    /** The bytes are what a connection sends. Each answer is one of HTTP, and none says that the node has a bug. */
    public static void http(byte[] input) {
        EmbeddedChannel channel = new EmbeddedChannel(
                new ReadTimeoutHandler(60),
                new HttpServerCodec(),
                new HttpObjectAggregator(64 << 10),
                new SimpleChannelInboundHandler<FullHttpRequest>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
                        ROUTES.answer(context.channel(), request);
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                        if (!AdminServer.isByOtherEnd(cause)) {
                            context.fireExceptionCaught(cause); // which is a finding
                        }
                    }
                });
        try {
            channel.writeInbound(Unpooled.wrappedBuffer(input));
            for (Object part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
                if (part instanceof ByteBuf bytes) {
                    String answer = bytes.toString(StandardCharsets.ISO_8859_1);
                    if (answer.startsWith("HTTP/1.1 500") || answer.contains("\"INTERNAL\"")) {
                        throw new AssertionError(answer);
                    }
                }
                ReferenceCountUtil.release(part);
            }
        } finally {
            channel.finishAndReleaseAll();
        }
    }
}
