package io.whatnot.client.internal.connection;

import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Outbox;
import io.whatnot.core.wire.StreamFailure;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The sending side of a connection. It sends items in the order in which they were queued. It may be used before the
 * stream is open: an answer can arrive before the call that opened the stream has returned.
 *
 * @param <I> what is sent
 * @param <F> the frames it is packed into
 */
public final class ConnectionSender<I, F> {
    private static final int ITEMS_MAX = 256;

    private final Outbox<I, F> outbox;
    private volatile @Nullable FrameStream<F> stream;
    /** The same stream, once the greeting is sent. */
    private volatile @Nullable FrameStream<F> greeted;

    private volatile @Nullable StreamFailure failed;

    public ConnectionSender(Function<List<I>, F> pack, ToIntFunction<I> size) {
        this.outbox = new Outbox<>(new AfterGreeting(), pack, size, ITEMS_MAX);
    }

    /** Starts using the opened stream, and sends {@code greeting} as the first frame. */
    public void open(FrameStream<F> opened, F greeting) {
        stream = opened;
        StreamFailure why = failed;
        if (why != null) { // another thread failed the connection before it opened
            opened.fail(why);
            return;
        }
        opened.send(greeting);
        greeted = opened;
        flush();
    }

    /** Queues items and sends them. Must be called without the client's lock. */
    public void send(List<I> items) {
        outbox.addAll(items);
    }

    /** Queues an item until the next {@link #flush}. May be called under the client's lock. */
    public void queue(I item) {
        outbox.queue(item);
    }

    /** Sends the queued items if the stream is ready. Must be called without the client's lock. */
    public void flush() {
        outbox.send();
    }

    public void fail(String why) {
        fail(new StreamFailure(StreamFailure.Kind.CLOSED, why));
    }

    private void fail(StreamFailure why) {
        failed = why;
        FrameStream<F> to = stream;
        if (to != null) {
            to.fail(why);
        }
    }

    /** The stream as the outbox sees it: not ready until the greeting is sent. */
    private final class AfterGreeting implements FrameStream<F> {
        @Override
        public @Nullable Executor eventLoop() {
            FrameStream<F> to = greeted;
            return to == null ? null : to.eventLoop();
        }

        @Override
        public boolean isReady() {
            FrameStream<F> to = greeted;
            return to != null && to.isReady();
        }

        @Override
        public void send(F frame) {
            Objects.requireNonNull(greeted).send(frame);
        }

        @Override
        public void close() {
            fail(StreamFailure.CLOSED);
        }

        @Override
        public void fail(StreamFailure why) {
            ConnectionSender.this.fail(why);
        }
    }
}
