package io.whatnot.core.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.whatnot.core.grpc.Call;
import io.whatnot.core.grpc.ClientCall;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.grpc.Messages;
import io.whatnot.core.grpc.ServerCall;
import io.whatnot.core.grpc.Status;
import io.whatnot.core.grpc.StatusException;
import io.whatnot.core.wire.StreamFailure.Kind;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Makes frame streams of gRPC's calls. */
public final class GrpcStreams {
    /** Makes a frame of a message, or refuses the message. */
    public interface Decoder<T> {
        T decode(ByteString message) throws StatusException;
    }

    static { // a class that is first used while the heap is full stays unusable, and then no stream could end
        GrpcFailures.of(new Status(Code.UNAVAILABLE, "", new IOException()));
    }

    private GrpcStreams() {}

    /**
     * The client's end.
     *
     * @param start must start or cancel the call, at once or later
     * @param explained may add to the reason why the stream has ended
     */
    public static <Q extends MessageLite, P> FrameStream<Q> client(
            GrpcChannel channel,
            String method,
            Parser<P> replies,
            FrameListener<P> listener,
            Consumer<ClientCall> start,
            UnaryOperator<StreamFailure> explained) {
        ClientCall call = channel.newCall(method, new Call.Listener() {
            @Override
            public void message(ByteString message) throws StatusException {
                listener.frame(Messages.parse(replies, message));
            }

            @Override
            public void ready() {
                listener.ready();
            }

            @Override
            public void closed(Status status) {
                listener.closed(explained.apply(status.isOk() ? StreamFailure.CLOSED : GrpcFailures.of(status)));
            }
        });
        start.accept(call);
        return new Sender<>(call) {
            @Override
            public void close() {
                call.halfClose();
            }

            @Override
            public void fail(StreamFailure why) {
                call.cancel(new Status(Code.CANCELLED, why.message()));
            }
        };
    }

    /**
     * The server's end.
     *
     * @param open receives the stream of replies, and returns the listener for the requests
     * @param broken called if the client sends what can't be read
     */
    public static <Q, P extends MessageLite> ServerCall.Listener server(
            ServerCall call, Decoder<Q> requests, Function<FrameStream<P>, FrameListener<Q>> open, Runnable broken) {
        Served<Q, P> served = new Served<>(call, requests, broken);
        served.listener = open.apply(served);
        return served;
    }

    private abstract static class Sender<T extends MessageLite> implements FrameStream<T> {
        private final Call call;

        Sender(Call call) {
            this.call = call;
        }

        @Override
        public Executor eventLoop() {
            return call.executor();
        }

        @Override
        public boolean isReady() {
            return call.isReady();
        }

        @Override
        public void send(T frame) {
            call.send(frame);
        }
    }

    private static final class Served<Q, P extends MessageLite> extends Sender<P> implements ServerCall.Listener {
        private final ServerCall call;
        private final Decoder<Q> requests;
        private final Runnable broken;
        private final AtomicBoolean isOver = new AtomicBoolean();

        /** Null while the stream is being opened. */
        private volatile @Nullable FrameListener<Q> listener;

        Served(ServerCall call, Decoder<Q> requests, Runnable broken) {
            super(call);
            this.call = call;
            this.requests = requests;
            this.broken = broken;
        }

        @Override
        public void close() {
            call.end(Status.OK);
        }

        /** It does not wait until the status has left, because an evicted client may never read it. */
        @Override
        public void fail(StreamFailure why) {
            Code code = switch (why.kind()) {
                case CLOSED, UNREACHABLE -> Code.UNAVAILABLE;
                case REFUSED -> Code.FAILED_PRECONDITION;
                case UNAUTHENTICATED -> Code.UNAUTHENTICATED;
                case PROTOCOL -> Code.INVALID_ARGUMENT;
                case TOO_SLOW -> Code.ABORTED;
            };
            call.end(new Status(code, why.message()));
            tellClosed(why);
            if (why.kind() == Kind.TOO_SLOW) { // this frees what it has not read
                call.disconnect();
            }
        }

        @Override
        public void message(ByteString message) throws StatusException {
            if (!isOver.get()) {
                Objects.requireNonNull(listener).frame(requests.decode(message));
            }
        }

        @Override
        public void ready() {
            if (!isOver.get()) {
                Objects.requireNonNull(listener).ready();
            }
        }

        @Override
        public void requestsEnded() {
            close();
            tellClosed(StreamFailure.CLOSED);
        }

        @Override
        public void invalid(Status why) {
            broken.run();
            call.end(why);
            tellClosed(GrpcFailures.of(why));
        }

        @Override
        public void closed(Status status) {
            tellClosed(new StreamFailure(Kind.UNREACHABLE, "the client is gone"));
        }

        private void tellClosed(StreamFailure why) {
            FrameListener<Q> known = listener;
            if (known == null) {
                call.executor().execute(() -> tellClosedIfOpened(why));
            } else if (isOver.compareAndSet(false, true)) {
                known.closed(why);
            }
        }

        private void tellClosedIfOpened(StreamFailure why) {
            if (listener != null) {
                tellClosed(why);
            }
        }
    }
}
