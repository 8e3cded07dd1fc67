package io.whatnot.node.port.rpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.whatnot.core.protocol.v1.WhatnotGrpc;
import io.whatnot.node.net.PeerChannels;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of concurrent logins, the only calls that need no authentication, and the time for sending each.
 * Otherwise slow senders could fill the node's memory. The wait for the password's check does not count: a busy node
 * would otherwise spend its time on answers that nobody gets.
 */
final class LoginCalls implements ServerInterceptor {
    private static final int OPEN_MAX = 200;
    private static final long SECONDS_MAX = 10;

    private static final int OPEN_MAX_PER_ADDRESS = 20;

    private final AtomicInteger open = new AtomicInteger();
    private final Map<String, Integer> openByAddress = new ConcurrentHashMap<>();

    static boolean isLogin(ServerCall<?, ?> call) {
        return call.getMethodDescriptor()
                .getFullMethodName()
                .equals(WhatnotGrpc.getLoginMethod().getFullMethodName());
    }

    @Override
    public <Q, P> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, P> call, Metadata headers, ServerCallHandler<Q, P> next) {
        if (!isLogin(call)) {
            return next.startCall(call, headers);
        }
        String address = Callers.address();
        int ofAddress = openByAddress.merge(address, 1, Integer::sum);
        if (open.incrementAndGet() > OPEN_MAX || ofAddress > OPEN_MAX_PER_ADDRESS) {
            leave(address);
            call.close(
                    Status.UNAVAILABLE.withDescription("too many logins at the same time; try again"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        BoundedCall<Q, P> bounded = new BoundedCall<>(call);
        // Use the connection's event loop, which handles all other events of the call.
        if (PeerChannels.callingLoop() instanceof ScheduledExecutorService loop) {
            bounded.end = loop.schedule(
                    () -> bounded.close(
                            Status.DEADLINE_EXCEEDED.withDescription(
                                    "sending the login took longer than " + SECONDS_MAX + " s"),
                            new Metadata()),
                    SECONDS_MAX,
                    TimeUnit.SECONDS);
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(bounded, headers)) {
            @Override
            public void onHalfClose() {
                bounded.liftTimeLimit();
                super.onHalfClose();
            }

            @Override
            public void onComplete() {
                over();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                over();
                super.onCancel();
            }

            private void over() {
                leave(address);
                bounded.liftTimeLimit();
            }
        };
    }

    private void leave(String address) {
        open.decrementAndGet();
        openByAddress.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
    }

    /** A call that may be closed early. Later responses are discarded. */
    private static final class BoundedCall<Q, P> extends SimpleForwardingServerCall<Q, P> {
        private @Nullable Future<?> end;
        private boolean closed;

        BoundedCall(ServerCall<Q, P> call) {
            super(call);
        }

        void liftTimeLimit() {
            if (end != null) {
                end.cancel(false);
            }
        }

        @Override
        public void sendHeaders(Metadata headers) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public void sendMessage(P message) {
            if (!closed) {
                super.sendMessage(message);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }
    }
}
