package io.whatnot.node.port.rpc;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.whatnot.core.protocol.v1.WhatnotGrpc;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Ends a login that is too large, while its bytes arrive. gRPC has one size limit for all methods, and only a tracer
 * sees a message before all of it is in memory.
 */
final class LoginSize extends ServerStreamTracer.Factory {
    private static final int BYTES_MAX = 4 << 10;
    private static final ServerStreamTracer UNLIMITED = new ServerStreamTracer() {};

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return method.equals(WhatnotGrpc.getLoginMethod().getFullMethodName()) ? new Limited() : UNLIMITED;
    }

    private static final class Limited extends ServerStreamTracer {
        private final AtomicLong received = new AtomicLong();
        private final AtomicLong uncompressed = new AtomicLong();

        @Override
        public void inboundWireSize(long bytes) {
            check(received.addAndGet(bytes));
        }

        @Override
        public void inboundUncompressedSize(long bytes) {
            check(uncompressed.addAndGet(bytes));
        }

        private static void check(long bytes) {
            if (bytes > BYTES_MAX) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("a login may have at most " + BYTES_MAX + " bytes")
                        .asRuntimeException();
            }
        }
    }
}
