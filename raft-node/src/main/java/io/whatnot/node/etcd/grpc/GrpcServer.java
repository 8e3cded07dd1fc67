package io.whatnot.node.etcd.grpc;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.Grpc;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.whatnot.core.wire.Tokens;
import io.whatnot.node.etcd.call.EtcdMethod;
import io.whatnot.node.etcd.connection.CallTransport;
import io.whatnot.node.etcd.connection.Connection;
import io.whatnot.node.etcd.connection.Connections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Sets up gRPC's server for etcd's methods. Calls run on the event loops, which never block. */
public final class GrpcServer {
    /** Missing if the connection was closed at once. */
    static final Attributes.Key<Connection> CONNECTION = Attributes.Key.create("whatnot-etcd-connection");

    /** At HTTP/2's limit, clients wait without a word. So it is above ours, at which they get an error. */
    private static final int STREAMS_MAX = Connection.CALLS_MAX + 4096;

    /** Longer than for our own clients: a client in Python or JavaScript answers no ping while it is busy. */
    private static final long KEEP_ALIVE_SECONDS = 30;

    private static final long IDLE_MINUTES = 10;

    private GrpcServer() {}

    /** Builds the server, whose builder has its address and event loops already. */
    public static Server build(NettyServerBuilder builder, List<EtcdMethod<?>> methods, Connections connections) {
        Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();
        for (EtcdMethod<?> method : methods) {
            String service = Objects.requireNonNull(MethodDescriptor.extractFullServiceName(method.name()));
            services.computeIfAbsent(service, ServerServiceDefinition::builder).addMethod(definition(method));
        }
        services.values().forEach(service -> builder.addService(service.build()));
        return builder.directExecutor()
                .maxInboundMessageSize(Connection.MESSAGE_BYTES_MAX)
                .maxInboundMetadataSize(Tokens.HEADER_BYTES_MAX)
                .maxConcurrentCallsPerConnection(STREAMS_MAX)
                .flowControlWindow(CallTransport.WINDOW_BYTES)
                .decompressorRegistry(DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
                .permitKeepAliveTime(0, TimeUnit.SECONDS) // Go's client pings after data, to size its window
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .maxConnectionIdle(IDLE_MINUTES, TimeUnit.MINUTES)
                .addStreamTracerFactory(ArrivingBytes.FACTORY)
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes attributes) {
                        Connection connection = connections.between(
                                attributes.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                                attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
                        return connection == null
                                ? attributes
                                : attributes.toBuilder()
                                        .set(CONNECTION, connection)
                                        .build();
                    }
                })
                .build();
    }

    private static <Q extends Message> ServerMethodDefinition<?, ?> definition(EtcdMethod<Q> method) {
        MethodType type = switch (method.shape()) {
            case UNARY -> MethodType.UNARY;
            case REPLIES_STREAM -> MethodType.SERVER_STREAMING;
            case BOTH_STREAM -> MethodType.BIDI_STREAMING;
        };
        return ServerMethodDefinition.create(
                MethodDescriptor.newBuilder(EncodedMessages.INSTANCE, EncodedMessages.INSTANCE)
                        .setFullMethodName(method.name())
                        .setType(type)
                        .build(),
                (call, headers) -> GrpcCall.start(method, call, headers));
    }
}
