package io.whatnot.core.state.keys;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Branch;
import io.whatnot.core.model.KeyOperation.Delete;
import io.whatnot.core.model.KeyOperation.Get;
import io.whatnot.core.model.KeyOperation.Put;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.KeyResult.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An operation with all its conditions decided, before anything is written. It knows the gets, puts and deletes that
 * will run, so they can all be checked first.
 */
public final class KeyPlan {
    private final KeyOperation operation;
    private final List<KeyOperation> chosen = new ArrayList<>(2);
    /** For each branch that runs, in the order in which they begin: whether its conditions held. */
    private final List<Boolean> held = new ArrayList<>(1);

    private int branchesRun;

    public KeyPlan(KeySpace space, KeyOperation operation, KeyBudget budget) {
        this.operation = operation;
        choose(space, operation, budget);
    }

    private void choose(KeySpace space, KeyOperation next, KeyBudget budget) {
        if (!(next instanceof Branch branch)) {
            chosen.add(next);
            return;
        }
        boolean holds = true;
        for (KeyComparison condition : branch.conditions()) {
            holds = holds && KeyReads.holds(space, condition, budget);
        }
        held.add(holds);
        for (KeyOperation inner : holds ? branch.then() : branch.otherwise()) {
            choose(space, inner, budget);
        }
    }

    /** The gets, puts and deletes that will run, in order. */
    public List<KeyOperation> chosen() {
        return chosen;
    }

    /**
     * The first rule of keys that the plan breaks, or null. The order of the checks is etcd's.
     *
     * @param revision the cluster's revision
     */
    public @Nullable Problem problem(KeySpace space, long revision) {
        if (chosen.size() > 1 && changesAKeyTwice()) {
            return Problem.DUPLICATE_KEY;
        }
        for (KeyOperation each : chosen) {
            if (each instanceof Put put) {
                boolean lacksKey = (put.keepsValue() || put.keepsLease()) && space.get(put.key()) == null;
                boolean lacksLease = put.lease() != 0 && space.lease(put.lease()) == null;
                if (lacksLease && (!lacksKey || operation instanceof Put)) { // only a branch checks the key first
                    return Problem.NO_SUCH_LEASE;
                }
                if (lacksKey) {
                    return Problem.NO_SUCH_KEY;
                }
            }
        }
        for (KeyOperation each : chosen) {
            if (each instanceof Get get && get.revision() != 0) {
                if (get.revision() > revision) {
                    return Problem.FUTURE_REVISION;
                }
                if (get.revision() < space.history().oldestRevision()) {
                    return Problem.COMPACTED;
                }
            }
        }
        return null;
    }

    /** Deletes may overlap each other: the later one does not find the key. */
    private boolean changesAKeyTwice() {
        NavigableSet<Key> stored = new TreeSet<>();
        for (KeyOperation each : chosen) {
            if (each instanceof Put put && !stored.add(put.key())) {
                return true;
            }
        }
        for (KeyOperation each : chosen) {
            if (each instanceof Delete delete) {
                Key lowest = stored.ceiling(delete.range().from());
                if (lowest != null && delete.range().contains(lowest)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Runs the chosen operations with the function, and nests their results as the branches are nested. */
    public KeyResult run(Function<KeyOperation, KeyResult> runOne) {
        branchesRun = 0;
        return run(operation, runOne);
    }

    private KeyResult run(KeyOperation next, Function<KeyOperation, KeyResult> runOne) {
        if (!(next instanceof Branch branch)) {
            return runOne.apply(next);
        }
        boolean holds = held.get(branchesRun++);
        List<KeyOperation> list = holds ? branch.then() : branch.otherwise();
        List<KeyResult> results = new ArrayList<>(list.size());
        for (KeyOperation inner : list) {
            results.add(run(inner, runOne));
        }
        return new KeyResult.Branched(holds, results);
    }
}
