package io.whatnot.core.engine.watch;

/** One watch that code of this node has started. Any thread may call the methods, and they don't block. */
public interface WatchControl {
    /** Allows so many more bytes of elements and events. */
    void addCredit(long bytes);

    /** Reports that the sink has room again. */
    void resume();

    /** Frees the watch. It must be called in the end, also after the sink has heard that the watch is over. */
    void close();
}
