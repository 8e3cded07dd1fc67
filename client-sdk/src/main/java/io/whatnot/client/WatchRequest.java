package io.whatnot.client;

import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import java.util.concurrent.Flow;

/**
 * A watch that is not started yet. Immutable; methods that set an option return a new request.
 *
 * <p>A watch gets the events of its path. It also gets LOCKED and UNLOCKED for the prefix locks above that path, because they refuse
 * writes there. Such an event has the path of the lock.
 */
public interface WatchRequest extends Flow.Publisher<WatchEvent> {
    /** Also watches everything below the path. */
    WatchRequest recursive();

    /** Delivers only these types of changes; default: all. */
    WatchRequest changes(Change... changes);

    /**
     * First delivers the matching elements, then a LOCKED or CLAIMED event for each matching lease that is held, and then all later
     * events. So every UNLOCKED follows a LOCKED. A lambda can't take elements, and gets a gap if there are any.
     */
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
     * Starts the watch, and returns when it is in place: it then misses no later change. It continues over reconnects, and failures and
     * refusals of nodes, until you close it. The listener can be called before this method returns. An interrupt does
     * not end the wait, and stays set.
     *
     * <p>If a node no longer has the events, the client asks each other node once, and waits up to 3 s for its answer. If none has
     * them, it reads the current state, and calls {@link WatchListener#resynced}.
     *
     * <p>A watch that has started ends only if its namespace is dropped or its permission is revoked. After any other refusal the
     * client tries the other nodes, without a limit. If nodes deny the permission to resume the watch, it ends when no node that
     * answers accepts it, and two nodes (or the only one) have denied it.
     *
     * @throws WhatnotException if the cluster refuses the watch, or with UNAVAILABLE if no node accepts it within the request
     *     time-out. The watch is then closed
     */
    WatchSubscription start(WatchListener listener);

    /**
     * Like {@link #start}, but returns at once, and keeps trying until a node accepts the watch. The watch may miss the changes before
     * {@link WatchSubscription#started}, unless it has {@link #initialState} or {@link #after}. A refusal goes to {@link
     * WatchListener#ended}.
     */
    WatchSubscription startInBackground(WatchListener listener);

    /**
     * Starts a watch for a reactive subscriber, and returns at once. The subscriber gets {@code onSubscribe} when the watch is in place,
     * or has failed to start.
     * Events that it has not requested wait in the client, up to 1 MiB, and after that in the node's history.
     *
     * <p>With {@link #initialState}, the locks come first, and then each element as an ADDED event. Lost events are reported as {@link Change#GAP}, and a watch
     * with the initial state then gets the state again. The subscriber gets {@code onError} if the watch can't start or has ended, and
     * {@code onComplete} when the client is closed. Both follow the events that still wait.
     */
    @Override
    void subscribe(Flow.Subscriber<? super WatchEvent> subscriber);

    /**
     * Starts the watch for any number of subscribers in this process, each with its own queue. Every subscriber first gets the
     * current state, so {@link #initialState} is not needed, and {@link #after} is not allowed. Continues until you close it.
     */
    EventMultiplexer multiplex();
}
