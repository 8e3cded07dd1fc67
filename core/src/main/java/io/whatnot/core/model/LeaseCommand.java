package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Lease commands. Within a session, a lease is identified by the sequence of the request that acquired it. */
@Internal
public sealed interface LeaseCommand extends Command {
    /** The shortest ttl of a lease, in milliseconds. */
    long TTL_MILLIS_MIN = 100;
    /** The longest ttl of a lease and the longest wait for one, in milliseconds: a day. */
    long TTL_MILLIS_MAX = 24L * 3600 * 1000;
    /** The most targets of a lease. */
    int TARGETS_MAX = 256;

    /** The most targets below feature level 16. A lease with more is <i>wide</i>. */
    int NARROW_TARGETS_MAX = 16;

    /** The most bytes in the paths of a lease together. */
    int TARGET_BYTES_MAX = 64 << 10;
    /** The longest label, in characters. */
    int LABEL_MAX = 256;

    /** The owner of a cached lease, until another owner adopts it. A change with this owner passes the lease. */
    static String ownerOfCached(LeaseId lease) {
        return "cached:" + lease;
    }

    /** Whether only cached leases are named as blockers. The refusal has recalled them, so a repeat may succeed. */
    static boolean mayPassAfterRecall(Result.Refused refused) {
        return refused.detail() instanceof Result.Detail.Blocked blocked
                && !blocked.blockers().isEmpty()
                && blocked.blockers().stream().allMatch(blocker -> blocker.caching() != Caching.NONE);
    }

    /**
     * Requests a lease on all targets atomically. The request holds no target while it waits. If the target is a claim,
     * it requests slots from the nearest pool, at or above the path, that serves the path. A claim fails with
     * NO_SUCH_POOL if there is no such pool, and with CLAIM_TOO_LARGE if the pool is too small. A pool grants claims in
     * arrival order.
     *
     * @param namespace the namespace
     * @param targets 1 to 256 targets with distinct paths of at most 64 KiB together; a claim must be the only target
     * @param ttlMillis how long the lease lasts after the grant, unless renewed; 0: as long as the session lives
     * @param waitMillis how long to wait at most; 0: not at all
     * @param label a text that waiting clients see
     * @param cached whether the client wants to keep the lease between uses; {@link Result.Granted#caching} has the answer
     * @param copyOf the sequence of a cached SHARED lease on the same targets, whose token the new lease gets at once; 0
     *     for none
     * @param asyncRelease whether the client does not want to wait for the release; {@link Result.Granted#release} has the answer
     */
    record Acquire(
            String namespace,
            List<Target> targets,
            long ttlMillis,
            long waitMillis,
            String label,
            boolean cached,
            long copyOf,
            boolean asyncRelease)
            implements LeaseCommand {
        public Acquire {
            Rules.namespace(namespace);
            targets = List.copyOf(targets);
            if (targets.isEmpty()) {
                throw new IllegalArgumentException("number of targets is 0, but must be from 1 to " + TARGETS_MAX);
            }
            if (targets.size() > 1) {
                checkTogether(targets);
            }
            if (ttlMillis != 0) {
                Rules.between("lease ttl in milliseconds", ttlMillis, TTL_MILLIS_MIN, TTL_MILLIS_MAX);
            }
            Rules.between("wait in milliseconds", waitMillis, 0, TTL_MILLIS_MAX);
            Rules.text("label", label, LABEL_MAX);
            Rules.notNegative("copied lease", copyOf);
            if (cached || copyOf != 0) {
                checkCaching(targets, ttlMillis);
            }
            if (copyOf != 0 && (cached || targets.stream().anyMatch(target -> target.mode() != Mode.SHARED))) {
                throw new IllegalArgumentException("the copy of lease " + copyOf + " on " + targets
                        + " must be shared, and can't be cached; adopt an exclusive lease instead");
            }
        }

        /** A request for a lease whose client waits for the release. */
        public Acquire(
                String namespace,
                List<Target> targets,
                long ttlMillis,
                long waitMillis,
                String label,
                boolean cached,
                long copyOf) {
            this(namespace, targets, ttlMillis, waitMillis, label, cached, copyOf, false);
        }

        /** A request for an ordinary lease. */
        public Acquire(String namespace, List<Target> targets, long ttlMillis, long waitMillis, String label) {
            this(namespace, targets, ttlMillis, waitMillis, label, false, 0);
        }

        /** The same request with another wait. */
        public Acquire waiting(long millis) {
            return millis == waitMillis
                    ? this
                    : new Acquire(namespace, targets, ttlMillis, millis, label, cached, copyOf, asyncRelease);
        }

        /** The same request for a client that waits for the release. */
        public Acquire withSyncRelease() {
            return new Acquire(namespace, targets, ttlMillis, waitMillis, label, cached, copyOf);
        }

        /** The audit log has this text. It names the caching only if the request asks for any. */
        @Override
        public String toString() {
            return "Acquire[namespace=" + namespace + ", targets=" + targets + ", ttlMillis=" + ttlMillis
                    + ", waitMillis=" + waitMillis + ", label=" + label + (cached ? ", cached=true" : "")
                    + (copyOf == 0 ? "" : ", copyOf=" + copyOf) + "]";
        }

        private static void checkCaching(List<Target> targets, long ttlMillis) {
            if (targets.get(0).isClaim()) {
                throw new IllegalArgumentException("the claim of " + targets + " can't be cached; only locks can");
            }
            if (ttlMillis != 0) {
                throw new IllegalArgumentException(
                        "the lease on " + targets + " is cached and has a ttl, but the cluster"
                                + " does not know when a use of a cached lease begins; remove ttl or cached");
            }
        }

        private static void checkTogether(List<Target> targets) {
            if (targets.size() > NARROW_TARGETS_MAX) {
                checkWide(targets);
            }
            if (targets.stream().map(Target::path).distinct().count() < targets.size()) {
                throw new IllegalArgumentException("targets " + targets + " name a path twice; keep the stronger lock");
            }
            if (targets.stream().anyMatch(Target::isClaim)) {
                throw new IllegalArgumentException(
                        "targets " + targets + " mix a claim with other targets; ask for a claim by itself");
            }
        }

        private static void checkWide(List<Target> targets) {
            long bytes = targets.stream()
                    .mapToLong(target -> target.path().toString().getBytes(StandardCharsets.UTF_8).length)
                    .sum();
            if (targets.size() > TARGETS_MAX || bytes > TARGET_BYTES_MAX) {
                throw new IllegalArgumentException("the lease has " + targets.size() + " targets with " + bytes
                        + " bytes in their paths, but may have at most " + TARGETS_MAX + " with " + TARGET_BYTES_MAX
                        + " bytes; lock a common prefix instead");
            }
        }

        @Override
        public int minLevel() {
            if (asyncRelease || targets.size() > NARROW_TARGETS_MAX) {
                return FeatureLevel.SIXTEENTH;
            }
            if (cached || copyOf != 0) {
                return FeatureLevel.TWELFTH;
            }
            return isClaim() ? FeatureLevel.SEMAPHORE_POOLS : FeatureLevel.FIRST;
        }

        /** Whether it asks for slots of a pool. */
        public boolean isClaim() {
            return targets.get(0).isClaim();
        }
    }

    /**
     * Resets the deadline of a lease with a ttl to now plus the ttl. Fails with LEASE_LOST if the lease has ended: an
     * ended lease is never revived.
     *
     * @param lease the sequence of the lease
     * @param ttlMillis the new ttl; 0 to keep the current ttl
     */
    record Renew(long lease, long ttlMillis) implements LeaseCommand {
        public Renew {
            Rules.between("lease", lease, 1, Long.MAX_VALUE);
            if (ttlMillis != 0) {
                Rules.between("lease ttl in milliseconds", ttlMillis, TTL_MILLIS_MIN, TTL_MILLIS_MAX);
            }
        }
    }

    /**
     * Turns a cached lease into an ordinary lease of the request's owner, with the same id and token. A request without an
     * owner leaves the owner as it is. It also makes the lease {@link ReleaseMode#SYNC}. Fails with LEASE_LOST if the lease has ended.
     *
     * @param lease the sequence of the lease
     */
    record Adopt(long lease) implements LeaseCommand {
        public Adopt {
            Rules.between("lease", lease, 1, Long.MAX_VALUE);
        }

        @Override
        public int minLevel() {
            return FeatureLevel.TWELFTH;
        }

        @Override
        public boolean isPriority() {
            return true;
        }
    }

    /**
     * Releases a lease. Fails with LEASE_LOST and the cause if the lease has already ended. In both cases the cluster
     * may then forget the lease.
     *
     * @param lease the sequence of the lease
     */
    record Release(long lease) implements LeaseCommand {
        public Release {
            Rules.between("lease", lease, 1, Long.MAX_VALUE);
        }

        @Override
        public boolean isPriority() {
            return true;
        }
    }

    /**
     * Cancels a lease request in any state. A waiting request is withdrawn, and a granted lease is released. A request
     * that has not arrived yet is refused when it arrives.
     *
     * @param request the sequence of the request to cancel
     */
    record Cancel(long request) implements LeaseCommand {
        public Cancel {
            Rules.between("request", request, 1, Long.MAX_VALUE);
        }

        @Override
        public boolean isPriority() {
            return true;
        }
    }
}
