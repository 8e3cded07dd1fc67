package io.whatnot.core.model;

/**
 * The effective pruning policy of an element.
 *
 * @param policy the path of the policy: the element itself, or its nearest ancestor with a policy
 * @param idleAfterMillis how long the element is idle before it is removed; 0 for never
 * @param retainValues whether it stays while it holds a value
 * @param idleMillis the element's idle time when the answering node last applied an entry; at most the cluster time
 *     elapsed since the policy was set
 */
public record PruneView(AbsolutePath policy, long idleAfterMillis, boolean retainValues, long idleMillis) {
    public PruneView {
        Rules.notNegative("idleAfterMillis", idleAfterMillis);
        Rules.notNegative("idleMillis", idleMillis);
    }

    /** Whether the element is never pruned. */
    public boolean never() {
        return idleAfterMillis == 0;
    }
}
