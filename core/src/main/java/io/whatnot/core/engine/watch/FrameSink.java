package io.whatnot.core.engine.watch;

import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Outbox;
import io.whatnot.core.wire.StreamFailure;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Queues replies for a watch stream of our protocol, and sends each as a frame. */
final class FrameSink implements WatchSink {
    /** At this many queued bytes the hub stops sending, and later serves the watches from the history. */
    static final long ROOM_BYTES = 1 << 20;

    /** About how much memory the message of an event or an element takes, in addition to its encoded size. */
    static final int MESSAGE_BYTES = 250;

    /** The limit on queued answer bytes for a client that sends calls but does not read. */
    private static final long ANSWER_BYTES_MAX = 16L << 20;

    private final FrameStream<V1.WatchReply> stream;
    private final Outbox<V1.WatchReply, V1.WatchReply> outbox;
    /** The bytes in {@link #outbox} that are answers to calls. Credit does not limit them. */
    private final AtomicLong answerBytes = new AtomicLong();

    private volatile Runnable roomAgain = () -> {};
    /** Whether {@link #hasRoom} found the connection full, so that {@link #roomAgain} must be called. */
    private volatile boolean roomWanted;

    FrameSink(FrameStream<V1.WatchReply> stream) {
        this.stream = stream;
        this.outbox = new Outbox<>(stream, this::pack, FrameSink::weight, V1.WatchReply::getSerializedSize, 1);
    }

    /** About how much memory a reply takes while it waits. */
    private static int weight(V1.WatchReply reply) {
        int messages = 1
                + reply.getEvents().getEventsCount()
                + reply.getState().getElementsCount()
                + reply.getState().getLocksCount();
        int ids = reply.getEvents().getWatchesCount() + reply.getProgress().getBehindCount();
        return reply.getSerializedSize() + MESSAGE_BYTES * messages + Long.BYTES * ids;
    }

    /** Sets what the sending thread calls when there is room again after {@link #hasRoom} returned false. */
    void whenRoomIsBack(Runnable action) {
        roomAgain = action;
    }

    @Override
    public boolean hasRoom() {
        if (outbox.bytes() < ROOM_BYTES) {
            return true;
        }
        roomWanted = true;
        return outbox.bytes() < ROOM_BYTES; // the outbox may have drained in the meantime
    }

    @Override
    public void send(V1.WatchReply reply) {
        if (isAnswer(reply)) {
            answerBytes.addAndGet(weight(reply));
        }
        outbox.add(reply);
    }

    private V1.WatchReply pack(List<V1.WatchReply> replies) {
        V1.WatchReply reply = replies.get(0);
        if (isAnswer(reply)) {
            answerBytes.addAndGet(-weight(reply));
        }
        if (roomWanted && outbox.bytes() < ROOM_BYTES / 2) {
            roomWanted = false;
            roomAgain.run();
        }
        return reply;
    }

    private static boolean isAnswer(V1.WatchReply reply) {
        return reply.hasStarted() || reply.hasEnded();
    }

    @Override
    public long unreadBytes() {
        return outbox.unreadBytes();
    }

    @Override
    public void fail(StreamFailure why) {
        stream.fail(why);
    }

    long unreadAnswerBytes() {
        return Math.min(answerBytes.get(), outbox.bytes()); // a closed outbox has dropped them
    }

    /** Whether the client has so many unread answers that it must be disconnected. */
    boolean leavesAnswersUnread() {
        return answerBytes.get() > ANSWER_BYTES_MAX && !stream.isReady();
    }

    /** Sends queued replies when the stream is writable again. */
    void ready() {
        outbox.send();
    }

    /** The stream is over; nothing is sent any more. */
    void closed() {
        outbox.close();
    }
}
