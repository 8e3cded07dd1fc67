package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.base.Greeting;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.UnreadBytes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Takes the calls of clients, in frames of our protocol or from code of this node, and runs them on the hub's thread. Connections take
 * turns.
 */
final class WatchCalls {
    /** The limits for the unprocessed frames of a connection. */
    private static final int FRAMES_WAITING_MAX = 10_000;

    private static final long BYTES_WAITING_MAX = 8 << 20;

    /** The id of a watch that has its connection to itself. */
    private static final long ONLY_WATCH = 1;

    private final String clusterName;
    private final OpenWatches watches;
    private final WatchStarts starts;
    private final SendWindow window;
    private final UnreadBytes unread;
    private final Executor executor;
    private final Runnable wantTurn;
    private final Counters counters;

    /** The connections with unprocessed frames, in the order of their turns. */
    private final SequencedSet<Inbox> ready = new LinkedHashSet<>();

    WatchCalls(
            String clusterName,
            OpenWatches watches,
            WatchStarts starts,
            SendWindow window,
            UnreadBytes unread,
            Executor executor,
            Runnable wantTurn,
            Counters counters) {
        this.clusterName = clusterName;
        this.watches = watches;
        this.starts = starts;
        this.window = window;
        this.unread = unread;
        this.executor = executor;
        this.wantTurn = wantTurn;
        this.counters = counters;
    }

    /** Runs calls for one turn of the hub. Returns whether others still wait. */
    boolean serve() {
        Budget turn = new Budget(Budget.TURN);
        while (!ready.isEmpty() && !turn.isSpent()) {
            Inbox inbox = ready.removeFirst();
            if (inbox.serve(turn)) {
                ready.add(inbox);
            }
        }
        return !ready.isEmpty();
    }

    /** Returns the listener for the frames of a new connection. */
    FrameListener<V1.WatchFrame> listener(
            WatchConnection connection, FrameSink sink, FrameStream<V1.WatchReply> stream) {
        sink.whenRoomIsBack(() -> resume(connection));
        return new Inbox(connection, sink, stream);
    }

    /** The frames of one connection. It also counts the answers to its calls that the client has not read. */
    private final class Inbox implements FrameListener<V1.WatchFrame>, UnreadBytes.Client {
        private final WatchConnection connection;
        private final FrameSink sink;
        private final FrameStream<V1.WatchReply> stream;
        private final Queue<V1.WatchFrame> frames = new ConcurrentLinkedQueue<>();
        private final AtomicInteger framesWaiting = new AtomicInteger();
        private final AtomicLong bytesWaiting = new AtomicLong();
        private boolean greeted;

        /** The next call of the first frame. */
        private int next;

        Inbox(WatchConnection connection, FrameSink sink, FrameStream<V1.WatchReply> stream) {
            this.connection = connection;
            this.sink = sink;
            this.stream = stream;
        }

        @Override
        public void frame(V1.WatchFrame frame) {
            greeted = greeted || Greeting.accept(frame.hasHello(), frame.getHello(), clusterName, stream, counters);
            if (!greeted) {
                return;
            }
            if (framesWaiting.get() >= FRAMES_WAITING_MAX || bytesWaiting.get() >= BYTES_WAITING_MAX) {
                connection.cutOff(new StreamFailure(
                        StreamFailure.Kind.PROTOCOL,
                        framesWaiting + " frames with " + bytesWaiting
                                + " bytes are waiting to be processed; send calls more slowly"));
                return;
            }
            bytesWaiting.addAndGet(frame.getSerializedSize());
            frames.add(frame);
            if (framesWaiting.getAndIncrement() == 0) {
                executor.execute(() -> {
                    ready.add(this);
                    wantTurn.run();
                });
            }
        }

        /** Runs a share of the calls of the first frame. Returns whether calls are left. */
        boolean serve(Budget turn) {
            V1.WatchFrame frame = frames.element();
            int end = Math.min(frame.getCallsCount(), next + Budget.SHARE / Budget.FRAME);
            turn.spend((long) Budget.FRAME * (1 + end - next));
            while (next < end) {
                call(frame.getCalls(next++));
            }
            if (watches.connections.contains(connection)) {
                unread.sentTo(this);
            }
            if (next < frame.getCallsCount()) {
                return true;
            }
            next = 0;
            bytesWaiting.addAndGet(-frames.remove().getSerializedSize());
            return framesWaiting.decrementAndGet() > 0;
        }

        private void call(V1.WatchCall call) {
            if (sink.leavesAnswersUnread()) {
                connection.cutOff(new StreamFailure(
                        StreamFailure.Kind.TOO_SLOW, "the client starts watches and does not read the answers"));
            }
            if (connection.isCutOff() || !watches.connections.contains(connection)) {
                return;
            }
            switch (call.getKindCase()) {
                case START -> starts.start(connection, call.getWatch(), call.getStart());
                case CREDIT -> credit(connection, call.getWatch(), call.getCredit());
                case STOP -> {
                    Watch watch = connection.watches.get(call.getWatch());
                    if (watch != null) {
                        watches.forget(watch);
                    }
                }
                case KIND_NOT_SET -> counters.count(Counter.MALFORMED_CALLS);
            }
        }

        @Override
        public long unreadBytes() {
            return sink.unreadAnswerBytes();
        }

        @Override
        public void cutOff(StreamFailure why) {
            connection.cutOff(why);
        }

        @Override
        public void ready() {
            sink.ready();
        }

        @Override
        public void closed(StreamFailure why) {
            sink.closed();
            close(connection);
            executor.execute(() -> unread.forget(this));
        }
    }

    /** Starts the only watch of a new connection. */
    WatchControl start(WatchConnection connection, V1.StartWatch start) {
        executor.execute(() -> starts.start(connection, ONLY_WATCH, start));
        return new WatchControl() {
            @Override
            public void addCredit(long bytes) {
                executor.execute(() -> credit(connection, ONLY_WATCH, bytes));
            }

            @Override
            public void resume() {
                WatchCalls.this.resume(connection);
            }

            @Override
            public void close() {
                WatchCalls.this.close(connection);
            }
        };
    }

    private void credit(WatchConnection connection, long id, long bytes) {
        Watch watch = connection.watches.get(id);
        if (watch != null) {
            watches.addCredit(watch, bytes);
        }
    }

    private void resume(WatchConnection connection) {
        executor.execute(() -> watches.resume(connection));
    }

    private void close(WatchConnection connection) {
        executor.execute(() -> {
            watches.connections.remove(connection);
            window.forget(connection);
            new ArrayList<>(connection.watches.values()).forEach(watches::forget);
        });
    }
}
