package io.whatnot.core.model;

/** Whether the holder of a lease may tell its application that the lease is closed before the cluster has applied the release. */
public enum ReleaseMode {
    /** The holder waits for the release. So while the cluster has the lease, the application has not finished closing it. */
    SYNC,
    /** The holder does not wait. The lease may be closed already, so the cluster recalls it before it refuses a request. */
    ASYNC,
    /** An ASYNC lease that was recalled. Its holder must release it, or adopt it, which makes it SYNC. */
    RECALLED
}
