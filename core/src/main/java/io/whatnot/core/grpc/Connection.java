package io.whatnot.core.grpc;

import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;

/** A connection of a {@link GrpcChannel}, from the lookup of the name to the close of the socket. It is never opened again. */
interface Connection {
    enum State {
        CONNECTING,
        READY,
        /** It takes no new calls, and closes when the open ones have ended. */
        RETIRED,
        /** It was never ready. */
        FAILED,
        CLOSED;

        boolean isOver() {
            return this == FAILED || this == CLOSED;
        }
    }

    /** For any thread. */
    State state();

    /** What the calls learn when it closes under them. */
    Status failure();

    /** Opens the call's stream as soon as possible, or fails the call. */
    void start(ClientCall call);

    /** Forgets a call, and resets its stream if it has one that is still open. */
    void ended(ClientCall call, @Nullable Http2Stream stream);

    /** Finishes what a lost task has left undone. */
    void mend();

    void retire();

    /** Ends all calls with this status. */
    void close(Status why);
}
