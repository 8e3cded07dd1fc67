package io.whatnot.core.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues the items that many threads send into one stream. What is queued goes out in as few frames as it fits into, without
 * delay when nothing else is queued. The stream's event loop makes and sends the frames; a stream without one is served by
 * the thread that adds items.
 *
 * @param <I> items
 * @param <F> frames
 */
public final class Outbox<I, F> {
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    /** About the most bytes of a frame. */
    private static final int BYTES_MAX = 256 << 10;

    /** With fewer bytes than this on their way, gRPC never tells that it has sent them. */
    private static final int TOLD_FROM_BYTES = 32 << 10;

    /** After so many frames other streams of the event loop have their turn. */
    private static final int TURN = 64;

    private final FrameStream<F> stream;
    private final Function<List<I>, F> pack;
    private final ToIntFunction<I> size;
    private final int itemsMax;
    private final Queue<I> items = new ConcurrentLinkedQueue<>();
    private final AtomicInteger rounds = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    /** What was sent since the stream was ready: it may still be in this process. */
    private volatile long sentBytes;

    private volatile boolean closed;

    /**
     * An outbox for a stream that nobody else sends into.
     *
     * @param pack makes a frame of items
     * @param size about how many bytes an item takes
     * @param itemsMax the most items of a frame
     */
    public Outbox(FrameStream<F> stream, Function<List<I>, F> pack, ToIntFunction<I> size, int itemsMax) {
        this.stream = stream;
        this.pack = pack;
        this.size = size;
        this.itemsMax = itemsMax;
    }

    /** About how many bytes wait to be sent. Whoever adds keeps that within bounds. */
    public long bytes() {
        return bytes.get();
    }

    /** About how many bytes the other end has not read: those that wait to be sent, and those that were sent and wait in the transport. */
    public long unreadBytes() {
        long sent = sentBytes;
        return bytes.get() + (sent < TOLD_FROM_BYTES || !stream.isReady() ? sent : 0);
    }

    /** Adds an item and has it sent. */
    public void add(I item) {
        queue(item);
        send();
    }

    /** Adds items and has them sent, in as few frames as they fit into. */
    public void addAll(List<I> more) {
        more.forEach(this::queue);
        send();
    }

    /** Adds an item that may wait for others: it goes out with the next {@link #send}. */
    public void queue(I item) {
        bytes.addAndGet(size.applyAsInt(item));
        items.add(item);
        if (closed) {
            drop();
        }
    }

    /** The stream is over: drops what waits, and whatever is added from now on. */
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

    /** Has everything sent that is queued, as far as the stream is ready; to be called again when it has become ready. */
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
        } catch (Throwable e) { // else the stream would stay open and silent
            fail(e);
        }
    }

    private void fail(Throwable why) {
        LOG.error("a frame could not be made or sent; the stream ends", why);
        close();
        stream.fail(new StreamFailure(StreamFailure.Kind.PROTOCOL, "internal error: " + why));
    }

    /** Sends what is queued; false if it stopped after that many frames, with more to send. */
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
                    if (!batch.isEmpty()) { // nobody has closed it in between
                        stream.send(pack.apply(batch));
                    }
                }
            } catch (Throwable e) { // whatever it is, the next stream is to be served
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
        while (batch.size() < itemsMax && taken < BYTES_MAX) {
            I item = items.poll();
            if (item == null) {
                break;
            }
            batch.add(item);
            taken += size.applyAsInt(item);
        }
        long before = sentBytes; // only this thread changes it
        sentBytes = before + taken;
        bytes.addAndGet(-taken);
        return batch;
    }
}
