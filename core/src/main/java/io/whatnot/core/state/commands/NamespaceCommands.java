package io.whatnot.core.state.commands;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.LockTrace;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.rules.KeyNamespaces;
import io.whatnot.core.state.rules.Namespaces;
import io.whatnot.core.state.rules.Registrations;
import io.whatnot.core.state.rules.Views;
import java.util.List;

/** Creates namespaces, and drops them unless another session holds a lock in them. */
final class NamespaceCommands {
    private NamespaceCommands() {}

    static Result execute(Step step, Request request, NamespaceCommand command) {
        if (step.state.isRecovering()) {
            return step.state.recoveringRefusal();
        }
        return switch (command) {
            case NamespaceCommand.Create create -> create(step, create);
            case NamespaceCommand.CreateForKeys create -> createForKeys(step, create.namespace());
            case NamespaceCommand.Drop drop -> dropAsked(step, request, drop);
        };
    }

    private static Result create(Step step, NamespaceCommand.Create create) {
        if (step.state.elements.hasNamespace(create.namespace())) {
            return new Refused(ErrorCode.NAMESPACE_EXISTS, "namespace " + create.namespace() + " already exists");
        }
        Refused refused = Namespaces.refuseOneMore(step.state, create.namespace());
        if (refused != null) {
            return refused;
        }
        refused = step.state.refuseGrowth();
        if (refused != null) {
            return refused;
        }
        Namespaces.createIfMissing(step, create.namespace());
        return new Result.Done(new Revision(step.revision()));
    }

    private static Result createForKeys(Step step, String namespace) {
        Refused refused = step.state.keys.space(namespace) == null ? step.state.refuseGrowth() : null;
        if (refused == null) {
            refused = KeyNamespaces.create(step, namespace);
        }
        return refused != null ? refused : new Result.Done(new Revision(step.state.revision));
    }

    private static Result dropAsked(Step step, Request request, NamespaceCommand.Drop drop) {
        State state = step.state;
        String namespace = drop.namespace();
        if (!state.elements.hasNamespace(namespace)) {
            return Namespaces.noSuch(namespace);
        }
        if (state.locks.leaseOfAnother(namespace, request.session()).isPresent()) {
            Recalls.recallAgainst(step, namespace, List.of(Target.prefix("/")), Owner.of(request));
            Lease anothers =
                    state.locks.leaseOfAnother(namespace, request.session()).orElseThrow();
            return new Refused(
                    ErrorCode.LOCKED,
                    "namespace " + namespace + " can't be dropped: "
                            + Views.actor(state, anothers.id().session()) + " holds " + anothers.targets() + " in it",
                    new Detail.Blocked(
                            0,
                            List.of(Views.blocker(
                                    state,
                                    new LockTrace.Obstacle(
                                            anothers, null, anothers.targets().get(0))))));
        }
        Refused refused = Endings.refuseToDropCrowded(state, namespace, ErrorCode.TOO_MANY_WAITERS);
        refused = refused != null ? refused : Registrations.refuseManyEvents(state, namespace, AbsolutePath.ROOT);
        if (refused != null) {
            return refused;
        }
        return Endings.dropNamespace(step, request, namespace, Cause.REQUEST);
    }
}
