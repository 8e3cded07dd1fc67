package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.Set;

/**
 * Feature levels, which control the commands that a cluster supports. The level is part of the replicated state and
 * only increases. The state machine follows the level, never the node's software version, so replicas of different
 * versions reach the same state. Each version supports all levels up to its newest. A node stops if it sees a higher
 * level.
 *
 * <p>A change to the effect of applying an entry, or a new command, field or value in the log, needs a level that no
 * release has. See docs/contributors/contributing.md for the steps.
 */
@Internal
public final class FeatureLevel {
    /** The level of a cluster whose level was never raised. */
    public static final int FIRST = 1;

    /** Puts that ask for the element to be registered: {@link ElementCommand.Condition#ifPresent()}. */
    public static final int IF_PRESENT = 2;

    /** A request that would close a cycle of owners who wait for each other is refused. */
    public static final int DEADLOCK_BREAK = 3;

    /** Semaphore pools, and claims of their slots. */
    public static final int SEMAPHORE_POOLS = 4;

    /** {@link Transaction}. */
    public static final int TRANSACTIONS = 5;

    /** Rate limits, which the leader enforces before requests reach the log: {@link #RATE_SETTINGS}. */
    public static final int RATE_LIMITS = 6;

    /** Policies by which idle elements are pruned, and touching elements: {@link PruneCommand}. */
    public static final int PRUNING = 7;

    /** Namespace settings: whether deadlock breaking is on. */
    public static final int NAMESPACE_SETTINGS = 8;

    /** Access control: {@link AccessCommand}, and the user of a session. */
    public static final int ACCESS = 9;

    /** Sessions can be opened even when the state is full, because a client needs a session to free space. */
    public static final int SESSIONS_WHEN_FULL = 10;

    /**
     * Changing a prefix pool needs the right on its subtree, and making a permanent element expire needs the delete
     * right. Administrators have a reserve of sessions.
     */
    public static final int STRICTER_ACCESS = 11;

    /**
     * The text of a refusal is no part of the state: images and
     * limits leave it out. The state has the cluster's id: {@link ClusterCommand.Identify}.
     * Only sessions decide how long a recovery takes: {@link ClusterCommand.SettleTtl}, {@link AdminCommand.EndRecovery}.
     * An epoch can name its first revision: {@link ClusterCommand.Epoch}. Key namespaces: {@link KeyCommand}.
     * Cached leases: {@link LeaseCommand.Acquire#cached}.
     */
    public static final int TWELFTH = 12;

    /** Permissions for the beginning of a name: {@link Permission#startsWith}. */
    public static final int THIRTEENTH = 13;

    /** The parents that a {@linkplain TopicPaths message} creates are temporary, and need no locks. */
    public static final int FOURTEENTH = 14;

    /**
     * A {@linkplain ElementCommand.RegisterUnique unique child} can be ephemeral, or have a ttl. The work of an entry is
     * bounded: deadlines, grants and recalls go on in the next entries, and {@link ClusterCommand.ResolveWaits} ends the
     * waits that need a long search. The writers of coherent caches have room in a full namespace. A deletion also ends temporary parents.
     * {@link AdminCommand.Revoke} can spare a request that was granted.
     */
    public static final int FIFTEENTH = 15;

    /**
     * {@link ClusterCommand.ResolveWaits} names the waits that its overtakers rely on, and a lease can have 256 targets. Clients need
     * not wait for releases: {@link ReleaseMode}, {@link Request#after}. A write chooses its {@link ElementCommand.Parents}, and a put can add
     * to a {@linkplain Counts count}. Temporary parents end with any last child. A {@linkplain PoolCommand.Create pool} can be temporary.
     * A leader can {@linkplain ClusterCommand.CompleteRecovery complete a recovery}.
     */
    public static final int SIXTEENTH = 16;

    /** The newest level of the release before this version. Leaders raise their clusters to it. */
    public static final int PREVIOUS = FIFTEENTH;

    /** The newest level that this version supports. */
    public static final int NEWEST = SIXTEENTH;

    /** The names of the settings that {@link #RATE_LIMITS} adds. */
    public static final Set<String> RATE_SETTINGS = Set.of(
            "identityRate",
            "identityBurst",
            "sessionRate",
            "sessionBurst",
            "pathRate",
            "pathBurst",
            "sessionInFlightMax");

    private FeatureLevel() {}

    /** The level that adds the cluster setting of this name; the first level for an unknown name. */
    public static int ofSetting(String name) {
        if (name.equals("keyHistoryBytesMax")) {
            return TWELFTH;
        }
        return RATE_SETTINGS.contains(name) ? RATE_LIMITS : FIRST;
    }

    /**
     * The level that a command in the log needs: {@link Command#minLevel()}, except for changes of settings. Settings
     * are identified by name, so an older version can decode any such change and may have appended it. Below a
     * setting's level, a node answers like that older version: there is no such setting.
     */
    public static int neededInTheLog(Command command) {
        return command instanceof AdminCommand.ChangeSettings ? FIRST : command.minLevel();
    }

    /** The refusal for a command that needs a higher level than the cluster has. It includes the remedy. */
    public static Result.Refused refusal(Command command, int needed, int level) {
        return new Result.Refused(
                ErrorCode.UNSUPPORTED,
                command.getClass().getSimpleName() + " with these options needs feature level " + needed
                        + ", and the cluster is at " + level
                        + ": upgrade all nodes to a version that supports it, then run \"whatnot admin level " + needed
                        + "\"");
    }
}
