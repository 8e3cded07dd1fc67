package io.whatnot.core.state.commands;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.rules.Namespaces;
import io.whatnot.core.state.rules.Pruning;
import io.whatnot.core.state.rules.RecoveryRules;
import io.whatnot.core.state.tree.Policies.Policy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sets and removes the policies by which idle elements are pruned, and touches elements. */
final class PruneCommands {
    private PruneCommands() {}

    static Result execute(Step step, Request request, PruneCommand command) {
        if (step.state.keys.space(command.namespace()) != null) {
            return KeyTreeWrites.unsupported(
                    command.namespace(), "pruning", "let keys expire with the leases of an etcd client");
        }
        return switch (command) {
            case PruneCommand.SetPolicy set -> set(step, request, set);
            case PruneCommand.RemovePolicy remove -> remove(step, request, remove);
            case PruneCommand.Touch touch -> touch(step, touch);
        };
    }

    private static Result set(Step step, Request request, PruneCommand.SetPolicy set) {
        State state = step.state;
        String namespace = set.namespace();
        Refused refused = refuseChange(state, request, set, set.lease());
        if (refused == null) {
            refused = Namespaces.refuseUse(state, namespace);
        }
        if (refused == null) {
            refused = LockGuard.refuseMutation(step, request, namespace, set.lease(), List.of(target(set)));
        }
        Policy before = state.policies.at(namespace, set.path());
        if (refused == null && before == null) {
            refused = refuseOneMore(state, set);
        }
        if (refused != null) {
            return refused;
        }
        if (before != null
                && before.idleAfterMillis() == set.idleAfterMillis()
                && before.retainValues() == set.retainValues()
                && !state.isBroken(Pruning.deadlineOf(namespace, set.path(), before))) {
            return new Result.Done(new Revision(state.revision));
        }
        Namespaces.createIfMissing(step, namespace);
        Pruning.forget(state, namespace, set.path());
        long due = set.never() ? 0 : step.now() + set.idleAfterMillis();
        Pruning.put(
                state,
                namespace,
                set.path(),
                new Policy(set.idleAfterMillis(), set.retainValues(), step.now(), due, null, 0));
        return new Result.Done(new Revision(step.revision()));
    }

    private static Result remove(Step step, Request request, PruneCommand.RemovePolicy remove) {
        State state = step.state;
        String namespace = remove.namespace();
        AbsolutePath path = remove.path();
        Refused refused = refuseChange(state, request, remove, remove.lease());
        if (refused == null && !state.elements.hasNamespace(namespace)) {
            refused = Namespaces.noSuch(namespace);
        }
        if (refused == null) {
            refused = LockGuard.refuseMutation(step, request, namespace, remove.lease(), List.of(target(remove)));
        }
        if (refused != null) {
            return refused;
        }
        if (state.policies.at(namespace, path) == null) {
            return new Result.Done(new Revision(state.revision));
        }
        Pruning.forget(state, namespace, path);
        sweepSoon(state, namespace, path);
        return new Result.Done(new Revision(step.revision()));
    }

    private static Result touch(Step step, PruneCommand.Touch touch) {
        State state = step.state;
        if (!state.elements.hasNamespace(touch.namespace())) {
            return Namespaces.noSuch(touch.namespace());
        }
        if (state.elements.get(touch.namespace(), touch.path()) == null) {
            return new Refused(
                    ErrorCode.NO_SUCH_ELEMENT,
                    touch.path() + " is not registered in namespace " + touch.namespace()
                            + ": register it, or put its value again, if it was pruned");
        }
        state.noteActivity(touch.namespace(), touch.path(), false);
        return new Result.Done(new Revision(state.revision));
    }

    private static Target target(PruneCommand command) {
        return new Target(command.path(), Scope.PREFIX, Mode.EXCLUSIVE);
    }

    private static @Nullable Refused refuseChange(State state, Request request, PruneCommand command, long lease) {
        return RecoveryRules.refuseChange(state, request, command.namespace(), lease, target(command));
    }

    private static @Nullable Refused refuseOneMore(State state, PruneCommand.SetPolicy set) {
        int count = state.policies.in(set.namespace()).size();
        if (count >= PruneCommand.POLICIES_MAX) {
            return new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "namespace " + set.namespace() + " has " + count + " pruning policies, which is the limit, so "
                            + set.path() + " can't get one; remove some, or set one policy on a common ancestor");
        }
        return state.refuseGrowth();
    }

    /** Schedules a sweep for the ancestor's policy, which applies again to elements that may already be idle. */
    private static void sweepSoon(State state, String namespace, AbsolutePath path) {
        OrderedMap.Entry<AbsolutePath, Policy> above = state.policies.inForce(namespace, path);
        if (above != null && !above.value().never()) {
            Pruning.forget(state, namespace, above.key());
            Pruning.put(state, namespace, above.key(), above.value().startingAt(state.timeMillis + 1));
        }
    }
}
