package io.whatnot.node.port.etcd;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdError;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the large replies of a node within one share of its heap. A reply counts from its encoding until it has left the
 * process. A reply that does not fit now waits unencoded, in the order of arrival. That takes far less memory, of which the
 * waiting replies may have a second share.
 */
final class LargeReplies {
    static final long WAIT_MILLIS_MAX = KeyService.CALL_MILLIS_MAX;

    /** A reply in JSON takes about this many times the memory: the bytes, the parsed message and the text. */
    static final int JSON_FACTOR = 4;

    private static final long ARRAY_BYTES_MAX = Integer.MAX_VALUE - 1024;

    /** Not etcd's "too many requests", which tells a client that its write had no effect. */
    private static final EtcdError NO_ROOM = new EtcdError(
            Code.RESOURCE_EXHAUSTED,
            "the request was executed, but its answer was dropped, because too many large answers wait on this node."
                    + " Make fewer such calls at once, or use a lower `limit`");

    private final long bytesMax;
    private final Scheduler scheduler;
    private final Executor encoder;
    private final Deque<Reply> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private long sendingBytes;

    LargeReplies(long bytesMax, Scheduler scheduler, Executor encoder) {
        this.bytesMax = Math.min(bytesMax, ARRAY_BYTES_MAX);
        this.scheduler = scheduler;
        this.encoder = encoder;
    }

    /**
     * Sends a reply as soon as there is memory for it, or fails the call.
     *
     * @param heldBytes the memory that the reply takes while it waits
     */
    void send(EtcdCall call, long size, long heldBytes, Supplier<ByteString> encoding) {
        int factor = call.isJson() ? JSON_FACTOR : 1;
        if (size > bytesMax / factor) {
            call.fail(new EtcdError(
                    Code.RESOURCE_EXHAUSTED,
                    "the answer has " + size + " bytes, but this node's heap allows at most " + bytesMax / factor
                            + (call.isJson() ? " for an answer in JSON" : " for an answer")
                            + ". Read the range in pages with `limit`, or give the node more heap (-Xmx)."
                            + " If the request writes, it has taken effect"));
        } else if (admit(new Reply(call, size * factor, heldBytes, encoding))) {
            startWhatFits();
        } else {
            call.fail(NO_ROOM);
        }
    }

    private synchronized boolean admit(Reply reply) {
        if (!waiting.isEmpty() && waitingBytes + reply.heldBytes > bytesMax) {
            return false;
        }
        waiting.add(reply);
        waitingBytes += reply.heldBytes;
        reply.timer = scheduler.schedule(WAIT_MILLIS_MAX, () -> giveUp(reply));
        return true;
    }

    private void giveUp(Reply reply) {
        synchronized (this) {
            if (!waiting.remove(reply)) {
                return;
            }
            waitingBytes -= reply.heldBytes;
        }
        reply.call.fail(EtcdErrors.TIMED_OUT); // as for any write that may have taken effect
        startWhatFits();
    }

    private void startWhatFits() {
        for (Reply reply = nextThatFits(); reply != null; reply = nextThatFits()) {
            try {
                encoder.execute(reply::send);
            } catch (RejectedExecutionException stopping) {
                reply.call.fail(new EtcdError(Code.UNAVAILABLE, "the node is stopping; use another node"));
            }
        }
    }

    private synchronized @Nullable Reply nextThatFits() {
        Reply next = waiting.peek();
        if (next == null || sendingBytes + next.bytes > bytesMax) {
            return null;
        }
        waiting.remove();
        waitingBytes -= next.heldBytes;
        sendingBytes += next.bytes;
        next.timer.cancel();
        return next;
    }

    private void release(long bytes) {
        synchronized (this) {
            sendingBytes -= bytes;
        }
        startWhatFits();
    }

    private final class Reply {
        final EtcdCall call;
        final long bytes;
        final long heldBytes;
        final Supplier<ByteString> encoding;
        Scheduler.Timer timer = () -> {};

        Reply(EtcdCall call, long bytes, long heldBytes, Supplier<ByteString> encoding) {
            this.call = call;
            this.bytes = bytes;
            this.heldBytes = heldBytes;
            this.encoding = encoding;
        }

        void send() {
            ByteString encoded;
            try {
                encoded = encoding.get();
            } catch (RuntimeException | Error e) {
                release(bytes);
                call.fail(new EtcdError(Code.INTERNAL, "the answer could not be encoded; see the node's log"));
                throw e;
            }
            call.reply(encoded, releasing(bytes));
        }
    }

    /** A task that does not keep the reply's records alive. */
    private Runnable releasing(long bytes) {
        return () -> release(bytes);
    }
}
