package io.whatnot.core.wire.plain;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Offers plain frames on the connections of one gRPC channel. Make it the channel's interceptor, and pass each new socket
 * through {@link #prepare}.
 */
public final class PlainClient implements ClientInterceptor {
    private final Offer offer;
    private final Map<Integer, PlainConnection.Receiver> streams = new ConcurrentHashMap<>();
    private final AtomicInteger lastNumber = new AtomicInteger();

    public PlainClient(Offer offer) {
        this.offer = offer;
    }

    /** Returns the socket. */
    public SocketChannel prepare(SocketChannel socket) {
        socket.pipeline().addFirst(new Offering(false));
        return socket;
    }

    @Override
    public <Q, P> ClientCall<Q, P> interceptCall(MethodDescriptor<Q, P> method, CallOptions options, Channel next) {
        ClientCall<Q, P> call = next.newCall(method, options);
        return PlainMessages.suit(method) ? new PlainCall<>(call, method, lastNumber.incrementAndGet(), streams) : call;
    }

    /**
     * Adds the offer to gRPC's first SETTINGS frame. If gRPC writes anything else first, such as the request to an HTTP
     * proxy, the connection gets no plain frames.
     */
    private final class Offering extends ChannelOutboundHandlerAdapter {
        private final boolean isInsideTls;
        private boolean hasSeenPreface;

        Offering(boolean isInsideTls) {
            this.isInsideTls = isInsideTls;
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            Object written = message;
            ChannelHandlerContext tls = context.pipeline().context(SslHandler.class);
            if (tls != null && !isInsideTls) {
                context.pipeline().addAfter(tls.name(), null, new Offering(true));
            } else if (message instanceof ByteBuf bytes && !hasSeenPreface && Offer.isPreface(bytes)) {
                hasSeenPreface = true;
                context.write(message, promise);
                return;
            } else if (message instanceof ByteBuf bytes && hasSeenPreface && Offer.isSettings(bytes)) {
                written = offer.addedTo(bytes);
                context.pipeline().addAfter(context.name(), null, PlainConnection.ofClient(streams));
            }
            context.pipeline().remove(this);
            context.write(written, promise);
        }
    }
}
