package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;

/**
 * Commands that manage semaphore pools. Like element changes, they fail if another owner holds a lock on the path. For
 * a prefix pool, locks below the path also count. To claim slots, use {@link LeaseCommand.Acquire}.
 */
@Internal
public sealed interface PoolCommand extends Command {
    /** A temporary pool stays at least this long after its last use. */
    long IDLE_MILLIS = 10_000;

    @Override
    default int minLevel() {
        return FeatureLevel.SEMAPHORE_POOLS;
    }

    /** The namespace of the pool. */
    String namespace();

    /** The path of the pool. */
    AbsolutePath path();

    /** The lease that protects this command, in the same session; 0 for none. */
    long lease();

    /**
     * Creates a pool. Fails with POOL_EXISTS if the path has a pool, unless {@code purge} is set. A purge ends the old
     * pool's claims with cause ADMIN, and moves its waiting requests to the new pool, in order. Requests for more slots
     * than the new pool has fail with CLAIM_TOO_LARGE.
     *
     * @param namespace the namespace
     * @param path the path of the pool; no element has to exist there
     * @param size how many slots it has
     * @param prefix whether it also serves every path below that has no nearer pool
     * @param purge whether to replace an existing pool
     * @param lease see {@link PoolCommand#lease()}
     * @param ifParentExists whether it fails with NO_SUCH_ELEMENT unless the path's parent is an element
     * @param temporary whether the pool is removed after {@link #IDLE_MILLIS} without a claim, or up to twice that. Such a command counts
     *     as a claim: no lock stops it, and it leaves an existing pool as it is. Any other creation or a resize makes the pool permanent
     */
    record Create(
            String namespace,
            AbsolutePath path,
            long size,
            boolean prefix,
            boolean purge,
            long lease,
            boolean ifParentExists,
            boolean temporary)
            implements PoolCommand {
        public Create {
            Rules.namespace(namespace);
            Rules.between("size of the pool", size, 1, Target.SLOTS_MAX);
            Rules.notNegative("lease", lease);
            if (temporary && (prefix || purge || lease != 0)) {
                throw new IllegalArgumentException(
                        "a temporary pool can't serve a prefix, purge another pool or name a lease; create a permanent one");
            }
        }

        /** Creates a permanent pool, whether or not its parent exists. */
        public Create(String namespace, AbsolutePath path, long size, boolean prefix, boolean purge, long lease) {
            this(namespace, path, size, prefix, purge, lease, false, false);
        }

        @Override
        public int minLevel() {
            return ifParentExists || temporary ? FeatureLevel.SIXTEENTH : FeatureLevel.SEMAPHORE_POOLS;
        }
    }

    /**
     * Resizes a pool. Fails with NO_SUCH_POOL if the path has no pool. Held claims stay, and the pool grants nothing
     * while they exceed its size. Waiting requests that exceed the new size fail with CLAIM_TOO_LARGE.
     *
     * @param namespace the namespace
     * @param path the path in the namespace
     * @param size how many slots it has from now on
     * @param lease see {@link PoolCommand#lease()}
     */
    record Resize(String namespace, AbsolutePath path, long size, long lease) implements PoolCommand {
        public Resize {
            Rules.namespace(namespace);
            Rules.between("size of the pool", size, 1, Target.SLOTS_MAX);
            Rules.notNegative("lease", lease);
        }
    }

    /**
     * Removes a pool. Fails with NO_SUCH_POOL if the path has no pool. The pool's claims end with cause ADMIN, and its
     * waiting requests fail with NO_SUCH_POOL.
     *
     * @param namespace the namespace
     * @param path the path in the namespace
     * @param lease see {@link PoolCommand#lease()}
     */
    record Remove(String namespace, AbsolutePath path, long lease) implements PoolCommand {
        public Remove {
            Rules.namespace(namespace);
            Rules.notNegative("lease", lease);
        }
    }
}
