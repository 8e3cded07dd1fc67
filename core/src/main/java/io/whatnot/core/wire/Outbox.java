package io.whatnot.core.wire;

import io.whatnot.core.grpc.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues the items that many threads send to one stream, and batches them into as few frames as possible. An item is
 * sent without delay if the queue is empty. The stream's event loop builds and sends the frames. Without an event loop,
 * the thread that adds the items sends them.
 *
 * @param <I> items
 * @param <F> frames
 */
public final class Outbox<I, F> {
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    /** The approximate maximum size of a frame, in bytes. */
    private static final int BYTES_MAX = 256 << 10;

    /** With fewer bytes than this in flight, the transport never reports that it has sent them. */
    private static final int TOLD_FROM_BYTES = Call.READY_BELOW_BYTES;

    /** The number of frames to send before yielding to other streams of the event loop. */
    private static final int TURN = 64;

    private final FrameStream<F> stream;
    private final Function<List<I>, F> pack;
    private final ToIntFunction<I> size;
    private final ToIntFunction<I> sentSize;
    private final int itemsMax;
    private final Queue<I> items = new ConcurrentLinkedQueue<>();
    private final AtomicInteger rounds = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    /** The bytes sent since the stream was last ready. They may still be buffered in this process. */
    private volatile long sentBytes;

    private volatile boolean closed;

    /**
     * Creates an outbox, which must be the only sender on the stream.
     *
     * @param pack makes a frame of items
     * @param size about how many bytes an item takes
     * @param itemsMax the maximum number of items in a frame
     */
    public Outbox(FrameStream<F> stream, Function<List<I>, F> pack, ToIntFunction<I> size, int itemsMax) {
        this(stream, pack, size, size, itemsMax);
    }

    /** Creates an outbox for items that take {@code size} bytes while they wait, and {@code sentSize} in a frame. */
    public Outbox(
            FrameStream<F> stream,
            Function<List<I>, F> pack,
            ToIntFunction<I> size,
            ToIntFunction<I> sentSize,
            int itemsMax) {
        this.sentSize = sentSize;
        this.stream = stream;
        this.pack = pack;
        this.size = size;
        this.itemsMax = itemsMax;
    }

    /** The approximate number of queued bytes. Callers that add items must limit it. */
    public long bytes() {
        return bytes.get();
    }

    /** The approximate number of bytes that the peer has not read: queued here, or buffered in the transport. */
    public long unreadBytes() {
        long sent = sentBytes;
        return bytes.get() + (sent < TOLD_FROM_BYTES || !stream.isReady() ? sent : 0);
    }

    /** Queues an item and triggers sending. */
    public void add(I item) {
        queue(item);
        send();
    }

    /** Queues items and triggers sending, in as few frames as possible. */
    public void addAll(List<I> more) {
        more.forEach(this::queue);
        send();
    }

    /** Queues an item until the next {@link #send}, so that it can share a frame with other items. */
    public void queue(I item) {
        bytes.addAndGet(size.applyAsInt(item));
        items.add(item);
        if (closed) {
            drop();
        }
    }

    /** Drops all queued and future items, because the stream has ended. */
    public void close() {
        closed = true;
        sentBytes = 0;
        drop();
    }

    private void drop() {
        for (I item = items.poll(); item != null; item = items.poll()) {
            bytes.addAndGet(-size.applyAsInt(item));
        }
    }

    /** Sends queued items while the stream is ready. Call it again when the stream becomes ready. */
    public void send() {
        if (rounds.getAndIncrement() == 0) {
            Executor eventLoop = stream.eventLoop();
            if (eventLoop == null) {
                drain(Integer.MAX_VALUE);
            } else {
                drainOn(eventLoop);
            }
        }
    }

    private void drainOn(Executor eventLoop) {
        try {
            eventLoop.execute(() -> {
                if (!drain(TURN)) {
                    drainOn(eventLoop);
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop has stopped, so the stream ends", e);
            close();
            stream.fail(StreamFailure.CLOSED);
        } catch (Throwable e) { // else the stream would stay open and silent
            fail(e);
        }
    }

    private void fail(Throwable why) {
        LOG.error("a frame could not be made or sent; the stream ends", why);
        close();
        stream.fail(new StreamFailure(StreamFailure.Kind.PROTOCOL, "internal error: " + why));
    }

    /** Sends queued items. Returns false if items remain after {@code framesMax} frames. */
    private boolean drain(int framesMax) {
        int seen = rounds.get();
        int frames = 0;
        do {
            try {
                while (isReady() && !items.isEmpty()) {
                    if (frames++ == framesMax) {
                        return false;
                    }
                    List<I> batch = next();
                    if (!batch.isEmpty()) { // empty after a concurrent close
                        stream.send(pack.apply(batch));
                    }
                }
            } catch (Throwable e) { // no failure may stop the thread from serving other streams
                fail(e);
            }
            seen = rounds.addAndGet(-seen);
        } while (seen != 0);
        return true;
    }

    private boolean isReady() {
        boolean ready = stream.isReady();
        if (ready) {
            sentBytes = 0;
        }
        return ready;
    }

    private List<I> next() {
        List<I> batch = new ArrayList<>();
        int taken = 0;
        int freed = 0;
        while (batch.size() < itemsMax && taken < BYTES_MAX) {
            I item = items.poll();
            if (item == null) {
                break;
            }
            batch.add(item);
            taken += sentSize.applyAsInt(item);
            freed += size.applyAsInt(item);
        }
        long before = sentBytes; // only this thread changes it
        sentBytes = before + taken;
        bytes.addAndGet(-freed);
        return batch;
    }
}
