package io.whatnot.core.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One end of a call: the messages in both directions. Any thread may send, and the order of the sends is kept. */
public abstract sealed class Call implements StreamReader permits ClientCall, ServerCall {
    private static final Logger LOG = LoggerFactory.getLogger(Call.class);

    /** A call is ready while fewer of its bytes than this have yet to reach the socket. */
    public static final int READY_BELOW_BYTES = 32 << 10;

    /** It exists beforehand, because the cause may be a full heap. */
    private static final Status BROKEN = new Status(Code.UNKNOWN, "the call has failed with an exception; see the log");

    /** Its methods are called on the event loop. */
    public interface Listener {
        /** An exception ends the call with its status. */
        void message(ByteString message) throws StatusException;

        /** The call has become {@linkplain #isReady ready}. */
        default void ready() {}

        /** The call has ended. This is the last event. A client's listener gets it again if it runs out of memory. */
        void closed(Status status);
    }

    final EventLoop loop;
    final Messages messages;
    private final AtomicLong unsentBytes = new AtomicLong();

    /** The steps on their way to the event loop. A step from the loop itself must not overtake them. */
    private final AtomicInteger travelling = new AtomicInteger();

    /** 0 if nobody needs to know when messages have left. */
    int readyBelowBytes = READY_BELOW_BYTES;

    /** Whether the stream is open, and this end has not ended it. */
    volatile boolean maySend;

    Call(EventLoop loop, Messages messages) {
        this.loop = loop;
        this.messages = messages;
    }

    /** Its event loop. */
    public ScheduledExecutorService executor() {
        return loop;
    }

    /** Whether a message would go out soon. For any thread. */
    public boolean isReady() {
        return maySend && unsentBytes.get() < readyBelowBytes;
    }

    /** Encodes the message on the event loop, and writes it to the socket at once. An ended call drops it. For any thread. */
    public void send(MessageLite message) {
        count(Messages.PREFIX_BYTES + message.getSerializedSize());
        inOrder(() -> write(Messages.withPrefix(message), true));
    }

    final void count(int bytes) {
        unsentBytes.addAndGet(bytes);
    }

    /** Writes a message whose bytes were {@linkplain #count counted}. */
    abstract void write(ByteBuf message, boolean isUrgent);

    final void write(GrpcConnection http2, Http2Stream stream, ByteBuf message, boolean isUrgent) {
        int size = message.readableBytes();
        ChannelFuture written = isUrgent ? http2.writeNow(stream, message) : http2.writeData(stream, message);
        if (readyBelowBytes > 0) {
            written.addListener(_ -> {
                long left = unsentBytes.addAndGet(-size);
                if (left < readyBelowBytes && left + size >= readyBelowBytes) {
                    tellReady();
                }
            });
        }
    }

    /** Later, because this may be inside the codec's write. */
    final void tellReady() {
        GrpcConnection.later(
                loop,
                () -> guarded(() -> {
                    if (maySend) {
                        listener().ready();
                    }
                }));
    }

    /** Runs a step on the event loop, after all earlier ones. Returns false if the loop has stopped. */
    final boolean inOrder(Runnable step) {
        if (loop.inEventLoop() && travelling.get() == 0) {
            guarded(step);
            return true;
        }
        travelling.incrementAndGet(); // if the task is lost, later steps only take the way through the queue
        return GrpcConnection.later(loop, () -> {
            travelling.decrementAndGet();
            guarded(step);
        });
    }

    /** Passes messages to the listener for as long as it wants them. */
    final void read(ByteBuf bytes) {
        try {
            while (wantsMessage() && bytes.isReadable()) {
                ByteString message = messages.next(bytes);
                if (message != null) {
                    listener().message(message);
                }
            }
        } catch (StatusException refused) {
            fail(refused.status());
        } catch (RuntimeException | Error bug) {
            failed(bug);
        }
    }

    /** A call that has lost a message must not continue, and its connection has other calls. */
    final void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error bug) {
            failed(bug);
        }
    }

    private void failed(Throwable bug) {
        fail(BROKEN);
        LOG.error("a call has failed", bug);
    }

    abstract Listener listener();

    abstract boolean wantsMessage();

    /** Ends the call, because it can't continue. */
    abstract void fail(Status why);
}
