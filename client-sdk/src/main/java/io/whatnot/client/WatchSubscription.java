package io.whatnot.client;

import io.whatnot.core.model.Revision;
import java.util.concurrent.CompletableFuture;

/** A running watch. */
public interface WatchSubscription extends AutoCloseable {
    /**
     * Completes when the watch is in place, and the listener has got the initial state with its locks if it asked for one. Fails with UNAVAILABLE if
     * no node serves the watch within the request time-out; the client still keeps trying until you close the watch.
     */
    CompletableFuture<Revision> started();

    /**
     * The revision up to which the listener has received all events. Use it for {@link WatchRequest#after} to continue later.
     *
     * <p>The position moves when the listener returns. So if you close the watch while the listener runs, a new watch from this
     * position may get the same events again. Until the watch has started, the position is the revision of {@code after}, or else 0.
     */
    Revision position();

    /** Ends the watch. After this method has returned, the listener gets no new calls; a running call may continue. */
    @Override
    void close();
}
