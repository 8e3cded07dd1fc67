package io.whatnot.core.state;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.access.Access;
import java.util.List;

/**
 * The effects of applying one log entry.
 *
 * @param timeMillis cluster time now
 * @param revision the revision now
 * @param results one for each request of the entry, in their order
 * @param events what watchers see, in order
 * @param pushes notifications to push to clients
 * @param dropped the dropped namespaces; their watches end
 * @param accessChanges users and roles after each change of them, in order
 * @param senders the sender of each request at the time of its answer; empty without access control
 * @param waitMillis the wait time of each queued request that was granted
 * @param holdMillis the hold time of each lease that ended
 * @param queueEvents the waits that ended, and the leases that ended while requests waited for them, in order
 * @param keyRevisions the changes of keys, in order; they are not among {@code events}
 */
public record Applied(
        long timeMillis,
        long revision,
        List<Result> results,
        List<WatchEvent> events,
        List<Push> pushes,
        List<Dropped> dropped,
        List<AccessChange> accessChanges,
        List<Sender> senders,
        List<Long> waitMillis,
        List<Long> holdMillis,
        List<QueueEvent> queueEvents,
        List<KeyRevision> keyRevisions) {
    /** Creates an instance without access control data, times, queue events or changes of keys. */
    public Applied(
            long timeMillis,
            long revision,
            List<Result> results,
            List<WatchEvent> events,
            List<Push> pushes,
            List<Dropped> dropped) {
        this(
                timeMillis,
                revision,
                results,
                events,
                pushes,
                dropped,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of());
    }

    /**
     * The outcome of a waiting request, or the end of a lease that its holder did not release.
     *
     * @param id the request or lease; sequence 0 if it is about the session itself
     * @param result the outcome
     */
    public record Push(LeaseId id, Result result) {}

    /**
     * The sender of a request.
     *
     * @param actor the session and its user
     * @param revision the revision directly after the request
     */
    public record Sender(Actor actor, long revision) {}

    /**
     * A namespace that was dropped.
     *
     * @param namespace its name
     * @param revision the revision of the drop
     */
    public record Dropped(String namespace, long revision) {}

    /**
     * Users or roles have changed.
     *
     * @param revision the revision of the change
     * @param access the users and roles after the change
     */
    public record AccessChange(long revision, Access access) {}
}
