package io.whatnot.client;

import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Revision;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Options for a change of an element: the lease, the owner, conditions and the ttl. Immutable; each method returns new options. */
public final class Put {
    private static final Put PLAIN = new Put(null, null, null, Condition.NONE, Duration.ZERO, false);

    private final @Nullable LeaseContext lease;
    private final @Nullable LeaseId leaseId;
    private final @Nullable String owner;
    private final Condition condition;
    private final Duration ttl;
    private final boolean ephemeral;

    private Put(
            @Nullable LeaseContext lease,
            @Nullable LeaseId leaseId,
            @Nullable String owner,
            Condition condition,
            Duration ttl,
            boolean ephemeral) {
        this.lease = lease;
        this.leaseId = leaseId;
        this.owner = owner;
        this.condition = condition;
        this.ttl = ttl;
        this.ephemeral = ephemeral;
    }

    /** Options without a lease, conditions or a ttl. */
    public static Put with() {
        return PLAIN;
    }

    /** Makes the change under this lease: LEASE_LOST or STALE_TOKEN if it has ended, STALE_TOKEN if it does not cover the element. */
    public Put lease(LeaseContext lease) {
        return new Put(lease, lease.id(), owner, condition, ttl, ephemeral);
    }

    /**
     * Makes the change under the lease with this id, which must belong to this client's session. The client does not check
     * whether it is held; the servers answer STALE_TOKEN if it has ended. All uses of a cached lease have equal ids, so the
     * client checks those: see docs/applications/caching.md#cached-leases.
     */
    public Put lease(LeaseId id) {
        return new Put(null, id, owner, condition, ttl, ephemeral);
    }

    /** Sets the owner of the change. It may write where this owner holds a lock. */
    public Put owner(String owner) {
        return new Put(lease, leaseId, owner, condition, ttl, ephemeral);
    }

    /** Only if the element does not exist, else ELEMENT_EXISTS. */
    public Put ifAbsent() {
        return new Put(lease, leaseId, owner, new Condition(true, 0, 0), ttl, ephemeral);
    }

    /**
     * Only if the element exists, in any version, else NO_SUCH_ELEMENT. Needs feature level 2, else UNSUPPORTED. A cluster that
     * was created by older nodes may have a lower level.
     */
    public Put ifPresent() {
        return new Put(lease, leaseId, owner, Condition.PRESENT, ttl, ephemeral);
    }

    /** Only if the element has this version, else CONDITION_FAILED. Versions begin at 1, and 0 checks nothing: see {@link #ifAbsent}. */
    public Put ifVersion(long version) {
        return new Put(lease, leaseId, owner, new Condition(false, version, 0), ttl, ephemeral);
    }

    /** Only if the element's last change was at this revision, else CONDITION_FAILED. */
    public Put ifModRevision(Revision revision) {
        return new Put(lease, leaseId, owner, new Condition(false, 0, revision.value()), ttl, ephemeral);
    }

    /**
     * The cluster deletes the element after this time, unless it is put again: 100 ms to ten years. Such an element can't have
     * children.
     */
    public Put ttl(Duration ttl) {
        if (ttl.isZero()) {
            throw new IllegalArgumentException(
                    "the ttl of an element is 0, but must be from 100 ms to ten years; for an element that"
                            + " does not expire, remove ttl");
        }
        return new Put(lease, leaseId, owner, condition, ttl, ephemeral);
    }

    /** The cluster deletes the element when this client's session ends. Such an element can't have children. */
    public Put ephemeral() {
        return new Put(lease, leaseId, owner, condition, ttl, true);
    }

    /** See {@link #lease(LeaseContext)}; null if none was named. */
    public @Nullable LeaseContext lease() {
        return lease;
    }

    /** The id of the lease; null if none was set. */
    public @Nullable LeaseId leaseId() {
        return leaseId;
    }

    /** See {@link #owner(String)}; null if none was set. */
    public @Nullable String owner() {
        return owner;
    }

    /** The condition. */
    public Condition condition() {
        return condition;
    }

    /** See {@link #ttl(Duration)}; zero for none. */
    public Duration ttl() {
        return ttl;
    }

    /** See {@link #ephemeral()}. */
    public boolean isEphemeral() {
        return ephemeral;
    }
}
