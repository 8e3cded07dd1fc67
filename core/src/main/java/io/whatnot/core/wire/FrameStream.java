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
     * The event loop that writes this stream, where frames are best made and sent: then one wake-up serves all that has
     * come together. Null if there is none, or none is known yet: then the thread that has something to send does it.
     */
    default @Nullable Executor eventLoop() {
        return null;
    }

    /** Whether a frame sent now would go out soon. When it is not, {@link FrameListener#ready} is told once it is again. */
    boolean isReady();

    /**
     * Sends a frame; never blocks. Not to be called by two threads at once. What is sent when the stream is not ready is
     * kept in memory; what is sent when it is closed is dropped.
     */
    void send(T frame);

    /** Ends the stream in good order: what was sent before still arrives. */
    void close();

    /**
     * Ends the stream at once and tells the other end why, as soon as that reads. This end's listener is told that the
     * stream is over, perhaps before this returns and by the same thread.
     */
    void fail(StreamFailure why);
}
