package io.whatnot.node.port.etcd.connection;

import com.google.protobuf.ByteString;
import io.whatnot.core.grpc.Code;
import io.whatnot.node.port.etcd.call.EtcdError;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the replies of one call in order, and counts those that the client has not read. A large reply is written on
 * another thread, so that the event loop serves its other clients meanwhile.
 */
final class Replies {
    private static final Logger LOG = LoggerFactory.getLogger(Replies.class);

    /** Each takes about a millisecond to write. */
    private static final int LARGE_JSON_BYTES = 32 << 10;

    private static final int LARGE_BYTES = 1 << 20;

    /** The memory of a queued reply besides its bytes. */
    private static final int OVERHEAD_BYTES = 256;

    /** With this many unread bytes, a stream waits. */
    private static final long ROOM_BYTES = 256 << 10;

    private static final int OVERDUE_SECONDS = 5;

    /** Bytes are overdue after this time even if the client reads those of other calls. */
    private static final int UNREAD_SECONDS_MAX = 120;

    /**
     * A reply, the end of the call, or both.
     *
     * @param bytes what {@link #count} has counted for it
     * @param error why the call ends; null for success, or if it does not end
     * @param left runs when the reply has left the process or was dropped; null if nobody waits for that
     */
    record Item(
            @Nullable ByteString reply,
            long bytes,
            boolean isLast,
            @Nullable EtcdError error,
            @Nullable Runnable left) {
        static Item end(@Nullable EtcdError error) {
            return new Item(null, 0, true, error, null);
        }
    }

    private final Connection connection;
    private final CallTransport transport;
    private final Runnable whenDrained;
    /** From the moment in which a method sends them. */
    private final AtomicLong unreadBytes = new AtomicLong();

    /** Not null while another thread writes. */
    private @Nullable Queue<Item> waiting;

    private long writtenBytes;
    private @Nullable Runnable left;
    private int unreadSeconds;
    private int stalledSeconds;
    private boolean isClosed;

    /** @param whenDrained runs if a reply has left before it was counted as written */
    Replies(Connection connection, CallTransport transport, Runnable whenDrained) {
        this.whenDrained = whenDrained;
        this.connection = connection;
        this.transport = transport;
    }

    /** The memory of a reply on its way. JSON has names for the fields, and four characters for three bytes. */
    long bytesOf(ByteString reply) {
        return OVERHEAD_BYTES + (transport.isJson() ? 2L : 1L) * reply.size();
    }

    /** For any thread, before the item goes to the event loop. */
    void count(long bytes) {
        unreadBytes.addAndGet(bytes);
        connection.replies.take(bytes);
    }

    /** For any thread. */
    boolean hasRoom() {
        return unreadBytes.get() < ROOM_BYTES && connection.hasRoom();
    }

    boolean hasUnread() {
        return unreadBytes.get() > 0;
    }

    void add(Item item) {
        ByteString reply = item.reply;
        if (isClosed) {
            drop(item);
        } else if (waiting != null) {
            waiting.add(item);
        } else if (reply != null && reply.size() >= (transport.isJson() ? LARGE_JSON_BYTES : LARGE_BYTES)) {
            writeElsewhere(item, reply);
        } else {
            written(item, reply == null || write(reply));
        }
    }

    private void writeElsewhere(Item item, ByteString reply) {
        Queue<Item> behind = new ArrayDeque<>();
        waiting = behind;
        try {
            connection.all.node.encoders().execute(() -> {
                boolean isWritten = write(reply);
                connection.execute(() -> {
                    waiting = null;
                    written(item, isWritten);
                    behind.forEach(this::add);
                });
            });
        } catch (RejectedExecutionException stopped) {
            waiting = null;
            drop(item);
        }
    }

    private boolean write(ByteString reply) {
        try {
            transport.write(reply);
            return true;
        } catch (RuntimeException | OutOfMemoryError e) { // direct memory may run out while the heap is fine
            LOG.error("a reply of {} bytes to the etcd client at {} failed", reply.size(), connection.remote(), e);
            return false;
        }
    }

    private void written(Item item, boolean isWritten) {
        if (isClosed) {
            drop(item);
            return;
        }
        writtenBytes += item.bytes;
        if (item.left != null) {
            left = item.left;
        }
        if (!isWritten) {
            isClosed = true;
            transport.end(new EtcdError(Code.INTERNAL, "the node could not write the reply; see its log"));
        } else if (item.isLast) {
            transport.end(item.error);
        } else if (writtenBytes > 0 && transport.isDrained()) {
            connection.execute(whenDrained);
        }
    }

    /** For any thread. */
    void drop(Item item) {
        release(item.bytes);
        if (item.left != null) {
            item.left.run();
        }
    }

    /** Gives back the memory of the written replies if they have left, and returns whether any have. */
    boolean drained() {
        boolean haveLeft = writtenBytes > 0 && transport.isDrained();
        if (haveLeft) {
            releaseWritten();
        }
        return haveLeft;
    }

    /** The transport holds no reply any more, and takes none. */
    void close() {
        isClosed = true;
        releaseWritten();
        Runnable told = left;
        left = null;
        if (told != null) {
            told.run();
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    private void releaseWritten() {
        release(writtenBytes);
        writtenBytes = 0;
        unreadSeconds = 0;
        stalledSeconds = 0;
    }

    private void release(long bytes) {
        if (bytes != 0) {
            count(-bytes);
        }
    }

    /** Returns the bytes that the client should have read by now. */
    long tick(boolean isReading) {
        if (writtenBytes == 0 && left == null) {
            return 0;
        }
        unreadSeconds++;
        stalledSeconds = isReading ? 0 : stalledSeconds + 1;
        if (stalledSeconds <= OVERDUE_SECONDS && unreadSeconds <= UNREAD_SECONDS_MAX) {
            return 0;
        }
        if (left != null) {
            connection.cutOff("it does not read a large reply, whose memory other clients need");
        }
        return writtenBytes;
    }
}
