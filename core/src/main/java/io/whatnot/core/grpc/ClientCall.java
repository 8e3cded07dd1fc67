package io.whatnot.core.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The client's end of a call. Its public methods are for any thread, and call no listener before they return. */
public final class ClientCall extends Call {
    private final GrpcChannel channel;
    private final String path;
    private final Listener listener;

    /** Null until it has ended. */
    private final AtomicReference<@Nullable Status> end = new AtomicReference<>();

    /** What was sent before the stream opened. */
    private final Queue<Runnable> early = new ArrayDeque<>(0);

    private Map<String, String> metadata = Map.of();
    private @Nullable ScheduledFuture<?> deadline;
    private @Nullable Connection connection;
    private @Nullable SilenceCheck check;
    private @Nullable GrpcConnection http2;
    private @Nullable Http2Stream stream;
    private boolean hasSent;
    private boolean hasHeaders;

    ClientCall(GrpcChannel channel, String path, Listener listener) {
        super(channel.loop(), new Messages(channel.messageBytesMax(), false, null));
        this.channel = channel;
        this.path = path;
        this.listener = listener;
    }

    /** Ends the call after this time, which the server is told too. Call it before {@link #start}. */
    public void expireIn(long millis) {
        onLoop(() -> deadline = loop.schedule(
                () -> fail(new Status(Code.DEADLINE_EXCEEDED, "no answer within " + millis + " ms")),
                millis,
                TimeUnit.MILLISECONDS));
    }

    /** Opens the stream, with these additional headers. Messages may be sent earlier, and wait for that. */
    public void start(Map<String, String> headers) {
        onLoop(() -> {
            if (wantsMessage()) {
                metadata = headers;
                channel.start(this);
            }
        });
    }

    /** Tells the server that no more messages follow. */
    public void halfClose() {
        onLoop(() -> whenOpen(() -> {
            if (maySend) {
                maySend = false;
                Objects.requireNonNull(http2).end(Objects.requireNonNull(stream), Unpooled.EMPTY_BUFFER);
            }
        }));
    }

    /** Ends the call at once. The listener gets this status, and the server learns only that the call is cancelled. */
    public void cancel(Status why) {
        onLoop(() -> fail(why));
    }

    private void onLoop(Runnable step) {
        if (!inOrder(step) && end.compareAndSet(null, GrpcChannel.CLOSED)) {
            finishIfEnded(); // no other thread is left to do it
        }
    }

    // ---- from the channel and the connection

    String path() {
        return path;
    }

    /** Ends the call if its connection has closed without telling it. */
    void mend() {
        if (connection != null && connection.state().isOver()) {
            fail(connection.failure());
        }
        finishIfEnded();
    }

    void runOn(Connection chosen, @Nullable SilenceCheck observer) {
        connection = chosen;
        check = observer;
        if (hasSent && observer != null) {
            observer.expectAnswer();
        }
        chosen.start(this);
    }

    Http2Headers headers(String scheme, String authority) {
        long millis = deadline == null ? 0 : deadline.getDelay(TimeUnit.MILLISECONDS) + 1;
        Http2Headers headers = GrpcHeaders.request(scheme, authority, path, millis);
        metadata.forEach(headers::add);
        return headers;
    }

    void opened(GrpcConnection on, Http2Stream own) {
        http2 = on;
        stream = own;
        maySend = true;
        while (!early.isEmpty()) {
            guarded(early.remove());
        }
        tellReady();
    }

    void received(Http2Headers headers, boolean isLast) {
        hasHeaders = true;
        Status status = GrpcHeaders.statusIn(headers, isLast);
        if (status != null) {
            fail(
                    status.isOk() && messages.isInMessage()
                            ? new Status(Code.INTERNAL, "the stream has ended in the middle of a reply")
                            : status);
        }
    }

    @Override
    public int received(ByteBuf bytes, boolean isLast) {
        int size = bytes.readableBytes();
        if (check != null) {
            check.arrived();
        }
        if (hasHeaders) {
            read(bytes);
        }
        if (isLast || !hasHeaders) {
            fail(new Status(Code.INTERNAL, "the server's answer lacks its headers or its trailers"));
        }
        return size;
    }

    /** A server may cancel a call at its deadline, just before the timer here runs. */
    void broke(Status why) {
        boolean isLate =
                why.code() == Code.CANCELLED && deadline != null && deadline.getDelay(TimeUnit.NANOSECONDS) <= 0;
        fail(isLate ? new Status(Code.DEADLINE_EXCEEDED, "no answer in time") : why);
    }

    @Override
    public void closed() {
        fail(Objects.requireNonNull(connection).failure());
    }

    // ---- messages

    private void whenOpen(Runnable step) {
        if (stream != null) {
            step.run();
        } else if (wantsMessage()) {
            early.add(step);
        }
    }

    @Override
    void write(ByteBuf message, boolean isUrgent) {
        hasSent = true;
        if (check != null && wantsMessage()) {
            check.expectAnswer();
        }
        if (stream == null) {
            whenOpen(() -> write(message, isUrgent)); // it is on the heap, so it needs no release
        } else if (maySend) {
            write(Objects.requireNonNull(http2), stream, message, isUrgent);
        }
    }

    @Override
    Listener listener() {
        return listener;
    }

    @Override
    boolean wantsMessage() {
        return end.get() == null;
    }

    /** Every end of the call comes here, also the normal one. */
    @Override
    void fail(Status status) {
        if (!end.compareAndSet(null, status)) {
            return;
        }
        maySend = false;
        early.clear();
        messages.clear();
        if (!GrpcConnection.later(
                loop, () -> guarded(this::finishIfEnded))) { // not inside the codec, or the listener's owner
            finishIfEnded();
        }
    }

    /** Frees the stream, and tells the listener. After a full heap, the channel calls it again. */
    void finishIfEnded() {
        Status status = end.get();
        if (status == null || !channel.knows(this)) {
            return;
        }
        if (deadline != null) {
            deadline.cancel(false);
        }
        if (connection != null) {
            connection.ended(this, stream);
            channel.ended(this, connection, status);
        }
        boolean isTold = true;
        try {
            listener.closed(status);
        } catch (OutOfMemoryError e) {
            isTold = false;
        } finally {
            if (isTold) {
                channel.forget(this);
            }
        }
    }
}
