package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;

/**
 * Commands that control pruning, the removal of idle elements. They set policies and mark elements as active. They
 * require {@link FeatureLevel#PRUNING}.
 */
@Internal
public sealed interface PruneCommand extends Command {
    @Override
    default int minLevel() {
        return FeatureLevel.PRUNING;
    }

    /** The shortest time after which elements may be pruned: a second. */
    long IDLE_AFTER_MILLIS_MIN = 1_000;

    /** The longest idle time that a policy may specify: 366 days. */
    long IDLE_AFTER_MILLIS_MAX = 366L * 24 * 3600 * 1000;

    /** How many policies a namespace may have. */
    int POLICIES_MAX = 1_000;

    /** The namespace that the command applies to. */
    String namespace();

    /** The path that the command applies to. */
    AbsolutePath path();

    /**
     * Sets or replaces the policy of a path. It applies to the path and to all descendants without a nearer policy.
     * This counts as a change of the whole subtree, so it fails if another owner holds a lock on any part of it.
     *
     * @param namespace the namespace
     * @param path the path; no element has to exist there, and deleting the element keeps the policy
     * @param idleAfterMillis how long elements are idle before they are removed; 0 for never
     * @param retainValues whether elements that hold a value stay
     * @param lease the lease that protects this command, in the same session; 0 for none
     */
    record SetPolicy(String namespace, AbsolutePath path, long idleAfterMillis, boolean retainValues, long lease)
            implements PruneCommand {
        public SetPolicy {
            Rules.namespace(namespace);
            Rules.notNegative("lease", lease);
            if (idleAfterMillis != 0) {
                Rules.between(
                        "the time after which idle elements are pruned, in milliseconds,",
                        idleAfterMillis,
                        IDLE_AFTER_MILLIS_MIN,
                        IDLE_AFTER_MILLIS_MAX);
            } else if (retainValues) {
                throw new IllegalArgumentException(
                        "a policy that never prunes retains all values anyway; omit retainValues");
            }
        }

        /** Whether this policy disables pruning. */
        public boolean never() {
            return idleAfterMillis == 0;
        }
    }

    /**
     * Removes the policy of a path, so that the nearest policy above it applies, if any. Does nothing if the path has
     * no policy.
     *
     * @param namespace the namespace
     * @param path the path in the namespace
     * @param lease the lease that protects this command, in the same session; 0 for none
     */
    record RemovePolicy(String namespace, AbsolutePath path, long lease) implements PruneCommand {
        public RemovePolicy {
            Rules.namespace(namespace);
            Rules.notNegative("lease", lease);
        }
    }

    /**
     * Resets the idle time of an element and its ancestors. Fails with NO_SUCH_ELEMENT if the element is not
     * registered. A touch does not change the element, so locks do not block it.
     *
     * @param namespace the namespace
     * @param path the path of the element
     */
    record Touch(String namespace, AbsolutePath path) implements PruneCommand {
        public Touch {
            Rules.namespace(namespace);
        }
    }
}
