package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;

/** Commands about whole namespaces. A name is 1 to 64 of {@code a-z 0-9 . _ -}, starting with a letter or digit. */
@Internal
public sealed interface NamespaceCommand extends Command {
    /** The namespace name. */
    String namespace();

    /**
     * Creates an empty namespace. Fails with NAMESPACE_EXISTS if the name is taken.
     *
     * @param namespace the namespace name
     */
    record Create(String namespace) implements NamespaceCommand {
        public Create {
            Rules.namespace(namespace);
        }
    }

    /**
     * Creates a key namespace unless it exists, for the restore of a backup. UNSUPPORTED if a namespace with elements has
     * the name.
     *
     * @param namespace the namespace name
     */
    record CreateForKeys(String namespace) implements NamespaceCommand {
        public CreateForKeys {
            Rules.namespace(namespace);
        }

        @Override
        public int minLevel() {
            return FeatureLevel.TWELFTH;
        }
    }

    /**
     * Removes a namespace with everything in it. LOCKED while another session holds a lock in it.
     *
     * @param namespace the namespace name
     */
    record Drop(String namespace) implements NamespaceCommand {
        public Drop {
            Rules.namespace(namespace);
        }
    }
}
