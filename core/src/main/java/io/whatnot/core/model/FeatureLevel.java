package io.whatnot.core.model;

import java.util.Set;

/**
 * What a cluster's commands may do. The level is a number in the replicated state that only grows; applying follows it and
 * never the version of a node's software, so replicas of different versions become the same. Software knows all levels up
 * to its newest. A node that meets a higher one stops.
 *
 * <p>Whoever changes what applying does to the same entry, or adds a command, a field or a value to what the log carries,
 * adds a level: docs/adr/0011-feature-levels.md has what there is to do.
 */
public final class FeatureLevel {
    /** Of every cluster that nobody has raised. */
    public static final int FIRST = 1;

    /** Puts that ask for the element to be registered: {@link ElementCommand.Condition#ifPresent()}. */
    public static final int IF_PRESENT = 2;

    /** A request that would close a cycle of owners who wait for each other is refused. */
    public static final int DEADLOCK_BREAK = 3;

    /** Semaphore pools, and claims of their slots. */
    public static final int SEMAPHORE_POOLS = 4;

    /** {@link Transaction}. */
    public static final int TRANSACTIONS = 5;

    /** Settings of rates, by which the leader refuses before the log: {@link #RATE_SETTINGS}. */
    public static final int RATE_LIMITS = 6;

    /** Policies by which idle elements are pruned, and touching elements: {@link PruneCommand}. */
    public static final int PRUNING = 7;

    /** Settings of a namespace: whether deadlocks in it are cut. */
    public static final int NAMESPACE_SETTINGS = 8;

    /** Access control: {@link AccessCommand}, and who a session's user is. */
    public static final int ACCESS = 9;

    /** Sessions are opened also when the state is full: whoever makes room needs one. */
    public static final int SESSIONS_WHEN_FULL = 10;

    /** The newest that this software knows. */
    public static final int NEWEST = SESSIONS_WHEN_FULL;

    /** The names of the settings that are there from {@link #RATE_LIMITS} on. */
    public static final Set<String> RATE_SETTINGS = Set.of(
            "identityRate",
            "identityBurst",
            "sessionRate",
            "sessionBurst",
            "pathRate",
            "pathBurst",
            "sessionInFlightMax");

    private FeatureLevel() {}

    /**
     * The level that a command in the log needs: {@link Command#minLevel()}, but for settings. Those are told by name, so
     * older software reads any change of them, and may have put it there: below the level of one it is answered as that does,
     * there is none of that name.
     */
    public static int neededInTheLog(Command command) {
        return command instanceof AdminCommand.ChangeSettings ? FIRST : command.minLevel();
    }

    /** Why a command can't be carried out by a cluster of a lower level than it needs, and what to do about it. */
    public static Result.Refused refusal(Command command, int level) {
        int needed = command.minLevel();
        return new Result.Refused(
                ErrorCode.UNSUPPORTED,
                command.getClass().getSimpleName() + " as it was asked for needs feature level " + needed
                        + ", and the cluster is at " + level
                        + ": upgrade all nodes to a version that supports it, then run \"whatnot admin level " + needed
                        + "\"");
    }
}
