package io.whatnot.client.internal.wire;

import io.whatnot.core.embedded.ElasticNode;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Wire;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The wire of a client with an elastic instance. Its streams to that instance need no socket, unless the instance asks for one. */
public final class OwnInstanceWire implements Wire {
    private final ElasticNode node;
    private final String own;
    private final Executor loop;
    private final Wire sockets;

    /** @param loop the event loop of the client's sockets */
    public OwnInstanceWire(ElasticNode node, Executor loop, Wire sockets) {
        this.node = node;
        this.own = node.endpoints().get(0);
        this.loop = loop;
        this.sockets = sockets;
    }

    @Override
    public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener) {
        return Optional.of(endpoint)
                .filter(own::equals)
                .flatMap(same -> node.control(listener, loop))
                .orElseGet(() -> sockets.control(endpoint, listener));
    }

    @Override
    public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> listener) {
        return Optional.of(endpoint)
                .filter(own::equals)
                .flatMap(same -> node.watch(listener, loop))
                .orElseGet(() -> sockets.watch(endpoint, listener));
    }

    @Override
    public CompletableFuture<V1.StatusReply> status(String endpoint) {
        return sockets.status(endpoint);
    }

    @Override
    public CompletableFuture<V1.FoundReply> found(String endpoint, long timeoutMillis) {
        return sockets.found(endpoint, timeoutMillis);
    }

    @Override
    public void keepConnection(String endpoint) {
        sockets.keepConnection(endpoint);
    }

    @Override
    public void replaceConnection(String endpoint) {
        sockets.replaceConnection(endpoint);
    }

    @Override
    public void close() {
        sockets.close();
    }
}
