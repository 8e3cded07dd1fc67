package io.whatnot.node.etcd.grpc;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.whatnot.node.etcd.connection.Connection;
import io.whatnot.node.etcd.connection.RefusedCall;
import org.jspecify.annotations.Nullable;

/**
 * Counts a request against its connection while it arrives. Otherwise a client could fill the memory with thousands of
 * requests that lack their last byte. Only a tracer sees such parts, and gRPC calls it on the event loop for them.
 */
final class ArrivingBytes extends ServerStreamTracer {
    static final Factory FACTORY = new Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new ArrivingBytes();
        }
    };

    private @Nullable Connection connection;
    private long arrivedBytes;
    private long reservedBytes;
    private boolean isClosed;

    @Override
    public void serverCallStarted(ServerCallInfo<?, ?> call) {
        connection = call.getAttributes().get(GrpcServer.CONNECTION);
    }

    @Override
    public void inboundWireSize(long bytes) {
        arrivedBytes += bytes;
        if (connection == null || isClosed || arrivedBytes <= Connection.SMALL_BYTES) {
            return;
        }
        try {
            connection.reserve(arrivedBytes - reservedBytes);
            reservedBytes = arrivedBytes;
        } catch (RefusedCall refused) {
            throw GrpcCall.status(refused.error()).asRuntimeException();
        }
    }

    @Override
    public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
        release();
    }

    @Override
    public void streamClosed(Status status) {
        isClosed = true;
        release();
    }

    private void release() {
        if (connection != null) {
            connection.release(reservedBytes);
        }
        arrivedBytes = 0;
        reservedBytes = 0;
    }
}
