package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.base.Greeting;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.StreamFailure;
import java.util.ArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** Takes the calls of clients, in frames of our protocol or from code of this node, and runs them on the hub's thread. */
final class WatchCalls {
    /** The maximum number of unprocessed frames per connection. */
    private static final int FRAMES_WAITING_MAX = 10_000;

    /** The id of a watch that has its connection to itself. */
    private static final long ONLY_WATCH = 1;

    private final String clusterName;
    private final OpenWatches watches;
    private final WatchStarts starts;
    private final WatchCatchUp catchingUp;
    private final Executor executor;
    private final Counters counters;

    WatchCalls(
            String clusterName,
            OpenWatches watches,
            WatchStarts starts,
            WatchCatchUp catchingUp,
            Executor executor,
            Counters counters) {
        this.clusterName = clusterName;
        this.watches = watches;
        this.starts = starts;
        this.catchingUp = catchingUp;
        this.executor = executor;
        this.counters = counters;
    }

    /** Returns the listener for the frames of a new connection. */
    FrameListener<V1.WatchFrame> listener(
            WatchConnection connection, FrameSink sink, FrameStream<V1.WatchReply> stream) {
        sink.whenRoomIsBack(() -> resume(connection));
        return new FrameListener<>() {
            private final AtomicInteger framesWaiting = new AtomicInteger();
            private boolean greeted;

            @Override
            public void frame(V1.WatchFrame frame) {
                if (framesWaiting.incrementAndGet() > FRAMES_WAITING_MAX) {
                    connection.cutOff(new StreamFailure(
                            StreamFailure.Kind.PROTOCOL,
                            "more than " + FRAMES_WAITING_MAX + " frames are waiting to be processed"));
                    return;
                }
                greeted = greeted || Greeting.accept(frame.hasHello(), frame.getHello(), clusterName, stream, counters);
                if (!greeted) {
                    return;
                }
                executor.execute(() -> {
                    framesWaiting.decrementAndGet();
                    frame.getCallsList().forEach(call -> call(connection, sink, call));
                });
            }

            @Override
            public void ready() {
                sink.ready();
            }

            @Override
            public void closed(StreamFailure why) {
                sink.closed();
                close(connection);
            }
        };
    }

    private void call(WatchConnection connection, FrameSink sink, V1.WatchCall call) {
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
            watch.addCredit(bytes);
            catchingUp.serveLater(connection);
        }
    }

    private void resume(WatchConnection connection) {
        executor.execute(() -> catchingUp.serve(connection));
    }

    private void close(WatchConnection connection) {
        connection.closed();
        executor.execute(() -> {
            watches.connections.remove(connection);
            new ArrayList<>(connection.watches.values()).forEach(watches::forget);
        });
    }
}
