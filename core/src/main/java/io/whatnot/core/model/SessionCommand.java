package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.List;

/** Commands about the session that they are sent in. */
@Internal
public sealed interface SessionCommand extends Command {
    /** The shortest ttl of a session, in milliseconds. */
    long TTL_MILLIS_MIN = 1_000;
    /** The longest ttl of a session, in milliseconds. */
    long TTL_MILLIS_MAX = 3_600_000;
    /** The longest name a client may give itself, in characters. */
    int NAME_MAX = 128;

    /** The user of a command that opens or reclaims a session; empty if unknown. */
    default String user() {
        return "";
    }

    /** Returns a copy with the given user, or this command if it has no user field. */
    default SessionCommand of(String user) {
        return this;
    }

    /**
     * Opens a session, or returns the session that was opened with the same secret. Needs no existing session.
     *
     * @param secret a random secret that the client generates
     * @param ttlMillis how long the session outlives its last heartbeat
     * @param name the name that the client chose; visible to other clients
     * @param user the session's user, authenticated by the node that the client is connected to; empty if the client is
     *     not authenticated
     */
    record Open(Secret secret, long ttlMillis, String name, String user) implements SessionCommand {
        public Open {
            Rules.between("session ttl in milliseconds", ttlMillis, TTL_MILLIS_MIN, TTL_MILLIS_MAX);
            Rules.text("client name", name, NAME_MAX);
            Rules.text("user", user, User.NAME_MAX);
        }

        /** Creates the command for an unauthenticated client. */
        public Open(Secret secret, long ttlMillis, String name) {
            this(secret, ttlMillis, name, "");
        }

        @Override
        public Open of(String other) {
            return new Open(secret, ttlMillis, name, other);
        }

        @Override
        public int minLevel() {
            return user.isEmpty() ? FeatureLevel.FIRST : FeatureLevel.ACCESS;
        }

        @Override
        public boolean needsSession() {
            return false;
        }
    }

    /**
     * Reclaims a session and its leases in a new epoch, because the cluster may have lost them. The client lists the
     * leases that are still valid by its own deadlines. The cluster recreates a lost session with the same id, and a
     * lost lease with the same token. It ends the session's other resources, which the client no longer uses. The
     * session accepts no other command before this one. The command is idempotent and returns {@link Result.Reclaimed}.
     * After recovery has ended it recreates nothing, and only reports the current state.
     *
     * @param secret the session's secret
     * @param session the session id
     * @param epoch the expected epoch; the command has no effect in another epoch
     * @param ttlMillis how long the session outlives its last heartbeat
     * @param name the name that the client chose
     * @param mark the lowest sequence that the client waits for an answer to
     * @param held the leases it holds, by sequence
     * @param outstanding requests for leases that it waits for, or has cancelled without an answer
     * @param more whether another command follows with more held leases
     * @param user the user whose session it is, as with {@link Open}
     */
    record Reclaim(
            Secret secret,
            long session,
            long epoch,
            long ttlMillis,
            String name,
            long mark,
            List<Held> held,
            List<Long> outstanding,
            boolean more,
            String user)
            implements SessionCommand {
        /** The maximum number of held leases, and of outstanding requests, in one command. */
        public static final int HELD_MAX = 10_000;

        public Reclaim {
            Rules.between("session", session, 1, Long.MAX_VALUE);
            Rules.between("epoch", epoch, 1, Revision.EPOCH_MAX);
            Rules.between("session ttl in milliseconds", ttlMillis, TTL_MILLIS_MIN, TTL_MILLIS_MAX);
            Rules.text("client name", name, NAME_MAX);
            Rules.notNegative("mark", mark);
            held = List.copyOf(held);
            outstanding = List.copyOf(outstanding);
            Rules.between("number of leases held", held.size(), 0, HELD_MAX);
            Rules.between("number of outstanding requests", outstanding.size(), 0, HELD_MAX);
            Rules.text("user", user, User.NAME_MAX);
        }

        /** Creates the command for an unauthenticated client. */
        public Reclaim(
                Secret secret,
                long session,
                long epoch,
                long ttlMillis,
                String name,
                long mark,
                List<Held> held,
                List<Long> outstanding,
                boolean more) {
            this(secret, session, epoch, ttlMillis, name, mark, held, outstanding, more, "");
        }

        @Override
        public Reclaim of(String other) {
            return new Reclaim(secret, session, epoch, ttlMillis, name, mark, held, outstanding, more, other);
        }

        @Override
        public int minLevel() {
            if (held.stream().anyMatch(lease -> lease.lease().targets().size() > LeaseCommand.NARROW_TARGETS_MAX)) {
                return FeatureLevel.SIXTEENTH;
            }
            if (!user.isEmpty()) {
                return FeatureLevel.ACCESS;
            }
            return held.stream().anyMatch(lease -> lease.lease().isClaim())
                    ? FeatureLevel.SEMAPHORE_POOLS
                    : FeatureLevel.FIRST;
        }

        @Override
        public boolean needsSession() {
            return false;
        }

        @Override
        public boolean isPriority() {
            return true;
        }
    }

    /**
     * A lease that a client holds, with its original request and its token.
     *
     * @param sequence the sequence of the request that acquired the lease
     * @param owner the owner within the session; empty if the lease is its own owner
     * @param lease the original request; a claim must include the pool that granted it
     * @param token its fencing token
     */
    record Held(long sequence, String owner, LeaseCommand.Acquire lease, Token token) {
        public Held {
            Rules.between("lease", sequence, 1, Long.MAX_VALUE);
            Rules.text("owner", owner, Request.OWNER_MAX);
            Rules.between("token", token.value(), 1, Long.MAX_VALUE);
            if (lease.waitMillis() != 0) {
                throw new IllegalArgumentException("a lease that is held does not wait");
            }
            if (lease.isClaim() && lease.targets().get(0).pool() == null) {
                throw new IllegalArgumentException(
                        "the claim of " + lease.targets() + " does not name the pool that granted it");
            }
        }
    }

    /** Resets the session's deadline to now plus its ttl. */
    record Heartbeat() implements SessionCommand {
        @Override
        public boolean isPriority() {
            return true;
        }
    }

    /** Ends the session; its leases, waiting requests and ephemeral elements go with it, in one revision. */
    record Close() implements SessionCommand {
        @Override
        public boolean isPriority() {
            return true;
        }
    }
}
