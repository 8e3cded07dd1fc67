package io.whatnot.client;

import io.whatnot.core.model.Value;
import java.util.concurrent.CompletableFuture;

/**
 * An ephemeral element that exists as long as this client runs. Created by {@link Namespace#keep}.
 *
 * <p>The cluster deletes the element when the client closes. If the client crashes, this takes up to the ttl of the session, 10 s
 * by default. If the element is deleted while the client runs, the client puts it again. This happens after a long network
 * failure, after a loss of the cluster's memory, or if another client deletes the element or drops its namespace, which this creates
 * again. So watches may see that the element is deleted and added again.
 *
 * <p>With {@link Put#ifParentExists}, the kept element ends when its parent is gone. No other failure ends it: the client keeps trying, also in a cluster that was created anew. If it can't put or watch the
 * element for 5 s, it logs a warning, and {@link NamespaceManager#health} reports the reason until it can.
 */
public interface KeptElement extends AutoCloseable {
    /**
     * Changes the value. Returns at once. The client writes the new value now, and whenever it puts the element again. If you
     * change the value several times quickly, the cluster may get only the last value.
     */
    void value(Value value);

    /**
     * Like {@link #value}. The future completes when the cluster has this value, or a later one. It fails if that put fails, although
     * the client tries again, and with an {@link IllegalStateException} if the element is closed first.
     */
    CompletableFuture<Void> valueAsync(Value value);

    /**
     * Deletes the element, unless a put has made it permanent, or an element of another client. Does not wait for the cluster; the
     * client repeats a deletion that fails for a passing reason. A second call does nothing.
     */
    @Override
    void close();

    /**
     * Like {@link #close}. The future completes when the cluster no longer has this client's element. It fails if the deletion fails,
     * although the client may repeat it; a later call then waits for the next attempt.
     */
    CompletableFuture<Void> closeAsync();

    /** Completes when the client stops putting the element: after {@link #close}, or because the parent that it requires is gone. */
    CompletableFuture<Void> ended();
}
