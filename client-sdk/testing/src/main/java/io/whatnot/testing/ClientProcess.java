package io.whatnot.testing;

import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What stands for the process of one client: its timers, and its network. A paused process does nothing; what should have happened
 * meanwhile happens when it goes on, in the same order. A process that is cut off runs, but nothing passes between it and the cluster.
 */
final class ClientProcess implements Scheduler, Wire {
    private static final StreamFailure BROKEN =
            new StreamFailure(StreamFailure.Kind.UNREACHABLE, "the connection broke");

    private final TestClock clock;
    private final Supplier<Wire> cluster;
    private final Set<Connection<?, ?>> connections = ConcurrentHashMap.newKeySet();
    /** What happens when the process goes on: its timers, and what is on its way, of which a client lets there be only so much. Guarded by itself. */
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    /** Guarded by {@link #waiting}. */
    private boolean paused;

    private volatile boolean cutOff;

    ClientProcess(TestClock clock, Supplier<Wire> cluster) {
        this.clock = clock;
        this.cluster = cluster;
    }

    // ---- what the test does to it

    void pause() {
        synchronized (waiting) {
            paused = true;
        }
    }

    void resume() {
        for (Runnable next = nextWaiting(); next != null; next = nextWaiting()) {
            next.run();
        }
    }

    private @Nullable Runnable nextWaiting() {
        synchronized (waiting) {
            paused = !waiting.isEmpty(); // what comes meanwhile has to wait for its turn
            return waiting.poll();
        }
    }

    void cutOff() {
        cutOff = true;
    }

    /** Connections from before are broken, as both ends find out now. */
    void reconnect() {
        cutOff = false;
        breakConnections();
    }

    void breakConnections() {
        connections.forEach(Connection::breakOff);
    }

    /** Runs an action of the process: now, or when it goes on. */
    private void act(Runnable action) {
        synchronized (waiting) {
            if (paused) {
                waiting.add(action);
                return;
            }
        }
        action.run();
    }

    // ---- timers

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
        return clock.schedule(delayMillis, () -> act(task));
    }

    // ---- network

    @Override
    public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener) {
        return connect(listener, node -> cluster.get().control(endpoint, node));
    }

    @Override
    public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> listener) {
        return connect(listener, node -> cluster.get().watch(endpoint, node));
    }

    private <Q, P> FrameStream<Q> connect(
            FrameListener<P> client, Function<FrameListener<P>, FrameStream<Q>> connector) {
        Connection<Q, P> connection = new Connection<>(client);
        connections.add(connection);
        act(() -> {
            if (!cutOff) {
                connection.node = connector.apply(connection);
            }
        });
        return connection;
    }

    @Override
    public CompletableFuture<V1.StatusReply> status(String endpoint) {
        return cutOff ? new CompletableFuture<>() : cluster.get().status(endpoint);
    }

    @Override
    public void close() {
        List.copyOf(connections).forEach(Connection::close);
    }

    /** A stream between the client and a node. */
    private final class Connection<Q, P> implements FrameStream<Q>, FrameListener<P> {
        private final FrameListener<P> client;
        private volatile @Nullable FrameStream<Q> node;
        private volatile boolean endedByClient;

        Connection(FrameListener<P> client) {
            this.client = client;
        }

        void breakOff() {
            act(() -> {
                FrameStream<Q> to = node;
                if (to != null) {
                    to.fail(BROKEN);
                }
                end(BROKEN);
            });
        }

        /** Tells the client, once. */
        private void end(StreamFailure why) {
            if (connections.remove(this)) {
                client.closed(why);
            }
        }

        // ---- from the client to the node

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(Q frame) {
            act(() -> {
                FrameStream<Q> to = node;
                if (to != null && !cutOff) {
                    to.send(frame);
                }
            });
        }

        @Override
        public void close() {
            fail(StreamFailure.CLOSED);
        }

        @Override
        public void fail(StreamFailure why) {
            act(() -> {
                endedByClient = true;
                FrameStream<Q> to = node;
                if (to != null) {
                    to.fail(why);
                }
                end(why);
            });
        }

        // ---- from the node to the client

        @Override
        public void frame(P frame) {
            act(() -> {
                if (!cutOff) {
                    client.frame(frame);
                }
            });
        }

        @Override
        public void ready() {
            act(client::ready);
        }

        @Override
        public void closed(StreamFailure why) {
            act(() -> {
                if (!cutOff || endedByClient) { // else the client finds out when it is no longer cut off
                    end(why);
                }
            });
        }
    }
}
