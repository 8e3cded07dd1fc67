package io.whatnot.core.model;

/**
 * The reason why a request was refused or has no answer. All modules and the wire protocol use these codes. Their
 * numbers are part of the protocol and never change.
 */
public enum ErrorCode {
    INVALID_PATH(
            1,
            Retry.NEVER,
            "The path breaks a rule; the message names the rule, the path and the position.",
            "Correct the path."),
    INVALID_ARGUMENT(
            2,
            Retry.NEVER,
            "An argument is out of range, or contradicts another argument.",
            "Correct the argument; the message names the valid range."),
    NO_SUCH_NAMESPACE(
            3,
            Retry.NEVER,
            "The namespace does not exist, and this request does not create it.",
            "Create the namespace, or correct its name."),
    NAMESPACE_EXISTS(4, Retry.NEVER, "A namespace with this name exists already.", "Use it, or drop it first."),
    NO_SUCH_ELEMENT(
            5,
            Retry.NEVER,
            "No element is registered at this path.",
            "Register the element first, or handle its absence."),
    ELEMENT_EXISTS(
            6,
            Retry.NEVER,
            "The request expects that the path has no element, but it has one.",
            "Another client has registered it first; read the element."),
    HAS_CHILDREN(
            7,
            Retry.NEVER,
            "The element has children, or can't have any.",
            "Delete the children first, or delete recursively. Ephemeral elements, and elements with"
                    + " a ttl, can't have children."),
    LOCKED(
            8,
            Retry.NEVER,
            "Another owner holds a lock there; the error lists the holders, and how long they have the lock.",
            "Acquire the lock, and write while you hold it. If you hold it already, name the lease in"
                    + " the request."),
    LOCK_TIMEOUT(
            9,
            Retry.NEVER,
            "The cluster did not grant the lock in time; the error has the position in the queue, and"
                    + " what blocks the request.",
            "Wait longer, or find out why the holders keep the lock."),
    LEASE_LOST(
            10,
            Retry.NEVER,
            "The lease or claim has ended; the error has the cause.",
            "Stop the work that the lease protected, and acquire a new lease."),
    STALE_TOKEN(
            11,
            Retry.NEVER,
            "The request names a lease that has ended, or that does not cover the path.",
            "Stop the work, because another client may hold the lock, and acquire a new lease. To write"
                    + " below the path of a lease, acquire it with prefix()."),
    STALE_REQUEST(
            12,
            Retry.NEVER,
            "The client has already received and acknowledged the answer to this request, so the copy"
                    + " has no effect.",
            "Nothing; the SDK handles this."),
    OWNER_BUSY(
            13,
            Retry.NEVER,
            "The owner already has a waiting request, and this one would have to wait too.",
            "Lock all targets in one request, or use another owner."),
    DEADLOCK(
            14,
            Retry.NEVER,
            "Clients would wait for each other's locks forever; the error lists them.",
            "Release your locks, and start again."),
    TOO_MANY_WAITERS(15, Retry.NEVER, "The queue at this path is full.", "Try again later, or use more paths."),
    POOL_EXISTS(16, Retry.NEVER, "A semaphore pool exists at this path.", "Use it, or replace it with purge."),
    NO_SUCH_POOL(17, Retry.NEVER, "No semaphore pool exists for this path.", "Create a pool first."),
    CLAIM_TOO_LARGE(
            18,
            Retry.NEVER,
            "The claim asks for more slots than the pool has.",
            "Claim fewer slots, or resize the pool."),
    CONDITION_FAILED(
            19,
            Retry.NEVER,
            "The element does not have the expected version; the error has the current one.",
            "Read the element again, and repeat the change."),
    COMPACTED(
            20,
            Retry.NEVER,
            "The node no longer has the events after this revision; the error has the oldest revision"
                    + " that it has.",
            "Read the current state, and watch from there. The SDK does this, and calls resynced."),
    VIEW_EXPIRED(
            21,
            Retry.NEVER,
            "The node no longer has the revision of this listing.",
            "Start the listing again. The SDK does this where it is safe."),
    SESSION_EXPIRED(
            22,
            Retry.NEVER,
            "The session has ended, with all its locks and ephemeral elements.",
            "Acquire the locks again. The SDK opens a new session."),
    UNAUTHENTICATED(
            23,
            Retry.NEVER,
            "The client has sent no valid credentials, or not the secret of the session.",
            "Configure a certificate, a token or a password for the client."),
    PERMISSION_DENIED(
            24,
            Retry.NEVER,
            "The user has no permission for this request.",
            "Ask an administrator of the cluster for the permission."),
    RATE_LIMITED(
            25,
            Retry.LATER,
            "Too many requests; the error has the time to wait.",
            "Wait for this time. The SDK does this."),
    RESOURCE_EXHAUSTED(
            26,
            Retry.NEVER,
            "A limit of the cluster or the node is reached; the message names it.",
            "Delete or release something, or ask an operator to raise the limit."),
    RECOVERING(
            27,
            Retry.LATER,
            "The cluster has lost its memory, and waits until old leases have expired.",
            "Wait. The SDK does this."),
    UNAVAILABLE(
            28,
            Retry.LATER,
            "No leader can be reached; the request may have taken effect, unless the answer says not_proposed.",
            "Send the request again with the same sequence, as the SDK does until the time-out. If"
                    + " the client is closed, open a new one."),
    TIMEOUT(
            29,
            Retry.LATER,
            "No answer came in time; the request may have taken effect.",
            "Check the outcome: NOT_APPLIED means no effect. With UNKNOWN, read the current state"
                    + " before you repeat the request."),
    UNSUPPORTED(
            30,
            Retry.NEVER,
            "The cluster's feature level, the node's version, or a key namespace does not support this request.",
            "Upgrade all nodes, then raise the feature level: whatnot admin level. For a key namespace, follow the message."),
    INTERNAL(
            31,
            Retry.NEVER,
            "Because of a bug, the nodes rolled the command back, or the SDK could not read its answer.",
            "Check the outcome: with UNKNOWN, the request may have taken effect. Report the bug;"
                    + " if the error has an id, search the logs of the nodes for it.");

    private enum Retry {
        NEVER,
        LATER
    }

    private final int number;
    private final Retry retry;
    private final String meaning;
    private final String remedy;

    ErrorCode(int number, Retry retry, String meaning, String remedy) {
        this.number = number;
        this.retry = retry;
        this.meaning = meaning;
        this.remedy = remedy;
    }

    /** The code's number on the wire. */
    public int number() {
        return number;
    }

    /** Whether the same request, sent again with the same sequence, may succeed. The SDK then does so by itself. */
    public boolean isRetryable() {
        return retry == Retry.LATER;
    }

    /** What it means, in a sentence. */
    public String meaning() {
        return meaning;
    }

    /** What to do about it, in a sentence. */
    public String remedy() {
        return remedy;
    }
}
