package io.whatnot.client;

import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;

/** A watch that is not started yet. Immutable; methods that set an option return a new request. */
public interface WatchRequest {
    /** Also watches everything below the path. */
    WatchRequest recursive();

    /** Delivers only these types of changes; default: all. */
    WatchRequest changes(Change... changes);

    /** First delivers the matching elements, and then all later events. A lambda can't take elements, and gets a gap if there are any. */
    WatchRequest initialState();

    /**
     * Delivers all events after this revision; default: all events after the start of the watch. With {@link Revision#NONE},
     * these are all events since the cluster began. If no node that answers has them any more, the listener gets {@link
     * WatchListener#resynced}. Can't be combined with {@link #initialState}.
     */
    WatchRequest after(Revision revision);

    /** Adds the previous value to each event. */
    WatchRequest previousValues();

    /**
     * Starts the watch. It continues over reconnects, and failures and refusals of nodes, until you close it.
     *
     * <p>This method returns before the watch is active on a node, so the watch may miss changes that you make directly
     * afterwards. To avoid this, wait for {@link WatchSubscription#started}, or use {@link #initialState}.
     *
     * <p>If a node no longer has the events, the client asks each other node once, and waits up to 3 s for its answer. If none has
     * them, it reads the current state, and calls {@link WatchListener#resynced}.
     *
     * <p>A watch that has started ends only if its namespace is dropped or its permission is revoked. After any other refusal the
     * client tries the other nodes, without a limit. If nodes deny the permission to resume the watch, it ends when no node that
     * answers accepts it, and two nodes (or the only one) have denied it.
     */
    WatchSubscription start(WatchListener listener);

    /**
     * Starts the watch for any number of subscribers in this process, each with its own queue. Every subscriber first gets the
     * current state, so {@link #initialState} is not needed, and {@link #after} is not allowed. Continues until you close it.
     */
    EventMultiplexer multiplex();
}
