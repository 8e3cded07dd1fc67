package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;

/**
 * A change of a key namespace. It has no session, so its answer is not stored, and a node must not send it twice. The
 * answer is {@link Result.Keyed} or a refusal.
 */
@Internal
public sealed interface KeyCommand extends Command {
    /** The shortest ttl of a key lease, in seconds. */
    long TTL_SECONDS_MIN = 2;

    /** The longest ttl of a key lease, in seconds. */
    long TTL_SECONDS_MAX = 9_000_000_000L;

    String namespace();

    /** The user whom the receiving node has authenticated; empty without access control. */
    String user();

    @Override
    default int minLevel() {
        return FeatureLevel.TWELFTH;
    }

    @Override
    default boolean needsSession() {
        return false;
    }

    /** Creates the key namespace, unless it exists: {@link KeyResult.Done}. A node sends it for itself, without a user. */
    record Create(String namespace) implements KeyCommand {
        public Create {
            Rules.namespace(namespace);
        }

        @Override
        public String user() {
            return "";
        }
    }

    /** Runs an operation in at most one revision, wholly or not at all. */
    record Write(String namespace, String user, KeyOperation operation) implements KeyCommand {
        public Write {
            Rules.namespace(namespace);
        }
    }

    /**
     * Begins a key lease: {@link KeyResult.Alive}.
     *
     * @param lease its id; 0 lets the cluster choose one
     */
    record Grant(String namespace, String user, long lease, long ttlSeconds) implements KeyCommand {
        public Grant {
            Rules.namespace(namespace);
            Rules.between("ttl in seconds", ttlSeconds, TTL_SECONDS_MIN, TTL_SECONDS_MAX);
        }
    }

    /** Starts the ttl of a key lease again: {@link KeyResult.Alive}, with the ttl 0 if there is no such lease. */
    record KeepAlive(String namespace, String user, long lease) implements KeyCommand {
        public KeepAlive {
            Rules.namespace(namespace);
        }

        @Override
        public boolean isPriority() {
            return true;
        }
    }

    /** Ends a key lease, and deletes its keys in one revision: {@link KeyResult.Done}. */
    record Revoke(String namespace, String user, long lease) implements KeyCommand {
        public Revoke {
            Rules.namespace(namespace);
        }
    }

    /** Drops the history before a revision: {@link KeyResult.Done}. Reads and watches at this revision still work. */
    record Compact(String namespace, String user, long revision) implements KeyCommand {
        public Compact {
            Rules.namespace(namespace);
        }
    }
}
