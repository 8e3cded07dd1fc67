package io.whatnot.node.port.rpc;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Leftovers;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the client in the node's own process without a socket. Each side gets its frames on its own event loop, as it would from a
 * connection, so that neither runs the other's code.
 */
public final class LocalPort implements AutoCloseable {
    /** A stream is not ready while so many of its frames are on their way. */
    private static final int FRAMES_MAX = 4;

    private static final StreamFailure STOPPED =
            new StreamFailure(StreamFailure.Kind.UNREACHABLE, "its node is starting or has stopped");

    private final Engine engine;
    private final Executor loop;
    private final Supplier<Optional<Peer>> caller;
    private final Set<End<?, ?>> open = ConcurrentHashMap.newKeySet();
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
        End<Q, P> ofClient = new End<>(clientsLoop);
        End<P, Q> ofNode = new End<>(loop);
        ofClient.other = ofNode;
        ofNode.other = ofClient;
        ofClient.listener = client;
        open.add(ofNode);
        if (isClosed || !ofNode.run(() -> ofNode.listener = isClosed ? null : serve.apply(ofNode))) {
            ofNode.fail(STOPPED);
        }
        return ofClient;
    }

    /** Ends all streams. */
    @Override
    public void close() {
        isClosed = true;
        open.forEach(end -> end.fail(STOPPED));
    }

    /** One side of a stream, which sends S and receives R. */
    private final class End<S, R> implements FrameStream<S> {
        private final Executor thread;
        private final AtomicInteger underWay = new AtomicInteger();
        private volatile @Nullable End<R, S> other;

        /** Only for its thread. Null once it has heard of the end. */
        private @Nullable FrameListener<R> listener;

        End(Executor thread) {
            this.thread = thread;
        }

        @Override
        public @Nullable Executor eventLoop() {
            return thread;
        }

        @Override
        public boolean isReady() {
            return underWay.get() < FRAMES_MAX;
        }

        @Override
        public void send(S frame) {
            End<R, S> to = Objects.requireNonNull(other);
            underWay.incrementAndGet();
            to.tell(receiver -> {
                if (underWay.decrementAndGet() == FRAMES_MAX - 1) {
                    tell(FrameListener::ready);
                }
                receiver.frame(frame);
            });
        }

        @Override
        public void close() {
            fail(StreamFailure.CLOSED);
        }

        /** Each side hears only of the first end. */
        @Override
        public void fail(StreamFailure why) {
            End<R, S> to = Objects.requireNonNull(other);
            open.remove(this);
            open.remove(to);
            end(why);
            to.end(why);
        }

        private void end(StreamFailure why) {
            tell(own -> {
                listener = null;
                own.closed(why);
            });
        }

        private void tell(Consumer<FrameListener<R>> call) {
            boolean isQueued = run(() -> {
                if (listener != null) {
                    call.accept(listener);
                }
            });
            if (!isQueued && (open.contains(this) || open.contains(other))) {
                fail(STOPPED);
            }
        }

        /** Returns false if the thread has stopped. */
        private boolean run(Runnable task) {
            try {
                Leftovers.runWithoutThreadLocals(() -> thread.execute(() -> {
                    try {
                        task.run();
                    } catch (RuntimeException | Error e) { // else the stream would stay open and silent
                        fail(new StreamFailure(StreamFailure.Kind.PROTOCOL, "internal error: " + e));
                        throw e;
                    }
                }));
                return true;
            } catch (RejectedExecutionException e) {
                return false;
            }
        }
    }
}
