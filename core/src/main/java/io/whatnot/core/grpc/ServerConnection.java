package io.whatnot.core.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.ssl.SslHandler;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server's end of a connection. It gives each new stream to its {@link Service}. */
public final class ServerConnection extends GrpcConnection {
    private static final Logger LOG = LoggerFactory.getLogger(ServerConnection.class);

    /** The time for the calls that a client has begun before it read the first GOAWAY. */
    private static final long RETIRING_MILLIS = 2_000;

    static final Status CLOSING = new Status(Code.UNAVAILABLE, "the server is closing the connection");

    private final Service service;
    private final Messages.Memory memory;

    private ServerConnection(Http2Setup.Codec codec, Service service, Messages.Memory memory) {
        super(codec);
        this.service = service;
        this.memory = memory;
        listen(new Calls());
    }

    /** Serves a socket whose TLS, if any, is in place. Call it on the socket's event loop. */
    public static ServerConnection serve(
            Channel socket, ConnectionLimits limits, Service service, Messages.Memory memory) {
        ServerConnection http2 =
                Http2Setup.create(true, limits, Map.of(), codec -> new ServerConnection(codec, service, memory));
        http2.addTo(socket);
        return http2;
    }

    /** Null without TLS. */
    public @Nullable SSLSession tls() {
        SslHandler tls = socket().pipeline().get(SslHandler.class);
        return tls == null ? null : tls.engine().getSession();
    }

    @Override
    public void channelRead(ChannelHandlerContext ignored, Object bytes) {
        service.read(() -> {
            try {
                super.channelRead(context, bytes);
            } catch (Exception e) {
                onError(context, false, e);
            }
        });
    }

    /** Open calls get a status first. Without one, Node.js reports INTERNAL, which its users would not retry. */
    @Override
    public void close(ChannelHandlerContext ignored, ChannelPromise closed) throws Exception {
        try {
            connection().forEachActiveStream(stream -> {
                if (stream.getProperty(readers) instanceof ServerCall call) {
                    call.end(CLOSING);
                }
                return true;
            });
        } finally {
            super.close(context, closed);
        }
    }

    /** Tells the client to begin its next calls elsewhere. The open ones continue. */
    public void goAway() {
        goAway(connection().remote().lastStreamCreated());
    }

    private void goAway(int lastStream) {
        goAway(context, lastStream, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, context.newPromise());
        flushSoon();
    }

    /** In two steps, so that no call is lost on its way (RFC 9113, section 6.8). */
    @Override
    void retire() {
        if (!connection().goAwaySent()) {
            goAway(Integer.MAX_VALUE);
            context.executor().schedule(this::closeIfUnused, RETIRING_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void closeIfUnused() {
        if (connection().numActiveStreams() == 0) {
            socket().close();
        } else if (socket().isActive()) {
            context.executor().schedule(this::closeIfUnused, RETIRING_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** The client gets as long as for a ping to read why its calls end. */
    void dismiss() {
        goAway();
        context.executor().schedule(() -> closeAtOnce(socket()), limits.pingMillis(), TimeUnit.MILLISECONDS);
    }

    ChannelFuture end(Http2Stream stream, Http2Headers trailers) {
        flushSoon();
        return ended(stream, encoder().writeHeaders(context, stream.id(), trailers, 0, true, context.newPromise()));
    }

    @Override
    public ChannelFuture end(Http2Stream stream, ByteBuf last) {
        return ended(stream, super.end(stream, last));
    }

    /** A client that still sends after the end of its response is told to stop (RFC 9113, section 8.1). */
    private ChannelFuture ended(Http2Stream stream, ChannelFuture written) {
        if (stream.state().remoteSideOpen()) {
            written.addListener(_ -> later(context.executor(), () -> {
                if (stream.state().remoteSideOpen()) {
                    reset(stream, Http2Error.NO_ERROR);
                }
            }));
        }
        return written;
    }

    private final class Calls extends Streams {
        @Override
        void headers(Http2Stream stream, Http2Headers headers, boolean isLast) throws Http2Exception {
            StreamReader reader = stream.getProperty(readers);
            if (reader == null && !stream.isHeadersSent()) {
                reader = GrpcHeaders.isCall(headers)
                        ? begin(stream, headers)
                        : service.beginPlain(ServerConnection.this, stream, headers);
                stream.setProperty(readers, reader);
            }
            if (reader != null && isLast) {
                reader.received(Unpooled.EMPTY_BUFFER, true);
            }
        }

        private ServerCall begin(Http2Stream stream, Http2Headers headers) {
            String encoding = GrpcHeaders.encoding(headers);
            ServerCall call = new ServerCall(
                    ServerConnection.this, stream, new Messages(limits.messageBytesMax(), encoding != null, memory));
            try {
                if (encoding != null && !encoding.equals("gzip")) {
                    throw GrpcHeaders.unreadable(encoding);
                }
                call.start(service.begin(call, String.valueOf(headers.path()), headers));
            } catch (StatusException refused) {
                call.end(refused.status());
            } catch (RuntimeException bug) {
                LOG.error("a call has failed because of a bug. Please report it", bug);
                call.end(new Status(Code.INTERNAL, "the call has failed because of a bug; see the server's log"));
            }
            return call;
        }
    }
}
