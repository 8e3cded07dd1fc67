package io.whatnot.client.internal.watch;

import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import java.util.List;

/** Receives whole revisions from a {@link ClientSubscription}, in order. Called under the client's lock. */
interface WatchSink {
    /** A node has accepted the watch, so it misses no later change. Called again for each new node. */
    default void onAccepted() {}

    /** A node is sending the state. */
    default void onLoading() {}

    /** The watch has left a node, and looks for another. */
    default void onLeft(String reason) {}

    /** The state: first if the watch asked for it, and again after events were lost. */
    void onState(WatchState state);

    void onEvents(Revision at, List<WatchEvent> events);

    /** All events up to the revision were passed on. Also called when a node accepts a watch that needs no state. */
    void onProgress(Revision upTo);

    /** Revisions begin anew, and may be lower. A watch that has passed anything on continues with the state. */
    void onNewCluster();

    /** Events were lost. Returns true if the watch is to go on at the node's revision, without the state. */
    default boolean skipsGap() {
        return false;
    }

    void onEnded(WhatnotException why);

    void onClientClosed();

    /** Runs the task when all that was passed on so far is processed. A sink that never falls behind runs it at once. */
    default void whenProcessed(Runnable task) {
        task.run();
    }
}
