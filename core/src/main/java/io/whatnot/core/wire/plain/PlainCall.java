package io.whatnot.core.wire.plain;

import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of a stream. It sends by gRPC until the server's first receipt shows that it takes plain frames. From
 * then on it holds its messages, until a receipt counts all that went by gRPC. So no plain frame overtakes one of those.
 */
final class PlainCall<Q, P> extends SimpleForwardingClientCall<Q, P> implements PlainConnection.Receiver {
    private static final long SWITCHED = -1;

    private final MethodDescriptor<Q, P> method;
    private final int number;
    private final Map<Integer, PlainConnection.Receiver> streams;
    /** Runs the callbacks one at a time. gRPC may call back on another thread while the stream begins. */
    private final SynchronizationContext callbacks =
            new SynchronizationContext((thread, e) -> fail(Status.CANCELLED.withCause(e)));
    /** The number of messages that went by gRPC, or {@link #SWITCHED}. */
    private final AtomicLong sentByGrpc = new AtomicLong();

    private volatile @Nullable Listener<P> listener;
    private volatile @Nullable PlainSender sender;
    private volatile @Nullable Status failure;
    private long awaitedReceipt;
    private boolean isClosed;

    PlainCall(
            ClientCall<Q, P> call,
            MethodDescriptor<Q, P> method,
            int number,
            Map<Integer, PlainConnection.Receiver> streams) {
        super(call);
        this.method = method;
        this.number = number;
        this.streams = streams;
    }

    @Override
    public void start(Listener<P> responses, Metadata headers) {
        listener = responses;
        headers.put(PlainMessages.NUMBER, Integer.toString(number));
        streams.put(number, this);
        super.start(
                new Listener<>() {
                    @Override
                    public void onHeaders(Metadata received) {
                        tell(() -> responses.onHeaders(received));
                    }

                    @Override
                    public void onMessage(P message) {
                        tell(() -> responses.onMessage(message));
                    }

                    @Override
                    public void onReady() {
                        tell(responses::onReady);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end();
                        tell(() -> {
                            isClosed = true;
                            responses.onClose(Objects.requireNonNullElse(failure, status), trailers);
                        });
                    }
                },
                headers);
    }

    private void tell(Runnable callback) {
        callbacks.execute(() -> {
            if (!isClosed) {
                callback.run();
            }
        });
    }

    private Listener<P> listener() {
        return Objects.requireNonNull(listener);
    }

    /** Null while messages go by gRPC. */
    private @Nullable PlainSender switched() {
        return sentByGrpc.get() == SWITCHED ? sender : null;
    }

    @Override
    public boolean accepts(PlainConnection on, byte type, int length) {
        if (type == PlainConnection.RECEIPT && length != Long.BYTES) {
            fail(Status.INTERNAL.withDescription("it sent a receipt of " + length + " bytes"));
            return false;
        }
        if (sender == null) {
            sender = new PlainSender(on, number, () -> tell(listener()::onReady), this::fail);
            awaitedReceipt = sentByGrpc.getAndSet(SWITCHED);
            tell(listener()::onReady); // the caller may wait for gRPC's stream
        }
        return true;
    }

    @Override
    public void receive(byte type, ByteBuf content) {
        if (type == PlainConnection.RECEIPT) {
            if (content.readLong() == awaitedReceipt) {
                Objects.requireNonNull(sender).begin();
            }
            return;
        }
        P message;
        try {
            message = PlainMessages.parse(method.getResponseMarshaller(), content);
        } catch (RuntimeException malformed) {
            fail(Status.fromThrowable(malformed));
            return;
        }
        tell(() -> listener().onMessage(message));
    }

    @Override
    public void request(int messages) {
        if (switched() == null) { // plain messages are delivered as they come
            super.request(messages);
        }
    }

    @Override
    public boolean isReady() {
        PlainSender plain = switched();
        return plain == null ? super.isReady() : plain.isReady();
    }

    @Override
    public void sendMessage(Q message) {
        if (sentByGrpc.getAndUpdate(sent -> sent == SWITCHED ? sent : sent + 1) == SWITCHED) {
            Objects.requireNonNull(sender).send(method.streamRequest(message));
        } else {
            super.sendMessage(message);
        }
    }

    @Override
    public void halfClose() {
        PlainSender plain = switched();
        if (plain == null) {
            super.halfClose();
        } else {
            plain.then(super::halfClose);
        }
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        end();
        super.cancel(message, cause);
    }

    private void fail(Status why) {
        if (failure == null) {
            failure = why;
            cancel(why.getDescription(), why.asRuntimeException());
        }
    }

    private void end() {
        streams.remove(number);
        PlainSender plain = sender;
        if (plain != null) {
            plain.end();
        }
    }
}
