package io.whatnot.client.simulation;

import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A client's wire that can change the calls of its caches. */
final class CacheCallFilter implements Wire {
    UnaryOperator<V1.Call> change = UnaryOperator.identity();

    private final Wire wire;

    CacheCallFilter(Wire wire) {
        this.wire = wire;
    }

    @Override
    public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener) {
        FrameStream<V1.ControlFrame> stream = wire.control(endpoint, listener);
        return new FrameStream<>() {
            @Override
            public boolean isReady() {
                return stream.isReady();
            }

            @Override
            public void send(V1.ControlFrame frame) {
                List<V1.Call> calls = frame.getCallsList().stream()
                        .map(call -> call.hasCache() ? change.apply(call) : call)
                        .toList();
                stream.send(frame.toBuilder().clearCalls().addAllCalls(calls).build());
            }

            @Override
            public void close() {
                stream.close();
            }

            @Override
            public void fail(StreamFailure why) {
                stream.fail(why);
            }
        };
    }

    @Override
    public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> listener) {
        return wire.watch(endpoint, listener);
    }

    @Override
    public CompletableFuture<V1.StatusReply> status(String endpoint) {
        return wire.status(endpoint);
    }

    @Override
    public void replaceConnection(String endpoint) {
        wire.replaceConnection(endpoint);
    }

    @Override
    public void close() {
        wire.close();
    }
}
