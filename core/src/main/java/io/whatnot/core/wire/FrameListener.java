package io.whatnot.core.wire;

/**
 * The receiving end of a stream of frames. Its methods are called one at a time and must not block.
 *
 * @param <T> the frames
 */
public interface FrameListener<T> {
    /** A frame has arrived. */
    void frame(T frame);

    /** The stream is ready for sending again. */
    void ready();

    /** The stream has closed in both directions. This is the last callback. */
    void closed(StreamFailure why);
}
