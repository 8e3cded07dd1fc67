package io.whatnot.node.port.etcd.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.Connections;
import io.whatnot.node.port.etcd.grpc.EtcdService;
import io.whatnot.node.port.etcd.json.JsonExchanges;
import io.whatnot.node.port.etcd.json.JsonRoutes;
import io.whatnot.node.port.etcd.json.JsonStream;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a new connection to HTTP/2 or to HTTP/1.1, by its first bytes after TLS. */
final class Front extends ByteToMessageDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(Front.class);

    /** Each HTTP/2 connection begins so (RFC 9113, section 3.4). No method of HTTP/1.1 does. */
    private static final int HTTP2_PREFACE = 'P' << 24 | 'R' << 16 | 'I' << 8 | ' ';

    private final Connections connections;
    private final Map<String, EtcdMethod<?>> methods;
    private final JsonRoutes routes;

    Front(Connections connections, Map<String, EtcdMethod<?>> methods, JsonRoutes routes) {
        this.connections = connections;
        this.methods = methods;
        this.routes = routes;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> nothing) {
        if (bytes.readableBytes() < Integer.BYTES || !context.channel().isActive()) {
            return;
        }
        SslHandler secured = context.pipeline().get(SslHandler.class);
        Connection connection = connections.add(
                context.channel(), secured == null ? null : secured.engine().getSession());
        if (bytes.getInt(bytes.readerIndex()) == HTTP2_PREFACE) {
            new EtcdService(connection, methods, JsonStream.server(connection, routes)).serve(context.channel());
        } else {
            JsonExchanges.serve(context.channel(), connection, routes);
        }
        context.pipeline().remove(this); // this passes the bytes on
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("the connection of an etcd client failed before its first request: {}", cause.toString());
        context.close();
    }
}
