package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The answer to a request. A refusal is a result like any other: all nodes compute the same result. */
public sealed interface Result {
    /** The revision in which a command on elements has taken effect, or that a read has seen; otherwise {@link Revision#NONE}. */
    static Revision revisionOf(Result result) {
        return switch (result) {
            case Written written -> written.revision();
            case Done done -> done.revision();
            case Registered registered -> registered.revision();
            case Deleted deleted -> deleted.revision();
            case Transacted transacted -> transacted.revision();
            case Found found -> found.revision();
            default -> result instanceof Page page ? page.revision() : Revision.NONE;
        };
    }

    /**
     * The request was refused and has no effect.
     *
     * @param code the error code
     * @param message a human-readable message that names the input, the rule and the remedy
     * @param detail additional information for programs
     */
    record Refused(ErrorCode code, String message, Detail detail) implements Result {
        /** A refusal without details. */
        public Refused(ErrorCode code, String message) {
            this(code, message, Detail.NONE);
        }
    }

    /** What a refusal carries besides its code. */
    sealed interface Detail {
        /** No details. */
        Detail NONE = new Nothing();

        /** No details; see {@link #NONE}. */
        record Nothing() implements Detail {}

        /**
         * For LOCKED, LOCK_TIMEOUT and similar errors: the leases and requests that block the request.
         *
         * @param position the position in the queue, starting at 1; 0 if there is no queue
         * @param blockers the first few blocking leases and requests
         */
        record Blocked(long position, List<Blocker> blockers) implements Detail {
            public Blocked {
                blockers = List.copyOf(blockers);
            }
        }

        /**
         * For DEADLOCK: the cycle of owners that wait for each other.
         *
         * @param length the length of the cycle
         * @param cycle the first few waits, starting with the failed request; the owner of each lease made the next
         *     request
         */
        record Deadlock(int length, List<Wait> cycle) implements Detail {
            public Deadlock {
                cycle = List.copyOf(cycle);
            }
        }

        /**
         * One edge of a deadlock cycle.
         *
         * @param request the waiting request
         * @param held the lease that blocks it
         */
        record Wait(Blocker request, Blocker held) {}

        /**
         * For CONDITION_FAILED and ELEMENT_EXISTS: the current state of the element.
         *
         * @param version the element's version; 0 if there is none
         * @param modRevision the revision of its last change
         */
        record Present(long version, Revision modRevision) implements Detail {}

        /**
         * For LEASE_LOST and SESSION_EXPIRED: why the lease or session ended.
         *
         * @param cause the cause
         */
        record Ended(Cause cause) implements Detail {}

        /**
         * For COMPACTED: the start of the node's event history.
         *
         * @param revision a watch may start after this revision or any later one
         */
        record Oldest(Revision revision) implements Detail {}

        /**
         * For RATE_LIMITED and RECOVERING: when to retry.
         *
         * @param millis the time to wait, in milliseconds
         * @param handOver true if no limit was reached, but the leader has paused all changes until its successor has the data
         */
        record RetryAfter(long millis, boolean handOver) implements Detail {
            /** For any other reason than a hand-over. */
            public RetryAfter(long millis) {
                this(millis, false);
            }
        }
    }

    /**
     * The command succeeded.
     *
     * @param revision the revision of the change, or the current revision if nothing changed
     */
    record Done(Revision revision) implements Result {}

    /**
     * The element was written.
     *
     * @param revision the revision of the change
     * @param version the element's version now
     */
    record Written(Revision revision, long version) implements Result {}

    /**
     * An element was registered under a name of the cluster's choice.
     *
     * @param revision the revision of the change
     * @param path the path of the element
     */
    record Registered(Revision revision, AbsolutePath path) implements Result {}

    /**
     * Elements were deleted.
     *
     * @param revision the revision of the change
     * @param count the number of deleted elements
     */
    record Deleted(Revision revision, long count) implements Result {}

    /**
     * A transaction was carried out.
     *
     * @param revision the revision of the change, or the current revision if nothing changed
     * @param succeeded true if all compares matched and {@code then} ran; false if {@code otherwise} ran
     * @param results the result of each operation, in order
     */
    record Transacted(Revision revision, boolean succeeded, List<Result> results) implements Result {
        public Transacted {
            results = List.copyOf(results);
        }

        /** The result of the operation at an index (starting at 0), cast to the given type.
         *
         * @throws ClassCastException if the result has another type */
        public <R extends Result> R result(int operation, Class<R> kind) {
            return kind.cast(results.get(operation));
        }
    }

    /**
     * The session is open.
     *
     * @param session the session id
     * @param deadlineMillis the cluster time at which the session expires without a heartbeat
     */
    record Opened(long session, long deadlineMillis) implements Result {}

    /**
     * The session's deadline was moved.
     *
     * @param deadlineMillis the new deadline, in cluster time
     * @param revision the latest revision before the heartbeat; the client can expect nodes to reach it
     */
    record Alive(long deadlineMillis, Revision revision) implements Result {}

    /**
     * The session continues in the current epoch.
     *
     * @param deadlineMillis the cluster time at which the session expires without a heartbeat
     * @param leases the outcome for each lease, in request order
     */
    record Reclaimed(long deadlineMillis, List<ReclaimedLease> leases) implements Result {
        public Reclaimed {
            leases = List.copyOf(leases);
        }
    }

    /**
     * The outcome of reclaiming a lease.
     *
     * @param sequence the sequence of the request that acquired the lease
     * @param held true if the lease is still held, with the same token; false if it is lost
     * @param deadlineMillis the deadline, in cluster time; 0 if the lease ends with its session or is lost
     */
    record ReclaimedLease(long sequence, boolean held, long deadlineMillis) {}

    /**
     * The lease is held.
     *
     * @param id the lease id
     * @param token its fencing token
     * @param deadlineMillis the deadline, in cluster time; 0 if the lease ends with its session
     * @param pool for a claim, the pool that serves it; otherwise null
     * @param caching whether the client may keep the lease between uses
     * @param release whether the client may report the lease as closed before its release is answered
     */
    record Granted(
            LeaseId id,
            Token token,
            long deadlineMillis,
            @Nullable AbsolutePath pool,
            Caching caching,
            ReleaseMode release)
            implements Result {
        /** Creates the result for a lease whose client waits for the release. */
        public Granted(LeaseId id, Token token, long deadlineMillis, @Nullable AbsolutePath pool, Caching caching) {
            this(id, token, deadlineMillis, pool, caching, ReleaseMode.SYNC);
        }

        /** Creates the result for a lock or claim that is not cached. */
        public Granted(LeaseId id, Token token, long deadlineMillis, @Nullable AbsolutePath pool) {
            this(id, token, deadlineMillis, pool, Caching.NONE);
        }

        /** Creates the result for a granted lock. */
        public Granted(LeaseId id, Token token, long deadlineMillis) {
            this(id, token, deadlineMillis, null);
        }
    }

    /**
     * The request is queued. The final answer follows when it is granted or stops waiting.
     *
     * @param id the request id
     * @param position the position in the queue: the number of earlier requests that block it, plus one
     * @param blockers the first few blocking leases and requests
     */
    record Queued(LeaseId id, long position, List<Blocker> blockers) implements Result {
        public Queued {
            blockers = List.copyOf(blockers);
        }
    }

    /**
     * The lease's deadline was moved.
     *
     * @param deadlineMillis the deadline, in cluster time; 0 if the lease ends with its session
     */
    record Renewed(long deadlineMillis) implements Result {}

    /**
     * One element, or none.
     *
     * @param revision the revision at which the answer was read
     * @param element the element, if it is registered
     */
    record Found(Revision revision, Optional<ElementView> element) implements Result {}

    /**
     * A page of a listing.
     *
     * @param revision the revision at which the whole listing is read
     * @param elements in the order of paths; in a key namespace, siblings sort by their unescaped bytes
     * @param more whether there is another page
     * @param view the view to pass when requesting the next page
     */
    record Page(Revision revision, List<ElementView> elements, boolean more, long view) implements Result {
        public Page {
            elements = List.copyOf(elements);
        }
    }

    /**
     * All namespaces.
     *
     * @param revision the revision at which the answer was read
     * @param namespaces in the order of names
     */
    record Namespaces(Revision revision, List<NamespaceView> namespaces) implements Result {
        public Namespaces {
            namespaces = List.copyOf(namespaces);
        }
    }

    /**
     * A namespace.
     *
     * @param name its name
     * @param createRevision when it was made
     * @param elements the number of registered elements, including the root
     * @param deadlockBreak whether deadlock breaking is on
     * @param holdsKeys whether it is a key namespace, whose elements are the keys of etcd's API
     */
    record NamespaceView(
            String name, Revision createRevision, long elements, boolean deadlockBreak, boolean holdsKeys) {}

    /**
     * The leases and waiting requests that affect a path.
     *
     * @param revision the revision at which the answer was read
     * @param timeMillis the cluster time of the answer, to compare with {@link Blocker#sinceMillis}
     * @param held leases, from the root down, then claims
     * @param waiting requests, in the order of their arrival
     * @param more whether either list was truncated
     */
    record Locks(Revision revision, long timeMillis, List<Blocker> held, List<Waiting> waiting, boolean more)
            implements Result {
        public Locks {
            held = List.copyOf(held);
            waiting = List.copyOf(waiting);
        }
    }

    /**
     * Waits from the history of one node. Times of day are by that node's clock.
     *
     * @param revision the revision that the node had applied
     * @param node the node's client endpoint
     * @param now the time of the answer
     * @param since the node knows no wait that ended before this time
     * @param matched how many waits match; more than {@code waits} has, if that list was cut
     * @param waits longest first
     * @param dropped what the node dropped for lack of room, if it may have matched
     * @param periods the recoveries, times without a leader and gaps in the range, in order of time
     * @param clock how cluster time relates to the time of day in the range; see {@link #timeOfDay}
     */
    record Waits(
            Revision revision,
            String node,
            Instant now,
            Instant since,
            long matched,
            List<WaitRecord> waits,
            List<Dropped> dropped,
            List<Period> periods,
            List<Offset> clock)
            implements Result {
        public Waits {
            waits = List.copyOf(waits);
            dropped = List.copyOf(dropped);
            periods = List.copyOf(periods);
            clock = List.copyOf(clock);
        }

        /** The time of day of a cluster time, such as {@link WatchEvent#timeMillis}; empty if the node does not know it. */
        public Optional<Instant> timeOfDay(long clusterMillis) {
            return clock.stream()
                    .filter(each -> each.fromMillis <= clusterMillis && clusterMillis <= each.untilMillis)
                    .map(each -> Instant.ofEpochMilli(clusterMillis + each.offsetMillis))
                    .findFirst();
        }

        /**
         * Waits and blockers of similar length that the node dropped, at any paths.
         *
         * @param count how many it has dropped since its start
         * @param longestMillis the longest of them
         * @param until all of them had ended by this time
         */
        public record Dropped(long count, long longestMillis, Instant until) {}

        /**
         * A time in which requests waited for the cluster, or which the node did not record.
         *
         * @param kind what happened
         * @param from when it began
         * @param until when it ended; the time of the answer if it has not
         */
        public record Period(Kind kind, Instant from, Instant until) {
            /** What happened in a period. */
            public enum Kind {
                /** The cluster recovered from lost state, and granted no lock. */
                RECOVERY,
                /** The node knew no leader. If no node did, no lock was granted. */
                NO_LEADER,
                /** The node lagged, and does not know the waits that ended in this time. */
                NOT_RECORDED
            }
        }

        /**
         * The difference between the time of day and cluster time, which stops while there is no leader.
         *
         * @param fromMillis the first cluster time with this offset
         * @param untilMillis the last
         * @param offsetMillis added to a cluster time, gives milliseconds since 1970
         */
        public record Offset(long fromMillis, long untilMillis, long offsetMillis) {}
    }

    /**
     * The sessions of the cluster, or a page of them.
     *
     * @param revision the revision at which the page was read
     * @param sessions in the order in which they were opened
     * @param more whether there is another page
     */
    record Sessions(Revision revision, List<SessionView> sessions, boolean more) implements Result {
        public Sessions {
            sessions = List.copyOf(sessions);
        }
    }

    /**
     * A summary of a session.
     *
     * @param session the session and its client
     * @param ttlMillis how long it lives without a heartbeat
     * @param remainingMillis the time until the session expires without a heartbeat
     * @param leases how many leases it holds, locks and claims
     * @param waiting how many of its requests wait
     * @param ephemerals how many elements end with it
     */
    record SessionView(
            Actor session, long ttlMillis, long remainingMillis, long leases, long waiting, long ephemerals) {}

    /**
     * What a session holds and waits for, or a page of it.
     *
     * @param revision the revision at which the page was read
     * @param timeMillis the cluster time of the answer, to compare with {@link Blocker#sinceMillis}
     * @param session the session and its client
     * @param ttlMillis how long the session lives without a heartbeat
     * @param remainingMillis the time until the session expires without a heartbeat
     * @param requests its leases, claims and waiting requests, by sequence
     * @param more whether there is another page
     */
    record SessionTrace(
            Revision revision,
            long timeMillis,
            Actor session,
            long ttlMillis,
            long remainingMillis,
            List<Traced> requests,
            boolean more)
            implements Result {
        public SessionTrace {
            requests = List.copyOf(requests);
        }

        /** An answer without a cluster time: {@link #timeMillis} is 0. */
        public SessionTrace(
                Revision revision,
                Actor session,
                long ttlMillis,
                long remainingMillis,
                List<Traced> requests,
                boolean more) {
            this(revision, 0, session, ttlMillis, remainingMillis, requests, more);
        }
    }

    /**
     * A lease or a waiting request of a session.
     *
     * @param namespace the namespace
     * @param targets all targets
     * @param request the lease or waiting request (see {@link Blocker#waiting}), with its first target
     * @param position for a waiting request, its position in the queue, starting at 1; otherwise 0
     * @param blockers for a waiting request, the first few blocking leases and requests
     */
    record Traced(String namespace, List<Target> targets, Blocker request, long position, List<Blocker> blockers) {
        public Traced {
            targets = List.copyOf(targets);
            blockers = List.copyOf(blockers);
        }
    }

    /**
     * The pruning policies of a namespace, or a page of them.
     *
     * @param revision the revision at which the page was read
     * @param policies in the order of paths
     * @param more whether there is another page
     */
    record PrunePolicies(Revision revision, List<PolicyView> policies, boolean more) implements Result {
        public PrunePolicies {
            policies = List.copyOf(policies);
        }
    }

    /**
     * A pruning policy.
     *
     * @param path the path of the policy
     * @param idleAfterMillis how long elements there and below are idle before they are removed; 0 for never
     * @param retainValues whether elements with a value are kept
     */
    record PolicyView(AbsolutePath path, long idleAfterMillis, boolean retainValues) {
        /** Whether this policy disables pruning. */
        public boolean never() {
            return idleAfterMillis == 0;
        }
    }

    /**
     * A semaphore pool, if one serves the path.
     *
     * @param revision the revision at which the answer was read
     * @param pool the pool
     * @param held the first few claims, sorted by id
     * @param waiting the first few waiting requests, in queue order
     */
    record Pool(Revision revision, Optional<PoolView> pool, List<Blocker> held, List<Waiting> waiting)
            implements Result {
        public Pool {
            held = List.copyOf(held);
            waiting = List.copyOf(waiting);
        }
    }

    /**
     * The pools of a namespace, or a page of them.
     *
     * @param revision the revision at which the page was read
     * @param pools in the order of paths
     * @param more whether there is another page
     */
    record Pools(Revision revision, List<PoolView> pools, boolean more) implements Result {
        public Pools {
            pools = List.copyOf(pools);
        }
    }

    /**
     * A summary of a pool.
     *
     * @param path the path of the pool
     * @param size how many slots it has
     * @param prefix whether it also serves descendants that have no nearer pool
     * @param used the number of claimed slots; can exceed the size after the pool shrinks, until enough claims end
     * @param claims how many claims are held
     * @param waiting how many claims wait
     */
    record PoolView(AbsolutePath path, long size, boolean prefix, long used, long claims, long waiting) {}

    /**
     * A waiting request and its blockers.
     *
     * @param request the request
     * @param position the position in the queue, starting at 1
     * @param blockers the first few blocking leases and requests
     */
    record Waiting(Blocker request, long position, List<Blocker> blockers) {
        public Waiting {
            blockers = List.copyOf(blockers);
        }
    }

    /**
     * The settings of the cluster.
     *
     * @param revision the revision at which the answer was read
     * @param settings all of them, in a fixed order
     */
    record Settings(Revision revision, List<SettingView> settings) implements Result {
        public Settings {
            settings = List.copyOf(settings);
        }
    }

    /**
     * A setting.
     *
     * @param name its name
     * @param value the current value; 1 or 0 for an on/off setting
     * @param min the minimum allowed value
     * @param max the maximum allowed value
     * @param used the current usage; for a per-namespace limit, the highest usage of any namespace; empty if unknown
     */
    record SettingView(String name, long value, long min, long max, OptionalLong used) {}

    /**
     * The identity of the caller.
     *
     * @param revision the revision at which the answer was read
     * @param accessControl whether the cluster has access control; without it everybody may do everything
     * @param user the user; empty if the caller is not authenticated
     * @param roles the names of the user's roles
     * @param administrator whether the caller may administer the cluster
     * @param readable up to 1,000 permissions that allow the caller to read. Their paths are where to begin if the
     *     caller may not read the root
     */
    record Identity(
            Revision revision,
            boolean accessControl,
            String user,
            List<String> roles,
            boolean administrator,
            List<Permission> readable)
            implements Result {
        public Identity {
            roles = List.copyOf(roles);
            readable = List.copyOf(readable);
        }
    }

    /**
     * The users of the cluster, or a page of them.
     *
     * @param revision the revision at which the page was read
     * @param users by name
     * @param more whether there is another page
     */
    record Users(Revision revision, List<UserView> users, boolean more) implements Result {
        public Users {
            users = List.copyOf(users);
        }
    }

    /**
     * A user.
     *
     * @param name the name
     * @param roles the names of the roles
     * @param hasPassword whether the user can log in by a password
     * @param administrator whether the user may administer the cluster
     */
    record UserView(String name, List<String> roles, boolean hasPassword, boolean administrator) {
        public UserView {
            roles = List.copyOf(roles);
        }
    }

    /**
     * The roles of the cluster, or a page of them.
     *
     * @param revision the revision at which the page was read
     * @param roles by name
     * @param more whether there is another page
     */
    record Roles(Revision revision, List<Role> roles, boolean more) implements Result {
        public Roles {
            roles = List.copyOf(roles);
        }
    }

    /**
     * Whether a user may do something.
     *
     * @param revision the revision at which the answer was read
     * @param allowed whether the user has the right
     * @param role the role with the deciding permission; empty if no permission matches, or without access control
     * @param permission that permission, or null
     */
    record Decision(
            Revision revision,
            boolean allowed,
            String role,
            @Nullable Permission permission) implements Result {}

    /**
     * The answer to a call for the keys of a key namespace.
     *
     * @param revision the cluster's revision after the call
     * @param result what the call did or found
     */
    @Internal
    record Keyed(long revision, KeyResult result) implements Result {}

    /**
     * The answer to a poll of a session's coherent caches.
     *
     * @param revision it has all changes up to this revision
     * @param timeMillis and up to this cluster time
     * @param notice and the writes that the leader has proposed, up to this number
     * @param caches those that have changed, or have just joined
     */
    @Internal
    record CacheChanges(long revision, long timeMillis, long notice, List<CacheChange> caches) implements Result {}

    /**
     * What has changed in one coherent cache.
     *
     * @param lease the sequence of the subscription's lease
     * @param written what the reader must drop
     * @param updating what it must neither serve nor store for now
     * @param denied why the user may not subscribe; otherwise empty
     */
    @Internal
    record CacheChange(long lease, CacheKeys written, CacheKeys updating, String denied) {}

    /**
     * The answer to a writer that waits for the readers of coherent caches.
     *
     * @param timeMillis a cluster time at or after that of the write
     * @param lagging describes a reader that may still serve old values; empty if there is none
     */
    @Internal
    record CacheReaders(long timeMillis, String lagging) implements Result {}
}
