package io.whatnot.node.net;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.netty.channel.Channel;
import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.ConnectionLimits;
import io.whatnot.core.grpc.ServerConnection;
import io.whatnot.core.grpc.Service;
import io.whatnot.core.grpc.StatusException;
import io.whatnot.core.grpc.TlsContext;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.protocol.FieldLimit;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** A port that serves only gRPC. */
public final class GrpcPort implements AutoCloseable {
    /** A peer that is silent for this time gets a ping, and must answer it in the same time. */
    public static final long PING_MILLIS = 5_000;

    private static final long CLOSE_MILLIS = 500;

    private final BoundedListener listener;
    private final Channel server;

    /**
     * Begins to listen.
     *
     * @param listener is closed with this port, also if it can't start
     * @param credentials null for plain text
     */
    public GrpcPort(
            BoundedListener listener,
            InetSocketAddress address,
            @Nullable TlsCredentials credentials,
            ConnectionLimits limits,
            Service service)
            throws IOException {
        this.listener = listener;
        MemoryBudget arriving = new MemoryBudget(HeapBudget.own().arrivingBytes(limits.messageBytesMax()));
        try {
            this.server = listener.listen(
                    address,
                    TlsContext.ofServer(credentials, TlsContext.HTTP_2),
                    connection -> ServerConnection.serve(
                            connection, limits, service, new UnfinishedMessages(arriving.share())));
        } catch (IOException | RuntimeException e) {
            listener.close();
            throw e;
        }
    }

    /** The refusal of a call that the port's service does not know. */
    public static StatusException noSuchMethod(String path) {
        return new StatusException(Code.UNIMPLEMENTED, "this port does not serve the method " + path);
    }

    /** Parses a client's request, within the limits on its fields and their nesting. */
    @SuppressWarnings("unchecked") // a message's parser returns messages of its class
    public static <Q extends Message> Q parse(Q prototype, ByteString bytes) throws StatusException {
        try {
            if (bytes.size() >= FieldLimit.CHECKED_FROM_BYTES) { // the descriptors are slow to load
                FieldLimit.check(prototype.getDescriptorForType(), bytes);
            }
            return (Q) prototype.getParserForType().parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new StatusException(
                    Code.INVALID_ARGUMENT,
                    "the request is not a valid "
                            + prototype.getDescriptorForType().getName() + ": " + e.getMessage());
        }
    }

    public int port() {
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    public boolean isOpen() {
        return server.isOpen();
    }

    /** Stops listening, and ends all calls. */
    @Override
    public void close() {
        server.close().awaitUninterruptibly(CLOSE_MILLIS);
        listener.close();
    }
}
