package io.whatnot.core.state;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyPaths;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.keys.KeyBudget;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.lock.Owner;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Protects keys from key commands while their paths are locked. These commands have no session, so they own no lock. */
final class KeyLocks {
    private KeyLocks() {}

    /** Refuses operations that would change a locked key; null if they would not, or if the budget is spent. */
    static @Nullable Refused refuse(
            Step step, Request request, KeySpace space, List<KeyOperation> operations, KeyBudget budget) {
        if (!step.state.locks.isAnyHeldIn(space.name())) {
            return null;
        }
        for (KeyOperation operation : operations) {
            Refused refused = null;
            if (operation instanceof KeyOperation.Put put) {
                refused = refuseChange(step, request, space, put.key());
            } else if (operation instanceof KeyOperation.Delete delete) {
                refused = refuseDelete(step, request, space, delete.range(), budget);
            }
            if (refused != null) {
                return refused;
            }
        }
        return null;
    }

    private static @Nullable Refused refuseDelete(
            Step step, Request request, KeySpace space, KeyRange range, KeyBudget budget) {
        Target all = new Target(KeyPaths.containing(range), Scope.PREFIX, Mode.EXCLUSIVE);
        if (!step.state.locks.isHeldAgainst(space.name(), List.of(all), Owner.of(request))) {
            return null;
        }
        for (Iterator<KeyRecord> records = space.records(range); records.hasNext() && budget.look(); ) {
            Refused refused = refuseChange(step, request, space, records.next().key());
            if (refused != null) {
                return refused;
            }
        }
        return null;
    }

    private static @Nullable Refused refuseChange(Step step, Request request, KeySpace space, Key key) {
        return LockGuard.refuseMutation(
                step, request, space.name(), 0, LockGuard.elementTargets(KeyPaths.deciding(key), List.of()));
    }
}
