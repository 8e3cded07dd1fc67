package io.whatnot.core.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects the only reply of a call. The future fails with a {@link StatusException}. */
public final class UnaryReply<T> implements Call.Listener {
    private final Parser<T> parser;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private @Nullable T reply;

    private UnaryReply(Parser<T> parser) {
        this.parser = parser;
    }

    /** Makes a call, which {@code start} must {@linkplain ClientCall#start start} or cancel, at once or later. */
    public static <T> CompletableFuture<T> call(
            GrpcChannel channel,
            String path,
            MessageLite request,
            Parser<T> parser,
            long timeoutMillis,
            Consumer<ClientCall> start) {
        UnaryReply<T> listener = new UnaryReply<>(parser);
        ClientCall call = channel.newCall(path, listener);
        call.expireIn(timeoutMillis);
        call.send(request);
        call.halfClose();
        start.accept(call);
        return listener.result;
    }

    @Override
    public void message(ByteString message) throws StatusException {
        if (reply != null) {
            throw new StatusException(Code.INTERNAL, "the server has sent a second reply");
        }
        reply = Messages.parse(parser, message);
    }

    @Override
    public void closed(Status status) {
        if (!status.isOk()) {
            result.completeExceptionally(new StatusException(status));
        } else if (reply == null) {
            result.completeExceptionally(new StatusException(Code.INTERNAL, "the server has sent no reply"));
        } else {
            result.complete(reply);
        }
    }
}
