package io.whatnot.client;

import io.whatnot.core.model.Revision;
import java.util.concurrent.CompletableFuture;

/** A running watch. */
public interface WatchSubscription extends AutoCloseable {
    /**
     * Completes when the watch is active on a node: it then delivers all later events. Fails with UNAVAILABLE if this takes
     * longer than the request time-out; the client still keeps trying until you close the watch.
     */
    CompletableFuture<Revision> started();

    /** The revision up to which the listener has received all events. Use it for {@link WatchRequest#after} to continue later. */
    Revision position();

    /** Ends the watch. After this method has returned, the listener gets no new calls; a running call may continue. */
    @Override
    void close();
}
