package io.whatnot.core.wire.plain;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.netty.buffer.ByteBuf;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives plain frames to the streams that ask for them. It must be the last interceptor to run, so that it sees only
 * admitted calls, and the server must call back on the event loops.
 */
public final class PlainServer implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(PlainServer.class);

    /** The attribute of a connection whose client has offered plain frames. */
    public static final Attributes.Key<PlainConnection> CONNECTION = Attributes.Key.create("whatnot-plain");

    private final int messageBytesMax;

    /** Creates an interceptor that ends a stream with a larger message than this. */
    public PlainServer(int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
    }

    @Override
    public <Q, P> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, P> call, Metadata headers, ServerCallHandler<Q, P> next) {
        PlainConnection connection = call.getAttributes().get(CONNECTION);
        Integer number = number(headers);
        if (connection == null
                || number == null
                || !PlainMessages.suit(call.getMethodDescriptor())
                || connection.streams().containsKey(number)) {
            return next.startCall(call, headers);
        }
        return new Call<>(call, connection, number).start(next, headers);
    }

    private static @Nullable Integer number(Metadata headers) {
        String text = headers.get(PlainMessages.NUMBER);
        try {
            return text == null ? null : Integer.valueOf(text);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Sends only plain frames, and receives both kinds. */
    private final class Call<Q, P> extends SimpleForwardingServerCall<Q, P> implements PlainConnection.Receiver {
        private final PlainConnection connection;
        private final int number;
        private final PlainSender sender;
        /** Keeps one callback from starting inside another. */
        private final SynchronizationContext callbacks = new SynchronizationContext((thread, e) -> broke(e));

        private @Nullable Listener<Q> listener;
        private long receivedByGrpc;
        private boolean isReceiptDue;
        private boolean isClosed;

        Call(ServerCall<Q, P> call, PlainConnection connection, int number) {
            super(call);
            this.connection = connection;
            this.number = number;
            this.sender = new PlainSender(connection, number, this::tellReady, this::closeNow);
        }

        Listener<Q> start(ServerCallHandler<Q, P> next, Metadata headers) {
            sendReceipt();
            listener = next.startCall(this, headers);
            connection.streams().put(number, this);
            super.request(1);
            sender.begin();
            return new Listener<>() {
                @Override
                public void onMessage(Q message) {
                    receivedByGrpc++;
                    sendReceipt();
                    deliver(message);
                    delegate().request(1);
                }

                @Override
                public void onReady() {
                    tellReady();
                }

                @Override
                public void onHalfClose() {
                    callbacks.execute(listener()::onHalfClose);
                }

                @Override
                public void onCancel() {
                    end();
                    connection.flushSoon(); // after an unanswered ping, gRPC keeps the connection until a flush
                    callbacks.execute(listener()::onCancel);
                }

                @Override
                public void onComplete() {
                    end();
                    callbacks.execute(listener()::onComplete);
                }
            };
        }

        private Listener<Q> listener() {
            return Objects.requireNonNull(listener);
        }

        /** At most one receipt waits, however many messages a client sends without reading. */
        private void sendReceipt() {
            if (!isReceiptDue) {
                isReceiptDue = true;
                sender.then(() -> {
                    isReceiptDue = false;
                    sender.writeReceipt(receivedByGrpc);
                });
            }
        }

        private void tellReady() {
            callbacks.execute(listener()::onReady);
        }

        @Override
        public boolean accepts(PlainConnection on, byte type, int length) {
            if (length > messageBytesMax) {
                closeNow(PlainMessages.tooLarge(length, messageBytesMax));
                return false;
            }
            return type == PlainConnection.MESSAGE;
        }

        @Override
        public void receive(byte type, ByteBuf content) {
            Q message;
            try {
                message = PlainMessages.parse(getMethodDescriptor().getRequestMarshaller(), content);
            } catch (RuntimeException malformed) {
                closeNow(Status.fromThrowable(malformed));
                return;
            }
            deliver(message);
        }

        private void deliver(Q message) {
            if (!isClosed) {
                callbacks.execute(() -> listener().onMessage(message));
            }
        }

        /** Messages are delivered as they come. No listener blocks, or asks for fewer. */
        @Override
        public void request(int messages) {}

        @Override
        public boolean isReady() {
            return sender.isReady();
        }

        @Override
        public void sendHeaders(Metadata headers) {
            sender.then(() -> super.sendHeaders(headers));
        }

        @Override
        public void sendMessage(P message) {
            sender.send(getMethodDescriptor().streamResponse(message));
        }

        @Override
        public void close(Status status, Metadata trailers) {
            sender.then(() -> closeNow(status, trailers));
        }

        private void broke(Throwable why) {
            closeNow(Status.UNKNOWN.withDescription("internal error"));
            LOG.error("a stream has failed, and ends", why);
        }

        private void closeNow(Status status) {
            closeNow(status, new Metadata());
        }

        private void closeNow(Status status, Metadata trailers) {
            if (!isClosed) {
                end();
                super.close(status, trailers);
            }
        }

        private void end() {
            isClosed = true;
            sender.end();
            connection.streams().remove(number, this);
        }
    }
}
