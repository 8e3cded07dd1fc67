package io.whatnot.node.members.elastic.model;

import org.jspecify.annotations.Nullable;

/**
 * The variant of the design that is explored.
 *
 * @param without the rule that is left out
 */
record Design(Bounds bounds, @Nullable Rule without) {
    boolean has(Rule rule) {
        return rule != without;
    }

    boolean allows(World world, Budget budget) {
        return world.spent(budget) < bounds.of(budget);
    }

    /** The epoch that a leader of this generation must have begun. */
    int dueEpoch(Generation generation) {
        return generation.isLossless() && !has(Rule.EPOCH_STAYS_DUE) ? 0 : generation.epoch();
    }

    boolean serves(Member member) {
        return member.hasCommittedInItsTerm()
                && (member.committed.epoch() >= dueEpoch(member.generation) || !has(Rule.EPOCH_BEFORE_SERVING));
    }

    @Override
    public String toString() {
        return (without == null ? "" : "without " + without + ", ") + bounds;
    }
}
