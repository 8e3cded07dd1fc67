package io.whatnot.client.internal.watch;

import io.whatnot.client.WatchListener;
import io.whatnot.client.WhatnotException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The listener of a watch that serves another object of the SDK, such as a cache. */
public interface ClosableListener extends WatchListener {
    /** The client was closed, so the watch has ended, and threads may be waiting for it. Must not block. */
    void clientClosed(WhatnotException why);

    /** Follows {@link #initialState}, and the events for the leases of that state if there are any. */
    default void stateEnded() {}

    /** Names the object in the log and in {@code health()}, as in "the cache of /a in shop"; null to name the watch. */
    default @Nullable String description() {
        return null;
    }

    /**
     * Whether it only needs to know that it has missed events. Its watch then goes on after {@link #resynced} without the state.
     * It also ends when the user gets new rights, if the old ones have hidden events.
     */
    default boolean handlesGaps() {
        return false;
    }

    /**
     * The client has moved to a new cluster. Called under the client's lock, before any answer of that cluster is read.
     *
     * @param afterOldCalls runs a task after the last call for the old cluster, and before the new state
     */
    default void newCluster(Executor afterOldCalls) {}
}
