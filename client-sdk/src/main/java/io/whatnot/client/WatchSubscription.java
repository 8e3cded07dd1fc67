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

    /**
     * The revision up to which the listener has received all events. Use it for {@link WatchRequest#after} to continue later.
     *
     * <p>A call of the listener counts when it has returned. So if you close the watch during a call and continue at once, you get
     * these events again; you never miss any. Until the watch has started, this is the revision of {@code after}, or 0 without one.
     */
    Revision position();

    /** Ends the watch. After this method has returned, the listener gets no new calls; a running call may continue. */
    @Override
    void close();
}
