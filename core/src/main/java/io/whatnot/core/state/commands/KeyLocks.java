package io.whatnot.core.state.commands;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyPaths;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.keys.KeyBudget;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.lock.Owner;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Protects keys from key commands while their paths are locked. These commands have no session, so they own no lock. */
final class KeyLocks {
    private final Step step;
    private final Request request;
    private final KeySpace space;
    private final KeyBudget budget;
    private @Nullable Refused first;

    private KeyLocks(Step step, Request request, KeySpace space, KeyBudget budget) {
        this.step = step;
        this.request = request;
        this.space = space;
        this.budget = budget;
    }

    /**
     * Refuses operations that would change a locked key; null if they would not, or if the budget is spent. It goes on after a
     * key that only cached leases block, so that one attempt recalls the leases of all keys.
     */
    static @Nullable Refused refuse(
            Step step, Request request, KeySpace space, List<KeyOperation> operations, KeyBudget budget) {
        if (!step.state.locks.isAnyHeldIn(space.name())) {
            return null;
        }
        KeyLocks locks = new KeyLocks(step, request, space, budget);
        for (KeyOperation operation : operations) {
            if (!locks.check(operation)) {
                break;
            }
        }
        return locks.first;
    }

    /** Like the other checks, returns whether to go on. */
    private boolean check(KeyOperation operation) {
        if (operation instanceof KeyOperation.Put put) {
            return check(put.key());
        }
        return !(operation instanceof KeyOperation.Delete delete) || check(delete.range());
    }

    private boolean check(KeyRange range) {
        Target all = new Target(KeyPaths.containing(range), Scope.PREFIX, Mode.EXCLUSIVE);
        if (!step.state.locks.isHeldAgainst(space.name(), List.of(all), Owner.of(request))) {
            return true;
        }
        for (Iterator<KeyRecord> records = space.records(range); records.hasNext() && budget.look(); ) {
            if (!check(records.next().key())) {
                return false;
            }
        }
        return true;
    }

    private boolean check(Key key) {
        Refused refused = LockGuard.refuseMutation(
                step, request, space.name(), 0, LockGuard.elementTargets(KeyPaths.deciding(key), List.of()));
        first = first != null ? first : refused;
        return refused == null || LeaseCommand.mayPassAfterRecall(refused);
    }
}
