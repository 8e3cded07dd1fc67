package io.whatnot.core.engine.keys;

/** The watches of one client. Any thread may call the methods; they don't block, and take effect in order. */
public interface KeyWatchStream {
    /** Begins a watch. The sink hears {@code created} or {@code rejected}, in the order of these calls. */
    void create(KeyWatchRequest request);

    /** Ends a watch. The sink hears {@code cancelled}, unless there is no such watch. */
    void cancel(long id);

    /** Asks for the progress of the whole stream. */
    void requestProgress();

    /** Reports that the sink has room again. */
    void resume();

    /** Ends all watches. The sink hears nothing of this. */
    default void close() {
        close(() -> {});
    }

    /** Ends all watches, and runs the task on the sink's thread when the node has forgotten the stream. */
    void close(Runnable gone);
}
