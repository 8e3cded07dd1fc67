package io.whatnot.core.model;

import java.util.Locale;

/**
 * What a client, or a node, asks the cluster to do: a log entry carries it to every node, where the state machine carries it out.
 * A command checks by itself whatever can be checked without knowing the state.
 */
public sealed interface Command
        permits NamespaceCommand,
                ElementCommand,
                Transaction,
                SessionCommand,
                LeaseCommand,
                AdminCommand,
                ClusterCommand,
                PoolCommand,
                PruneCommand,
                AccessCommand {
    /** How a kind of command is called in metrics and traces: by its family and name, such as {@code element_put}. */
    static String nameOf(Class<? extends Command> kind) {
        Class<?> family = kind.getDeclaringClass();
        String name = (family == null ? "" : family.getSimpleName().replace("Command", "_")) + kind.getSimpleName();
        return name.replaceAll("([a-z])([A-Z])", "$1_$2").toLowerCase(Locale.ROOT);
    }

    /** The feature level from which on it may be carried out; see {@link FeatureLevel}. */
    default int minLevel() {
        return FeatureLevel.FIRST;
    }

    /** Whether a request with it belongs to a session. One that does not has no sequence either. */
    default boolean needsSession() {
        return true;
    }

    /**
     * Whether it keeps a session alive, or frees what a session has. A request with such a command goes before others and is
     * never refused for lack of room.
     */
    default boolean isPriority() {
        return false;
    }

    /**
     * For how long, in milliseconds, a client may believe that it holds something because of this command, as far as that is not
     * known before; 0 if it gives nothing.
     */
    default long heldForMillis() {
        return 0;
    }
}
