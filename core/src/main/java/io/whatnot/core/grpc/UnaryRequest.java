package io.whatnot.core.grpc;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** Waits for the only request of a call, and for the end of its requests. */
public class UnaryRequest implements ServerCall.Listener {
    /** It sends the reply and ends the call, at once or later. */
    public interface Handler {
        void handle(ByteString request) throws StatusException;
    }

    private final ServerCall call;
    private final Handler handler;
    private @Nullable ByteString request;

    public UnaryRequest(ServerCall call, Handler handler) {
        this.call = call;
        this.handler = handler;
    }

    @Override
    public void message(ByteString message) throws StatusException {
        if (request != null) {
            throw new StatusException(Code.INTERNAL, "this method takes one request, but a second has come");
        }
        request = message;
    }

    @Override
    public void requestsEnded() {
        try {
            if (request == null) {
                throw new StatusException(Code.INTERNAL, "this method takes one request, but none has come");
            }
            handler.handle(request);
        } catch (StatusException refused) {
            invalid(refused.status());
        }
    }

    @Override
    public void invalid(Status why) {
        call.end(why);
    }

    @Override
    public void closed(Status status) {}
}
