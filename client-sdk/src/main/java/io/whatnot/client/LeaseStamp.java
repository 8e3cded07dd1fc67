package io.whatnot.client;

/**
 * Tells whether this client has held a lease without a break. While it has, no other client can have had a conflicting lease. So
 * data that was read under the lease is still current, if all its writers take such a lease.
 */
@FunctionalInterface
public interface LeaseStamp {
    /**
     * Whether the client certainly still holds the lease. Sends no request. Once it has returned false, it never returns true again.
     * A call counts as a use of a {@linkplain LeaseRequest#cached cached} lease, so the client does not release it as idle.
     */
    boolean isValid();
}
