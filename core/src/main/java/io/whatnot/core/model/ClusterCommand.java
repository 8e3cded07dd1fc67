package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.List;

/**
 * Internal commands about the cluster. The leader appends them to the log. Nodes never accept them from any connection.
 * They belong to no session.
 */
@Internal
public sealed interface ClusterCommand extends Command {
    @Override
    default boolean needsSession() {
        return false;
    }

    /** The longest name of a voter, in characters. */
    int VOTER_MAX = 255;

    /** The longest ttl of a session, rounded up to a power of two. */
    long RECOVERY_MILLIS_MAX = Long.highestOneBit(SessionCommand.TTL_MILLIS_MAX - 1) << 1;

    /**
     * Starts a new epoch: the cluster has re-formed after a majority of voters lost their state, so committed entries
     * may be lost. This is the first entry of the new leader. Revisions continue from the start of the epoch. Until the
     * longest ttl has passed, only clients that reclaim their leases get grants or make changes.
     *
     * <p>An elastic cluster names the first revision. Its recovery lasts exactly {@code longestTtlMillis}, whatever the
     * ttls in the state, because no client was promised more. With 0 and no session there is no recovery.
     *
     * @param term the new epoch: the leader's term, or the epoch of {@code firstRevision}
     * @param longestTtlMillis the longest ttl recorded on any voter's disk, or in the record; 0 if none is recorded
     * @param firstRevision the revision that the state gets; 0 unless the cluster is elastic
     */
    record Epoch(long term, long longestTtlMillis, long firstRevision) implements ClusterCommand {
        public Epoch {
            Rules.between("term", term, 1, Long.MAX_VALUE);
            Rules.notNegative("longest ttl in milliseconds", longestTtlMillis);
            Rules.notNegative("first revision", firstRevision);
            if (firstRevision != 0) {
                Rules.between("epoch of the first revision", Revision.epochOf(firstRevision), term, term);
                Rules.between("longest ttl in milliseconds", longestTtlMillis, 0, RECOVERY_MILLIS_MAX);
            }
        }

        /** An epoch whose number is the leader's term. */
        public Epoch(long term, long longestTtlMillis) {
            this(term, longestTtlMillis, 0);
        }

        @Override
        public int minLevel() {
            return firstRevision == 0 ? FeatureLevel.FIRST : FeatureLevel.TWELFTH;
        }
    }

    /**
     * Records that the leader knows that a voter restarted without its state. Once the voter's log contains this
     * command with its current incarnation, the voter has all the state that its vote depends on.
     *
     * @param voter the name of the voter
     * @param incarnation identifies this start of the voter
     * @param term the term in which the leader appended this
     */
    record Rejoined(String voter, long incarnation, long term) implements ClusterCommand {
        public Rejoined {
            Rules.text("voter", voter, VOTER_MAX);
            if (voter.isEmpty()) {
                throw new IllegalArgumentException("voter is empty; specify the name of a voter");
            }
            Rules.between("incarnation", incarnation, 1, Long.MAX_VALUE);
            Rules.between("term", term, 1, Long.MAX_VALUE);
        }
    }

    /**
     * Records the cluster's id, so that members that join later learn it. Has no effect if the state has an id.
     *
     * @param id a random number other than 0
     */
    record Identify(long id) implements ClusterCommand {
        public Identify {
            if (id == 0) {
                throw new IllegalArgumentException("the cluster id is 0, which stands for none; use another number");
            }
        }

        @Override
        public int minLevel() {
            return FeatureLevel.TWELFTH;
        }
    }

    /**
     * Adjusts the time that a recovery would take to the ttls of the present sessions. Has no effect during a recovery.
     *
     * @param revision all members, or the record of an elastic cluster, have the ttls of the sessions up to this revision
     */
    record SettleTtl(long revision) implements ClusterCommand {
        public SettleTtl {
            Rules.notNegative("revision", revision);
        }

        @Override
        public int minLevel() {
            return FeatureLevel.TWELFTH;
        }
    }

    /**
     * Ends a recovery like {@link AdminCommand.EndRecovery}, because each client has died or has reclaimed its leases.
     *
     * @param epoch the command has no effect in another epoch
     */
    record CompleteRecovery(long epoch) implements ClusterCommand {
        public CompleteRecovery {
            Rules.notNegative("epoch", epoch);
        }

        @Override
        public int minLevel() {
            return FeatureLevel.SIXTEENTH;
        }
    }

    /**
     * Fails and grants the waiting requests that the leader has found in the wait-for graph of a slightly earlier state.
     * Requests are named by their arrival numbers. Those that no longer wait are ignored.
     *
     * @param deadlocks the first request of each fails, unless one of the listed waits has ended
     * @param overtakers each is granted before the earlier requests, unless a held lock blocks it
     * @param stillWaiting the overtakers are only granted while all these requests wait
     * @param stillHeld and only if all these leases are held
     */
    record ResolveWaits(List<Cycle> deadlocks, List<Long> overtakers, List<Long> stillWaiting, List<Hold> stillHeld)
            implements ClusterCommand {
        /** How many requests a cycle lists, and about how many a command fails or grants. */
        public static final int REQUESTS_MAX = 1_000;

        /** How many requests and leases the overtakers of a command may rely on. */
        public static final int PROOF_MAX = 10_000;

        public ResolveWaits {
            deadlocks = List.copyOf(deadlocks);
            overtakers = List.copyOf(overtakers);
            stillWaiting = List.copyOf(stillWaiting);
            stillHeld = List.copyOf(stillHeld);
        }

        /** Without conditions for the overtakers. */
        public ResolveWaits(List<Cycle> deadlocks, List<Long> overtakers) {
            this(deadlocks, overtakers, List.of(), List.of());
        }

        /** The form that a cluster of this feature level can apply. */
        public ResolveWaits at(int level) {
            return level >= minLevel() ? this : new ResolveWaits(deadlocks, overtakers);
        }

        /** A lease that belongs to the owner of a waiting request. */
        public record Hold(LeaseId lease, long request) {}

        /**
         * Requests of which each waits for a lease of the next one's owner, and the last for one of the first.
         *
         * @param size how many there are
         * @param requests all of them, or the first of a long cycle; it begins with the youngest
         */
        public record Cycle(int size, List<Long> requests) {
            public Cycle {
                requests = List.copyOf(requests);
                Rules.between("number of listed requests", requests.size(), 1, Math.min(size, REQUESTS_MAX));
            }
        }

        @Override
        public int minLevel() {
            return stillWaiting.isEmpty() && stillHeld.isEmpty() ? FeatureLevel.FIFTEENTH : FeatureLevel.SIXTEENTH;
        }
    }

    /**
     * Enables access control: from now on a client may do only what its user's roles allow. The cluster's first
     * leader appends this command, and so does a leader after a loss of memory. If access control is already enabled, it
     * has no effect, except from feature level 12 on as the first change of an epoch: then it replaces users and roles.
     *
     * @param roles the initial roles
     * @param users the initial users; at least one of them is an administrator
     * @param tokenKey the key that signs tokens for password logins: 32 random bytes
     */
    record BeginAccess(List<Role> roles, List<User> users, TokenKey tokenKey) implements ClusterCommand {
        public BeginAccess {
            roles = List.copyOf(roles);
            users = List.copyOf(users);
            Rules.between("number of roles", roles.size(), 1, AccessCommand.ROLES_MAX);
            Rules.between("number of users", users.size(), 1, AccessCommand.USERS_MAX);
        }

        @Override
        public int minLevel() {
            return roles.stream()
                    .flatMap(role -> role.permissions().stream())
                    .mapToInt(Permission::minLevel)
                    .reduce(FeatureLevel.ACCESS, Math::max);
        }
    }
}
