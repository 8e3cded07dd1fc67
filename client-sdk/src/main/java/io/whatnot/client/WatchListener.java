package io.whatnot.client;

import io.whatnot.core.model.Change;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import java.util.List;

/**
 * Receives the events of a watch, one call at a time and in order, on a thread of the SDK. It may block: this delays only this
 * watch. Its exceptions are logged, and the watch continues. The events that wait for all listeners of a client take about 1/32 of the
 * heap at most; beyond that, slow watches read them later from the cluster's history.
 *
 * <p>A watch can miss events. A listener that implements neither {@link #resynced} nor {@link #initialState}, such as a lambda, then
 * gets an event with the change {@link Change#GAP}, and the later events as usual.
 */
public interface WatchListener {
    /**
     * The matching elements at one revision. All events after this revision follow. Called first if the watch was started with
     * the initial state, and after each {@link #resynced}. If leases are held, {@link #events} follows with the same revision, and
     * with a LOCKED or CLAIMED event for each.
     *
     * @param at the revision
     * @param elements the elements, in the order of paths
     */
    default void initialState(Revision at, List<ElementView> elements) {}

    /**
     * All matching events of one revision.
     *
     * @param at the revision, which is higher than that of all earlier calls. But the leases of a state have the revision of that
     *     state, and a gap that ends in a new cluster can have a lower one
     * @param events the events, in order
     */
    void events(Revision at, List<WatchEvent> events);

    /**
     * Some events are lost, because no node that answers has them any more, or because the cluster was created anew. The
     * current state follows with {@link #initialState}.
     *
     * @param last the revision up to which the watch has delivered all events
     * @param now the revision of the state that follows; in a new cluster, it may be lower than {@code last}
     */
    default void resynced(Revision last, Revision now) {}

    /**
     * The watch has delivered all events up to this revision. Called up to twice a second while the cluster's revision grows, even
     * without matching events.
     */
    default void progress(Revision upTo) {}

    /**
     * The watch has ended although it was not closed, because its namespace was dropped or its permission was revoked,
     * or because the cluster refused to start it in the background. There are no more calls. The SDK also logs a warning, and {@link
     * NamespaceManager#health} reports it until you close the watch.
     */
    default void ended(WhatnotException why) {}
}
