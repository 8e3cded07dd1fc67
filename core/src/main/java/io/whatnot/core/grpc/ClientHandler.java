package io.whatnot.core.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The client's end of HTTP/2 on one socket. It reports to the {@link ClientConnection} that has opened the socket. */
final class ClientHandler extends GrpcConnection {
    private final ClientConnection owner;

    private ClientHandler(Http2Setup.Codec codec, ClientConnection owner) {
        super(codec);
        this.owner = owner;
        listen(new Calls());
    }

    static void addTo(Channel socket, GrpcChannel.Options options, ClientConnection owner) {
        ClientHandler http2 = Http2Setup.create(
                false, options.limits(), options.settings(), codec -> new ClientHandler(codec, owner));
        http2.addTo(socket);
    }

    /** Whether the server's limit allows another call now. */
    boolean hasRoom() {
        return connection().local().canOpenStream();
    }

    void open(ClientCall call, Http2Headers headers) {
        int id = connection().local().incrementAndGetNextStreamId();
        ChannelFuture written = encoder().writeHeaders(context, id, headers, 0, false, context.newPromise());
        flushSoon();
        Http2Stream stream = connection().stream(id);
        if (stream == null || written.cause() != null) {
            call.fail(ClientConnection.statusOf(
                    Objects.requireNonNullElseGet(written.cause(), ClosedChannelException::new)));
        } else {
            stream.setProperty(readers, call);
            call.opened(this, stream);
        }
        if (id == Integer.MAX_VALUE) {
            retire();
        }
    }

    @Override
    void retire() {
        owner.retire();
    }

    @Override
    void failed(Throwable cause) {
        owner.failed(socket(), cause);
    }

    @Override
    protected void onConnectionError(
            ChannelHandlerContext ignored, boolean isOutbound, Throwable cause, @Nullable Http2Exception breach) {
        failed(cause);
        super.onConnectionError(context, isOutbound, cause, breach);
    }

    @Override
    protected void onStreamError(
            ChannelHandlerContext ignored, boolean isOutbound, Throwable cause, Http2Exception.StreamException breach) {
        fail(breach.streamId(), ClientConnection.statusOf(cause));
        super.onStreamError(context, isOutbound, cause, breach);
    }

    private void fail(int id, Status why) {
        Http2Stream stream = connection().stream(id);
        if (stream != null && stream.getProperty(readers) instanceof ClientCall call) {
            call.broke(why);
        }
    }

    private final class Calls extends Streams {
        @Override
        void headers(Http2Stream stream, Http2Headers headers, boolean isLast) {
            if (stream.getProperty(readers) instanceof ClientCall call) {
                call.received(headers, isLast);
            }
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            super.onStreamClosed(stream);
            later(context.executor(), owner::openStreams);
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext ignored, Http2Settings settings) {
            owner.greeted(ClientHandler.this);
        }

        @Override
        public void onGoAwayRead(ChannelHandlerContext ignored, int lastStream, long error, ByteBuf text) {
            if (error != Http2Error.NO_ERROR.code()) {
                failed(new IOException("the server has sent GOAWAY with the error " + error));
            }
            owner.refusesCalls();
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext ignored, int id, long error) {
            Code code = switch (Http2Error.valueOf(error)) {
                case NO_ERROR, REFUSED_STREAM -> Code.UNAVAILABLE;
                case CANCEL -> Code.CANCELLED;
                case ENHANCE_YOUR_CALM -> Code.RESOURCE_EXHAUSTED;
                case INADEQUATE_SECURITY -> Code.PERMISSION_DENIED;
                case null, default -> Code.INTERNAL;
            };
            String text = "the server has reset the stream with the error " + error;
            fail(id, new Status(code, text, new IOException(text)));
        }
    }
}
