package io.whatnot.node.port.etcd.grpc;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.whatnot.core.grpc.ConnectionLimits;
import io.whatnot.core.grpc.GrpcHeaders;
import io.whatnot.core.grpc.Messages;
import io.whatnot.core.grpc.ServerCall;
import io.whatnot.core.grpc.ServerConnection;
import io.whatnot.core.grpc.Service;
import io.whatnot.core.grpc.StatusException;
import io.whatnot.core.grpc.StreamReader;
import io.whatnot.core.wire.Tokens;
import io.whatnot.node.net.GrpcPort;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.connection.CallTransport;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.PlainStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Serves one connection of HTTP/2: the calls of gRPC itself, and other requests through a {@link PlainStream.Server}. */
public record EtcdService(Connection client, Map<String, EtcdMethod<?>> methods, PlainStream.Server others)
        implements Service, Messages.Memory {
    /**
     * At HTTP/2's limit on calls, clients wait without a word. So it is above ours, at which they get an error. The time for a ping
     * is longer than for our own clients, because a client in Python or JavaScript answers none while it is busy.
     */
    private static final ConnectionLimits LIMITS = new ConnectionLimits(
            Connection.CALLS_MAX + 4096,
            CallTransport.WINDOW_BYTES,
            Tokens.HEADER_BYTES_MAX,
            Connection.MESSAGE_BYTES_MAX,
            30_000,
            600_000);

    /** The methods, by the path of their calls. */
    public static Map<String, EtcdMethod<?>> byPath(List<EtcdMethod<?>> methods) {
        return methods.stream().collect(Collectors.toMap(method -> "/" + method.name(), method -> method));
    }

    public void serve(Channel socket) {
        client.onStopping(ServerConnection.serve(socket, LIMITS, this, this)::goAway);
    }

    @Override
    public ServerCall.Listener begin(ServerCall call, String path, Http2Headers headers) throws StatusException {
        String encoding = GrpcHeaders.encoding(headers);
        if (encoding != null) { // its memory would not be known in advance
            throw GrpcHeaders.unreadable(encoding);
        }
        EtcdMethod<?> method = methods.get(path);
        if (method == null) {
            throw GrpcPort.noSuchMethod(path);
        }
        return GrpcCall.start(call, client, method, headers);
    }

    @Override
    public StreamReader beginPlain(ServerConnection http2, Http2Stream stream, Http2Headers headers)
            throws Http2Exception {
        HttpRequest request;
        try {
            request = HttpConversionUtil.toHttpRequest(stream.id(), headers, true);
        } catch (IllegalArgumentException | NullPointerException malformed) { // Netty throws both for missing parts
            throw Http2Exception.streamError(
                    stream.id(), Http2Error.PROTOCOL_ERROR, malformed, "the request is malformed");
        }
        return others.begin(
                request, new PlainResponses(http2, stream, !request.method().equals(HttpMethod.HEAD)));
    }

    @Override
    public void read(Runnable task) {
        client.gather(task);
    }

    @Override
    public void reserve(int bytes) throws StatusException {
        client.reserve(bytes);
    }

    @Override
    public void release(int bytes) {
        client.release(bytes);
    }
}
