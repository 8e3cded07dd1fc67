package io.whatnot.client;

import io.whatnot.client.LeaseRequest.LeaseTask;
import io.whatnot.core.model.Actor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * An election at a path: one of its candidates is the leader. Creating this object sends no request.
 *
 * <p>The leader holds an exclusive lease on the path. So its fencing token is higher than those of all previous leaders, and no
 * other client can change the element at the path.
 *
 * <p><b>Two leaders overlap briefly after an operator ends the leader's session or revokes its lease.</b> The cluster chooses the
 * next leader at once, and the old leader is interrupted only when its client learns of it. If that client is cut off, this can take
 * up to the ttl of its session. To be safe, name the lease in your writes, or check the fencing token.
 */
public interface Leadership {
    /**
     * Joins the election until you close the candidacy or the client. Returns at once.
     *
     * <p>When this client becomes the leader, the SDK runs the body on a separate thread, with the lease of this term. Its {@link
     * LeaseContext#token} is the fencing token. <b>If leadership is lost, the SDK interrupts this thread</b>, before the cluster
     * can choose another leader, unless an operator has ended the leadership. The body must then end. If it continues, it runs at
     * the same time as the next leader. The SDK does not interrupt threads that the body has started.
     *
     * <p>When the body has returned, thrown an exception or been interrupted, the client gives up leadership, and joins the
     * election again a second later. So after a failure another client can become the leader. Exceptions are logged. Two bodies
     * of one candidacy never run at the same time.
     *
     * <p>No failure ends a candidacy: the client keeps trying. If it can't join the election for 5 s, it logs a warning, and {@link
     * NamespaceManager#health} reports the reason until it can.
     */
    default Candidacy run(LeaseTask body) {
        return run("", body);
    }

    /**
     * Like {@link #run(LeaseTask)}, with a value that the other clients see, such as this process's address.
     *
     * @param value up to 248 characters
     */
    Candidacy run(String value, LeaseTask body);

    /** The current leader, linearizably; empty if there is none. */
    Optional<Actor> leader() throws InterruptedException;

    /**
     * The leader, and then the candidates in the order in which they would follow it, linearizably. At most 1,000 candidates. A client is
     * missing for a second after each of its terms.
     */
    List<Participant> participants() throws InterruptedException;

    /** Like {@link #participants}, without blocking. */
    CompletableFuture<List<Participant>> participantsAsync();

    /**
     * Tells a listener who leads, at first and after each change; empty while nobody does. The calls come in order, on a thread of the
     * SDK, until you close the watch. This client need not be a candidate. Waits until the watch is in place.
     */
    WatchSubscription onLeader(Consumer<Optional<Participant>> listener) throws InterruptedException;

    /** Like {@link #onLeader}, without blocking. */
    WatchSubscription onLeaderInBackground(Consumer<Optional<Participant>> listener);

    /**
     * The leader or a candidate.
     *
     * @param client its client
     * @param value what it has passed to {@link Leadership#run(String, LeaseTask)}; otherwise empty
     * @param isLeader whether it leads
     */
    record Participant(Actor client, String value, boolean isLeader) {}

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
