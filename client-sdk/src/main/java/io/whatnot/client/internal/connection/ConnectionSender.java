package io.whatnot.client.internal.connection;

import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Outbox;
import io.whatnot.core.wire.StreamFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The sending side of a connection. It may be used before the stream is open: an answer can arrive before the call that
 * opened the stream has returned.
 *
 * @param <I> what is sent
 * @param <F> the frames it is packed into
 */
public final class ConnectionSender<I, F> {
    private static final int ITEMS_MAX = 256;

    private final Function<List<I>, F> pack;
    private final ToIntFunction<I> size;
    private final Queue<I> early = new ConcurrentLinkedQueue<>();
    private volatile @Nullable FrameStream<F> stream;
    private volatile @Nullable Outbox<I, F> outbox;
    private volatile @Nullable String failed;

    public ConnectionSender(Function<List<I>, F> pack, ToIntFunction<I> size) {
        this.pack = pack;
        this.size = size;
    }

    /** Starts using the opened stream, and sends {@code greeting} as the first frame. */
    public void open(FrameStream<F> opened, F greeting) {
        stream = opened;
        String why = failed;
        if (why != null) { // another thread failed the connection before it opened
            fail(why);
            return;
        }
        opened.send(greeting);
        outbox = new Outbox<>(opened, pack, size, ITEMS_MAX);
        sendEarly();
    }

    public void send(List<I> items) {
        early.addAll(items);
        sendEarly();
    }

    private void sendEarly() {
        Outbox<I, F> to = outbox;
        if (to == null) {
            return;
        }
        List<I> items = new ArrayList<>();
        for (I item = early.poll(); item != null; item = early.poll()) {
            items.add(item);
        }
        to.addAll(items);
    }

    public void ready() {
        Outbox<I, F> to = outbox;
        if (to != null) {
            to.send();
        }
    }

    public void fail(String why) {
        failed = why;
        FrameStream<F> to = stream;
        if (to != null) {
            to.fail(new StreamFailure(StreamFailure.Kind.CLOSED, why));
        }
    }
}
