package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.Locale;

/**
 * An operation that a client or a node asks the cluster to perform. The log replicates it to every node, where the
 * state machine applies it. A command validates everything that does not depend on the state.
 */
@Internal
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
                AccessCommand,
                KeyCommand {
    /** The name of a command type in metrics and traces: its family and name, such as {@code element_put}. */
    static String nameOf(Class<? extends Command> kind) {
        Class<?> family = kind.getDeclaringClass();
        String name = (family == null ? "" : family.getSimpleName().replace("Command", "_")) + kind.getSimpleName();
        return name.replaceAll("([a-z])([A-Z])", "$1_$2").toLowerCase(Locale.ROOT);
    }

    /** The lowest feature level that allows this command; see {@link FeatureLevel}. */
    default int minLevel() {
        return FeatureLevel.FIRST;
    }

    /** Whether this command needs a session. A request without a session has no sequence either. */
    default boolean needsSession() {
        return true;
    }

    /**
     * Whether this command keeps a session alive or frees its resources. Such a priority request goes before other
     * requests and is never refused for lack of capacity.
     */
    default boolean isPriority() {
        return false;
    }
}
