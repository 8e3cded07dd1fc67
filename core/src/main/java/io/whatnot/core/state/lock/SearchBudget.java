package io.whatnot.core.state.lock;

import io.whatnot.core.model.LeaseCommand;

/**
 * The steps that the searches for one decision may still take. A step is a look at one edge of the wait-for graph. All
 * nodes count alike, so they give up at the same point. {@link CycleSearch} decides what they leave open.
 */
final class SearchBudget {
    /** While few requests wait, a decision has enough steps even if they all conflict with each other. */
    private static final int FEW_REQUESTS = 64;

    private static final int STEPS_MAX_WITH_FEW = 20_000;

    /** Otherwise it has these. No search looks at a larger group of holders or requests. */
    private static final int STEPS_MAX = 500;

    /** When the decisions of an entry have taken so many steps together, each further one gets only a few. */
    private static final int ENTRY_STEPS_MAX = 40_000;

    private static final int STEPS_MIN = 16;

    /** Below feature level 15, what a search leaves open lasts until a request times out. */
    private static final int STEPS_MAX_BELOW_15 = 200_000;

    private final Locks locks;
    private int left;

    SearchBudget(Locks locks) {
        this.locks = locks;
        if (!locks.isBounded()) {
            left = STEPS_MAX_BELOW_15;
        } else if (isEntrySpent(locks)) {
            left = STEPS_MIN;
        } else {
            left = locks.waitingCount() <= FEW_REQUESTS ? STEPS_MAX_WITH_FEW : STEPS_MAX;
        }
    }

    static boolean isEntrySpent(Locks locks) {
        return locks.stepsOfEntry() >= ENTRY_STEPS_MAX;
    }

    /** Takes steps, and returns whether the search may go on. */
    boolean take(int steps) {
        locks.countSteps(steps);
        left -= steps;
        return left >= 0;
    }

    /** Takes the steps for a look at all targets of a request, which only count if it is wide. Returns whether to go on. */
    boolean takeFor(WaitingRequest request) {
        int width = request.targets().size();
        return width <= LeaseCommand.NARROW_TARGETS_MAX || take(width);
    }

    /** Gives up at once before a group of this size that is too large. Returns whether to go on. */
    boolean allows(long size) {
        if (size > Math.min(left, STEPS_MAX) && locks.isBounded()) {
            left = -1;
            return false;
        }
        return true;
    }

    int left() {
        return left;
    }

    boolean isExceeded() {
        return left < 0;
    }
}
