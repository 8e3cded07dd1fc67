package io.whatnot.core.state;

import io.whatnot.core.model.AbsolutePath;
import org.jspecify.annotations.Nullable;

/**
 * A timer in cluster time. Deadlines are ordered by time, then kind, then id. So all nodes fire the same deadlines in
 * the same order, no matter when they learn the time.
 *
 * @param atMillis when, in cluster time
 * @param kind what expires
 * @param session the session of a SESSION, LEASE or WAIT deadline; otherwise 0
 * @param sequence the sequence of the lease or waiting request, or the id of the key lease; otherwise 0
 * @param namespace the namespace of the element, sweep, key lease or pool; otherwise empty
 * @param path the path of the element, sweep or pool; otherwise null
 */
public record Deadline(
        long atMillis,
        Kind kind,
        long session,
        long sequence,
        String namespace,
        @Nullable AbsolutePath path) implements Comparable<Deadline> {
    /**
     * Deadlines with the same time fire in this order. The end of a lease or recovery can still grant a waiting request
     * before it times out, and can keep a sweep from pruning an element.
     */
    public enum Kind {
        SESSION,
        LEASE,
        ELEMENT,
        RECOVERY,
        WAIT,
        SWEEP,
        KEY_LEASE,
        POOL
    }

    public static Deadline ofSession(long atMillis, long session) {
        return new Deadline(atMillis, Kind.SESSION, session, 0, "", null);
    }

    public static Deadline ofLease(long atMillis, long session, long sequence) {
        return new Deadline(atMillis, Kind.LEASE, session, sequence, "", null);
    }

    public static Deadline ofWait(long atMillis, long session, long sequence) {
        return new Deadline(atMillis, Kind.WAIT, session, sequence, "", null);
    }

    public static Deadline ofElement(long atMillis, String namespace, AbsolutePath path) {
        return new Deadline(atMillis, Kind.ELEMENT, 0, 0, namespace, path);
    }

    public static Deadline ofRecovery(long atMillis) {
        return new Deadline(atMillis, Kind.RECOVERY, 0, 0, "", null);
    }

    public static Deadline ofSweep(long atMillis, String namespace, AbsolutePath path) {
        return new Deadline(atMillis, Kind.SWEEP, 0, 0, namespace, path);
    }

    public static Deadline ofKeyLease(long atMillis, String namespace, long lease) {
        return new Deadline(atMillis, Kind.KEY_LEASE, 0, lease, namespace, null);
    }

    public static Deadline ofPool(long atMillis, String namespace, AbsolutePath path) {
        return new Deadline(atMillis, Kind.POOL, 0, 0, namespace, path);
    }

    /** Whether firing takes a revision in any case. A sweep, a key lease and a pool take one only if they delete something. */
    public boolean takesRevision() {
        return kind != Kind.SWEEP && kind != Kind.KEY_LEASE && kind != Kind.POOL;
    }

    @Override
    public int compareTo(Deadline other) {
        int order = Long.compare(atMillis, other.atMillis);
        order = order != 0 ? order : kind.compareTo(other.kind);
        order = order != 0 ? order : Long.compare(session, other.session);
        order = order != 0 ? order : Long.compare(sequence, other.sequence);
        order = order != 0 ? order : namespace.compareTo(other.namespace);
        if (order != 0 || path == null || other.path == null) {
            return order;
        }
        return path.compareTo(other.path);
    }
}
