package io.whatnot.core.model;

import org.jspecify.annotations.Nullable;

/**
 * A target of a lease: either a lock on a path, or a claim on slots of a semaphore pool. Claims and locks never
 * conflict with each other.
 *
 * @param path the path to lock, or to claim slots for
 * @param scope the lock scope; ELEMENT for a claim
 * @param mode the lock mode; SHARED for a claim
 * @param slots for a claim, the number of slots from the pool that serves the path; 0 for a lock
 * @param pool for a claim that the cluster has accepted, the path of that pool; otherwise null
 */
public record Target(
        AbsolutePath path,
        Scope scope,
        Mode mode,
        long slots,
        @Nullable AbsolutePath pool) {
    /** The maximum number of slots in a pool or a claim. */
    public static final long SLOTS_MAX = 1_000_000_000;

    public Target {
        Rules.between("slots", slots, 0, SLOTS_MAX);
        if (slots != 0 && (scope != Scope.ELEMENT || mode != Mode.SHARED)) {
            throw new IllegalArgumentException("a claim of " + slots + " slots at " + path
                    + " has scope ELEMENT and mode SHARED, not " + scope + " and " + mode);
        }
        if (slots == 0 && pool != null) {
            throw new IllegalArgumentException("the lock of " + path + " names pool " + pool + "; only claims do");
        }
    }

    /** Creates a lock target. */
    public Target(AbsolutePath path, Scope scope, Mode mode) {
        this(path, scope, mode, 0, null);
    }

    /**
     * A claim of slots of the pool that serves the path.
     *
     * @throws IllegalArgumentException if {@code slots} is not between 1 and {@link #SLOTS_MAX}
     */
    public static Target claim(AbsolutePath path, long slots) {
        return new Target(path, Scope.ELEMENT, Mode.SHARED, Rules.between("slots", slots, 1, SLOTS_MAX), null);
    }

    /** The same claim, served by a pool. */
    public Target servedBy(AbsolutePath pool) {
        return new Target(path, scope, mode, slots, pool);
    }

    /** Whether it is a claim that is served by that pool. */
    public boolean isServedBy(AbsolutePath other) {
        return pool != null && pool.equals(other);
    }

    /** Whether this target is a claim rather than a lock. */
    public boolean isClaim() {
        return slots != 0;
    }

    /** The element alone, EXCLUSIVE.
     *
     * @throws PathException if the path breaks a rule */
    public static Target element(String path) {
        return new Target(AbsolutePath.parse(path), Scope.ELEMENT, Mode.EXCLUSIVE);
    }

    /** The element and everything below it, EXCLUSIVE.
     *
     * @throws PathException if the path breaks a rule */
    public static Target prefix(String path) {
        return new Target(AbsolutePath.parse(path), Scope.PREFIX, Mode.EXCLUSIVE);
    }

    /** Returns a copy with mode SHARED. */
    public Target shared() {
        return new Target(path, scope, Mode.SHARED, slots, pool);
    }

    /** Whether some element is locked by both: the paths are equal, or one is a PREFIX at or above the other. */
    public boolean overlaps(Target other) {
        return !isClaim() && !other.isClaim() && isAlong(other);
    }

    private boolean isAlong(Target other) {
        return path.equals(other.path)
                || (scope == Scope.PREFIX && other.path.startsWith(path))
                || (other.scope == Scope.PREFIX && path.startsWith(other.path));
    }

    /** Whether two owners can't hold both at once. */
    public boolean conflictsWith(Target other) {
        return mode.conflictsWith(other.mode) && overlaps(other);
    }

    /** Whether holding this target implies holding {@code other}. */
    public boolean covers(Target other) {
        return !isClaim()
                && !other.isClaim()
                && mode.covers(other.mode)
                && (scope == Scope.PREFIX
                        ? other.path.startsWith(path)
                        : other.scope == Scope.ELEMENT && other.path.equals(path));
    }

    /** {@code /a/b} or {@code /a/b/**}, plus {@code (shared)} if shared; or {@code 3 slots at /a/b of pool /a}. */
    @Override
    public String toString() {
        if (isClaim()) {
            return slots
                    + (slots == 1 ? " slot at " : " slots at ")
                    + path
                    + (pool == null || pool.equals(path) ? "" : " of pool " + pool);
        }
        String reach = scope == Scope.ELEMENT ? path.toString() : path.isRoot() ? "/**" : path + "/**";
        return mode == Mode.SHARED ? reach + " (shared)" : reach;
    }
}
