package io.whatnot.client.internal.wire;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.LocalStream;
import io.whatnot.core.wire.Wire;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Streams to an engine in this process. Frames are delivered synchronously, on the sender's thread.
 *
 * <p>This is one reason why the SDK sends nothing while it holds its lock.
 */
public final class InProcessWire implements Wire {
    /** The endpoint name of the in-process engine. */
    public static final String ENDPOINT = "in-process";

    /** A wire that reaches no node. */
    public static final Wire NOWHERE = new InProcessWire(null);

    private final @Nullable Engine engine;

    /** Creates a wire on which every endpoint leads to the given engine. */
    public InProcessWire(@Nullable Engine engine) {
        this.engine = engine;
    }

    @Override
    public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener) {
        return LocalStream.open(
                listener, null, replies -> engine == null ? null : engine.control(replies), null, end -> {});
    }

    @Override
    public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> listener) {
        return LocalStream.open(
                listener, null, replies -> engine == null ? null : engine.watch(replies), null, end -> {});
    }

    @Override
    public CompletableFuture<V1.StatusReply> status(String endpoint) {
        return engine == null
                ? CompletableFuture.failedFuture(new IllegalStateException("there is no node"))
                : CompletableFuture.completedFuture(engine.status().build());
    }

    @Override
    public void close() {}
}
