package io.whatnot.node.port.rpc;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.LocalStream;
import io.whatnot.core.wire.Peer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves the client in the node's own process without a socket. Each side gets its frames on its own event loop, as it would from a
 * connection, so that neither runs the other's code.
 */
public final class LocalPort implements AutoCloseable {
    private final Engine engine;
    private final Executor loop;
    private final Supplier<Optional<Peer>> caller;
    private final Set<FrameStream<?>> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    /** @param caller what the client's connection would prove now; empty if that can't be known without one */
    public LocalPort(Engine engine, Executor loop, Supplier<Optional<Peer>> caller) {
        this.engine = engine;
        this.loop = loop;
        this.caller = caller;
    }

    /** See {@link ElasticNode#control}. */
    public Optional<FrameStream<V1.ControlFrame>> control(FrameListener<V1.ControlReply> client, Executor clientsLoop) {
        return caller.get().map(peer -> open(client, clientsLoop, replies -> engine.control(replies, peer)));
    }

    /** See {@link ElasticNode#watch}. */
    public Optional<FrameStream<V1.WatchFrame>> watch(FrameListener<V1.WatchReply> client, Executor clientsLoop) {
        return caller.get().map(peer -> open(client, clientsLoop, replies -> engine.watch(replies, peer)));
    }

    private <Q, P> FrameStream<Q> open(
            FrameListener<P> client, Executor clientsLoop, Function<FrameStream<P>, FrameListener<Q>> serve) {
        FrameStream<Q> stream = LocalStream.open(
                client, clientsLoop, replies -> isClosed ? null : serve.apply(replies), loop, open::remove);
        open.add(stream);
        if (isClosed || !stream.isReady()) { // it may have ended before it was added
            open.remove(stream);
            stream.fail(LocalStream.STOPPED);
        }
        return stream;
    }

    /** Ends all streams. */
    @Override
    public void close() {
        isClosed = true;
        open.forEach(stream -> stream.fail(LocalStream.STOPPED));
    }
}
