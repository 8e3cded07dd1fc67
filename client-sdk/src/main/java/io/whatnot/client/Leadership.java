package io.whatnot.client;

import io.whatnot.client.LeaseRequest.LeaseTask;
import io.whatnot.core.model.Actor;
import java.util.Optional;

/**
 * An election at a path: one of its candidates is the leader. Creating this object sends no request.
 *
 * <p>The leader holds an exclusive lease on the path. So its fencing token is higher than those of all previous leaders, and no
 * other client can change the element at the path.
 */
public interface Leadership {
    /**
     * Joins the election until you close the candidacy or the client. Returns at once.
     *
     * <p>When this client becomes the leader, the SDK runs the body on a separate thread, with the lease of this term. Its {@link
     * LeaseContext#token} is the fencing token. <b>If leadership is lost, the SDK interrupts this thread</b>, before the cluster
     * can choose another leader. The body must then end. If it continues, it runs at the same time as the next leader. The SDK
     * does not interrupt threads that the body has started.
     *
     * <p>When the body has returned, thrown an exception or been interrupted, the client gives up leadership, and joins the
     * election again a second later. So after a failure another client can become the leader. Exceptions are logged. Two bodies
     * of one candidacy never run at the same time.
     */
    Candidacy run(LeaseTask body);

    /** The current leader, linearizably; empty if there is none. */
    Optional<Actor> leader() throws InterruptedException;

    /** The participation of a client in an election. */
    interface Candidacy extends AutoCloseable {
        /** Whether this client is certainly the leader, as with {@link LeaseContext#isHeld}. Sends no request. */
        boolean isLeading();

        /**
         * Leaves the election. Interrupts the body if it runs, and waits until it has ended, but not longer than the lease can
         * last. If the body itself calls this method, it is not interrupted, and continues until it returns.
         */
        @Override
        void close();
    }
}
