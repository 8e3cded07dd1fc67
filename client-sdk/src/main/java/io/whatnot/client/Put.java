package io.whatnot.client;

import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.ElementCommand.Parents;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Revision;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Options for a change of an element: the lease, the owner, conditions, the ttl, and what happens if its parent is missing. Immutable; each method returns new options.
 *
 * <p>Conditions add up: the element must meet all of them. One that contradicts an earlier one causes an {@link
 * IllegalArgumentException}, and so does a call that gets an option which it can't obey.
 *
 * <table>
 * <caption>The options of each call, besides the lease and the owner</caption>
 * <tr><th>put, counter<td>all
 * <tr><th>delete<td>the conditions, unless they ask for an absent element, and {@code ifParentExists}
 * <tr><th>registerUnique<td>the ttl, {@code ephemeral} and the options for parents; it always meets a condition that asks for an absent element
 * <tr><th>register<td>none
 * <tr><th>keep<td>the options for parents, but no lease and no owner
 * </table>
 */
public final class Put {
    private static final Put PLAIN =
            new Put(null, null, null, Condition.NONE, false, Duration.ZERO, false, Parents.PERMANENT);

    private final @Nullable LeaseContext lease;
    private final @Nullable LeaseId leaseId;
    private final @Nullable String owner;
    private final Condition condition;
    private final boolean comparesWithZero;
    private final Duration ttl;
    private final boolean ephemeral;
    private final Parents parents;

    private Put(
            @Nullable LeaseContext lease,
            @Nullable LeaseId leaseId,
            @Nullable String owner,
            Condition condition,
            boolean comparesWithZero,
            Duration ttl,
            boolean ephemeral,
            Parents parents) {
        this.lease = lease;
        this.leaseId = leaseId;
        this.owner = owner;
        this.condition = condition;
        this.comparesWithZero = comparesWithZero;
        this.ttl = ttl;
        this.ephemeral = ephemeral;
        this.parents = parents;
    }

    /** Options without a lease, conditions or a ttl. */
    public static Put with() {
        return PLAIN;
    }

    /** Makes the change under this lease: LEASE_LOST or STALE_TOKEN if it has ended, STALE_TOKEN if it does not cover the element. */
    public Put lease(LeaseContext lease) {
        return under(lease, lease.id());
    }

    /**
     * Makes the change under the lease with this id, which must belong to this client's session. The client does not check
     * whether it is held; the servers answer STALE_TOKEN if it has ended. All uses of a cached lease have equal ids, so the
     * client checks those: see docs/applications/caching.md#cached-leases.
     */
    public Put lease(LeaseId id) {
        return under(null, Objects.requireNonNull(id, "id must not be null"));
    }

    private Put under(@Nullable LeaseContext named, LeaseId id) {
        if (leaseId != null && !leaseId.equals(id)) {
            throw new IllegalArgumentException("the options name the leases " + leaseId + " and " + id
                    + ", but a change can name only one; check the other with Compare.held in a transaction");
        }
        return new Put(named, id, owner, condition, comparesWithZero, ttl, ephemeral, parents);
    }

    /** Sets the owner of the change. It may write where this owner holds a lock. */
    public Put owner(String owner) {
        return new Put(lease, leaseId, owner, condition, comparesWithZero, ttl, ephemeral, parents);
    }

    /** Only if the element does not exist, else ELEMENT_EXISTS. */
    public Put ifAbsent() {
        return and(new Condition(true, 0, 0), false);
    }

    /**
     * Only if the element exists, in any version, else NO_SUCH_ELEMENT.
     */
    public Put ifPresent() {
        return and(Condition.PRESENT, false);
    }

    /** Only if the element has this version, else CONDITION_FAILED. Versions begin at 1, and 0 means that it does not exist. */
    public Put ifVersion(long version) {
        return and(new Condition(version == 0, version, 0), version == 0);
    }

    /**
     * Only if the element's last change was at this revision, else CONDITION_FAILED. {@link Revision#NONE} means that it does not
     * exist.
     */
    public Put ifModRevision(Revision revision) {
        boolean isZero = revision.value() == 0;
        return and(new Condition(isZero, 0, revision.value()), isZero);
    }

    private Put and(Condition more, boolean isZero) {
        Condition both = new Condition(
                condition.ifAbsent() || more.ifAbsent(),
                one("versions", condition.ifVersion(), more.ifVersion()),
                one("revisions", condition.ifModRevision(), more.ifModRevision()),
                condition.ifPresent() || more.ifPresent());
        return new Put(lease, leaseId, owner, both, comparesWithZero || isZero, ttl, ephemeral, parents);
    }

    private static long one(String what, long earlier, long later) {
        if (earlier != 0 && later != 0 && earlier != later) {
            throw new IllegalArgumentException("conditions add up, and no element has both " + what + " " + earlier
                    + " and " + later + "; begin each attempt with Put.with()");
        }
        return later == 0 ? earlier : later;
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
        return new Put(lease, leaseId, owner, condition, comparesWithZero, ttl, ephemeral, parents);
    }

    /** The cluster deletes the element when this client's session ends. Such an element can't have children. */
    public Put ephemeral() {
        return new Put(lease, leaseId, owner, condition, comparesWithZero, ttl, true, parents);
    }

    /**
     * Only if the element's parent exists, else NO_SUCH_ELEMENT. Without this option a write creates missing parents, and so brings back a
     * resource that was just deleted. Needs feature level 16.
     */
    public Put ifParentExists() {
        return and(Parents.REQUIRED);
    }

    /**
     * Creates missing parents as temporary ones, which the cluster deletes with their last child. A write to such a parent makes it
     * permanent, unless it has this option too and no value. So no value is lost this way. Needs feature level 16.
     */
    public Put temporaryParents() {
        return and(Parents.TEMPORARY);
    }

    private Put and(Parents next) {
        if (parents != Parents.PERMANENT && parents != next) {
            throw new IllegalArgumentException(
                    "ifParentExists() and temporaryParents() contradict each other; to require an"
                            + " element further up, use Compare.exists in a transaction");
        }
        return new Put(lease, leaseId, owner, condition, comparesWithZero, ttl, ephemeral, next);
    }

    /** See {@link #ifParentExists}. */
    public boolean requiresParent() {
        return parents == Parents.REQUIRED;
    }

    /** See {@link #temporaryParents}. */
    public boolean hasTemporaryParents() {
        return parents == Parents.TEMPORARY;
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

    /** All conditions together. */
    public Condition condition() {
        return condition;
    }

    /** Whether a condition has the version or revision 0. An element that exists then causes CONDITION_FAILED. */
    public boolean comparesWithZero() {
        return comparesWithZero;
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
