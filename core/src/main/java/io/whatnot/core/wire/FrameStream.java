package io.whatnot.core.wire;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The sending end of a stream of frames. Frames arrive in the order they were sent, or not at all.
 *
 * @param <T> the frames
 */
public interface FrameStream<T> {
    /**
     * The event loop that writes this stream. Build and send frames on it, so that one wake-up handles all pending
     * items. Null if there is none or it is not known yet; the calling thread then sends the frames itself.
     */
    default @Nullable Executor eventLoop() {
        return null;
    }

    /** Whether a frame sent now would go out soon. If not, {@link FrameListener#ready} is called when that changes. */
    boolean isReady();

    /**
     * Sends a frame without blocking. Must not be called concurrently. The frame is buffered in memory if the stream is
     * not ready, and dropped if the stream is closed.
     */
    void send(T frame);

    /** Closes the stream gracefully: frames that were already sent still arrive. */
    void close();

    /**
     * Aborts the stream. The peer receives the reason when it next reads. The local listener is notified too, possibly
     * on the calling thread before this method returns.
     */
    void fail(StreamFailure why);
}
