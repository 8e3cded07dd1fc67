package io.whatnot.core.wire;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One side of a stream within a process, which sends S and receives R. A side gets its frames on its own event loop. Without one, it
 * gets them at once, on the sender's thread.
 */
public final class LocalStream<S, R> implements FrameStream<S> {
    public static final StreamFailure STOPPED =
            new StreamFailure(StreamFailure.Kind.UNREACHABLE, "its node is starting or has stopped");

    /** A stream is not ready while so many of its frames are on their way. */
    private static final int FRAMES_MAX = 4;

    private final @Nullable Executor loop;
    private final AtomicBoolean isOver;
    private final Consumer<FrameStream<?>> onEnd;
    private final AtomicInteger underWay = new AtomicInteger();
    private volatile @Nullable LocalStream<R, S> other;

    /** Null once it has heard of the end. */
    private volatile @Nullable FrameListener<R> listener;

    private LocalStream(@Nullable Executor loop, AtomicBoolean isOver, Consumer<FrameStream<?>> onEnd) {
        this.loop = loop;
        this.isOver = isOver;
        this.onEnd = onEnd;
    }

    /**
     * Returns the client's side.
     *
     * @param serve gets the node's side, on the node's loop
     * @param onEnd gets the client's side when the stream ends
     */
    public static <Q, P> FrameStream<Q> open(
            FrameListener<P> client,
            @Nullable Executor clientsLoop,
            Function<FrameStream<P>, @Nullable FrameListener<Q>> serve,
            @Nullable Executor nodesLoop,
            Consumer<FrameStream<?>> onEnd) {
        LocalStream<Q, P> ofClient = new LocalStream<>(clientsLoop, new AtomicBoolean(), onEnd);
        LocalStream<P, Q> ofNode = new LocalStream<>(nodesLoop, ofClient.isOver, side -> {});
        ofClient.other = ofNode;
        ofNode.other = ofClient;
        ofClient.listener = client;
        ofNode.run(() -> ofNode.listener = serve.apply(ofNode));
        return ofClient;
    }

    @Override
    public @Nullable Executor eventLoop() {
        return loop;
    }

    @Override
    public boolean isReady() {
        return !isOver.get() && underWay.get() < FRAMES_MAX;
    }

    @Override
    public void send(S frame) {
        underWay.incrementAndGet();
        Objects.requireNonNull(other).tell(receiver -> {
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
        if (isOver.compareAndSet(false, true)) {
            end(why);
            Objects.requireNonNull(other).end(why);
        }
    }

    private void end(StreamFailure why) {
        onEnd.accept(this);
        tell(own -> {
            listener = null;
            own.closed(why);
        });
    }

    private void tell(Consumer<FrameListener<R>> call) {
        run(() -> {
            FrameListener<R> own = listener;
            if (own != null) {
                call.accept(own);
            }
        });
    }

    private void run(Runnable task) {
        if (loop == null) {
            task.run();
            return;
        }
        try {
            Leftovers.runWithoutThreadLocals(() -> loop.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException | Error e) { // else the stream would stay open and silent
                    fail(new StreamFailure(StreamFailure.Kind.PROTOCOL, "internal error: " + e));
                    throw e;
                }
            }));
        } catch (RejectedExecutionException e) {
            fail(STOPPED);
        }
    }
}
