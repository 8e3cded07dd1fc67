package io.whatnot.core.state.commands;

import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Delete;
import io.whatnot.core.model.KeyOperation.Get;
import io.whatnot.core.model.KeyOperation.Put;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.KeyResult.Problem;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.keys.KeyBudget;
import io.whatnot.core.state.keys.KeyPlan;
import io.whatnot.core.state.keys.KeyReads;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.rules.KeyWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link KeyCommand.Write}, wholly or not at all. It decides all conditions and makes all checks before it writes.
 * Only the size of the answer is unknown until then, so only a write that returns keys runs on a copy of the state.
 */
final class KeyOperations {
    private KeyOperations() {}

    static Result write(Step step, Request request, KeySpace space, KeyCommand.Write write) {
        State state = step.state;
        KeyBudget budget = KeyBudget.ofWrite(space);
        KeyPlan plan = new KeyPlan(space, write.operation(), budget);
        Result refused = refuse(step, request, space, plan, budget);
        if (refused != null) {
            return refused;
        }
        boolean isTentative = mayHaveToBeUndone(plan.chosen());
        Step.Output.Mark mark = isTentative ? step.mark() : null;
        Step running = isTentative ? step.attempt() : step;
        KeyResult result = plan.run(operation -> run(running, write.namespace(), operation, budget));
        Refused spent = budget.refusal();
        if (mark != null && spent != null) {
            step.revertTo(mark);
        } else if (mark != null) {
            step.keep(running);
        }
        return spent != null ? spent : new Result.Keyed(state.revision, result);
    }

    private static @Nullable Result refuse(Step step, Request request, KeySpace space, KeyPlan plan, KeyBudget budget) {
        State state = step.state;
        Refused spent = budget.refusal();
        if (spent != null) {
            return spent;
        }
        Problem problem =
                stores(plan.chosen()) && state.isFull() ? Problem.NO_SPACE : plan.problem(space, state.revision);
        if (problem != null) {
            return new Result.Keyed(state.revision, problem);
        }
        Refused locked = KeyLocks.refuse(step, request, space, plan.chosen(), budget);
        return locked != null ? locked : budget.refusal();
    }

    private static boolean stores(List<KeyOperation> operations) {
        for (KeyOperation operation : operations) {
            if (operation instanceof Put) {
                return true;
            }
        }
        return false;
    }

    /** Whether the operations write, and also return keys. The one key that a single put returns always fits. */
    private static boolean mayHaveToBeUndone(List<KeyOperation> operations) {
        boolean writes = false;
        boolean returnsKeys = false;
        for (KeyOperation operation : operations) {
            writes |= operation.mayWrite();
            returnsKeys |= operation instanceof Get
                    || (operation instanceof Delete delete && delete.returnsPrevious())
                    || (operation instanceof Put put && put.returnsPrevious() && operations.size() > 1);
        }
        return writes && returnsKeys;
    }

    private static KeyResult run(Step step, String namespace, KeyOperation operation, KeyBudget budget) {
        KeySpace space = Objects.requireNonNull(step.state.keys.space(namespace));
        if (operation instanceof Put put) {
            return put(step, space, put, budget);
        }
        if (operation instanceof Delete delete) {
            return delete(step, space, delete, budget);
        }
        return KeyReads.get(space, (Get) operation, step.state.revision, budget);
    }

    private static KeyResult put(Step step, KeySpace space, Put put, KeyBudget budget) {
        KeyRecord kept = put.keepsValue() || put.keepsLease() ? space.get(put.key()) : null;
        KeyChange change = KeyWrites.put(
                step,
                space.name(),
                put.key(),
                kept != null && put.keepsValue() ? kept.value() : put.value(),
                kept != null && put.keepsLease() ? kept.lease() : put.lease());
        KeyRecord previous = put.returnsPrevious() ? change.before() : null;
        return new KeyResult.Stored(change.revision(), previous == null ? null : budget.answer(previous));
    }

    private static KeyResult delete(Step step, KeySpace space, Delete delete, KeyBudget budget) {
        List<KeyRecord> records = new ArrayList<>(space.count(delete.range()));
        space.records(delete.range()).forEachRemaining(records::add);
        for (KeyRecord record : records) {
            KeyWrites.delete(step, space.name(), record.key());
            if (delete.returnsPrevious()) {
                budget.answer(record);
            }
        }
        return new KeyResult.Deleted(
                step.state.revision, records.size(), delete.returnsPrevious() ? records : List.of());
    }
}
