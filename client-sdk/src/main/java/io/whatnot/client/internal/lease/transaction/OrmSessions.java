package io.whatnot.client.internal.lease.transaction;

/** The sessions of an object-relational mapper that Spring has bound to the current thread. An adapter provides it as a service. */
public interface OrmSessions {
    /** Whether the thread has any. */
    boolean exist();

    /** Returns the connections that sessions keep between their transactions, so that waiters can't take the pool from the holder. */
    void releaseIdleConnections();

    /** Notes that the previous holder of a lease may have changed the rows of all entities that are loaded now. */
    void markAsOld();

    /** Whether a session would commit without a flush. */
    boolean flushManually();

    /** Runs the check when a session's transaction commits, after its last flush. An exception rolls it back. */
    void afterLastFlush(Runnable check);
}
