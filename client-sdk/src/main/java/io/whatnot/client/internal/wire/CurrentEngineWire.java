package io.whatnot.client.internal.wire;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Streams to a node in this process whose engine is replaced now and then. A stream to a former engine ends with its
 * next frame, so the client opens another.
 */
public final class CurrentEngineWire implements Wire {
    private final Supplier<Engine> current;

    public CurrentEngineWire(Supplier<Engine> current) {
        this.current = current;
    }

    @Override
    public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener) {
        Engine engine = current.get();
        return whileCurrent(engine, new InProcessWire(engine).control(endpoint, listener));
    }

    @Override
    public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> listener) {
        Engine engine = current.get();
        return whileCurrent(engine, new InProcessWire(engine).watch(endpoint, listener));
    }

    @Override
    public CompletableFuture<V1.StatusReply> status(String endpoint) {
        return new InProcessWire(current.get()).status(endpoint);
    }

    @Override
    public void close() {}

    private <T> FrameStream<T> whileCurrent(Engine engine, FrameStream<T> stream) {
        return new FrameStream<>() {
            @Override
            public boolean isReady() {
                return stream.isReady();
            }

            @Override
            public void send(T frame) {
                if (engine.equals(current.get())) {
                    stream.send(frame);
                } else {
                    stream.fail(new StreamFailure(StreamFailure.Kind.CLOSED, "the node has dropped its data"));
                }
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
}
