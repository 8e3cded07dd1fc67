package io.whatnot.core.state.commands;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Counts;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.TopicPaths;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.rules.Namespaces;
import io.whatnot.core.state.rules.RecoveryRules;
import io.whatnot.core.state.rules.Registrations;
import io.whatnot.core.state.tree.Element;
import io.whatnot.core.state.tree.Elements;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Registers, writes and deletes elements, unless another owner's lock forbids it. */
final class ElementCommands {
    /** A session may have this many times more ephemeral elements than locks, which must all end in one revision. */
    private static final int EPHEMERALS_PER_OWNED = 20;

    /** Readers would keep old values if a full namespace stopped the writers of their caches. */
    private static final int RESERVE_FOR_CACHES = 10_000;

    private ElementCommands() {}

    static Result execute(Step step, Request request, ElementCommand command) {
        if (step.state.isRecovering()) {
            Refused recovering = RecoveryRules.refuseChange(
                    step.state, request, command.namespace(), command.lease(), changed(command));
            if (recovering != null) {
                return recovering;
            }
        }
        KeySpace keys = step.state.keys.space(command.namespace());
        if (keys != null) {
            return KeyTreeWrites.execute(step, request, keys, command, changed(command));
        }
        if (command instanceof ElementCommand.PutKey put) {
            return new Refused(
                    ErrorCode.UNSUPPORTED,
                    "namespace " + put.namespace() + " does not hold the keys of etcd's API, so it can't store the key "
                            + put.key() + "; import it into the namespace that the setting etcd.namespace names");
        }
        if (command instanceof ElementCommand.Delete && !step.state.elements.hasNamespace(command.namespace())) {
            return Namespaces.noSuch(command.namespace());
        }
        Refused refused = Namespaces.refuseUse(step.state, command.namespace());
        if (refused != null) {
            return refused;
        }
        return switch (command) {
            case ElementCommand.Put put -> put(step, request, put);
            case ElementCommand.Register register -> register(step, request, register);
            case ElementCommand.RegisterUnique unique -> registerUnique(step, request, unique);
            case ElementCommand.Delete delete -> delete(step, request, delete);
            case ElementCommand.PutKey _ -> throw new AssertionError(command);
        };
    }

    /** The target that a command changes, as far as it is known before execution. */
    private static Target changed(ElementCommand command) {
        boolean below = command instanceof ElementCommand.RegisterUnique
                || (command instanceof ElementCommand.Delete delete && delete.recursive());
        return new Target(command.path(), below ? Scope.PREFIX : Scope.ELEMENT, Mode.EXCLUSIVE);
    }

    private static Result register(Step step, Request request, ElementCommand.Register register) {
        State state = step.state;
        String namespace = register.namespace();
        AbsolutePath path = register.path();
        Elements.Placed closest = state.elements.closest(namespace, path);
        List<AbsolutePath> missing = Elements.missing(closest.path(), path);
        Refused refused = refuseWrite(step, request, register, path, closest, missing);
        if (refused != null) {
            return refused;
        }
        if (missing.isEmpty() && !path.isRoot() && closest.element().isTemporaryParent()) {
            makePermanent(step, request, namespace, closest);
        }
        Namespaces.createIfMissing(step, namespace);
        addAll(step, request, namespace, missing);
        return new Result.Done(new Revision(state.revision));
    }

    private static void makePermanent(Step step, Request request, String namespace, Elements.Placed parent) {
        Element before = parent.element();
        Actor actor = step.state.sessions.require(request.session()).actor();
        Element element =
                new Element(Value.NONE, before.version() + 1, before.createRevision(), step.revision(), actor, 0, 0, 0);
        step.state.elements.put(namespace, parent.path(), element);
        step.element(namespace, parent.path(), Change.EDITED, Cause.REQUEST, actor, element, before);
    }

    private static Result registerUnique(Step step, Request request, ElementCommand.RegisterUnique unique) {
        AbsolutePath path = freeChild(step, unique);
        Result result = put(
                step,
                request,
                new ElementCommand.Put(
                        unique.namespace(),
                        path,
                        unique.value(),
                        unique.ttlMillis(),
                        unique.ephemeral(),
                        ElementCommand.Condition.NONE,
                        unique.lease(),
                        unique.parents(),
                        false));
        return result instanceof Result.Written written ? new Result.Registered(written.revision(), path) : result;
    }

    /** An unused child path. If a client guessed the revision and took the name, the next index is used. */
    private static AbsolutePath freeChild(Step step, ElementCommand.RegisterUnique unique) {
        Revision next = new Revision(step.nextRevision());
        int index = 0;
        AbsolutePath child = unique.child(next, index);
        while (step.state.elements.get(unique.namespace(), child) != null) {
            child = unique.child(next, ++index);
        }
        return child;
    }

    private static Result put(Step step, Request request, ElementCommand.Put put) {
        State state = step.state;
        String namespace = put.namespace();
        AbsolutePath path = put.path();
        Refused tooLarge = refuseValue(state, path, put.value());
        if (tooLarge != null) {
            return tooLarge;
        }
        Elements.Placed closest = state.elements.closest(namespace, path);
        List<AbsolutePath> missing = Elements.missing(closest.path(), path);
        if (put.parents() == ElementCommand.Parents.REQUIRED && missing.size() > 1) {
            return Elements.noParent(path);
        }
        Refused refused = refuseWrite(step, request, put, path, closest, missing);
        if (refused == null) {
            refused = state.elements.refuseUnless(put.condition(), namespace, path);
        }
        if (refused == null) {
            refused = state.elements.refusePassing(namespace, path, put.ttlMillis() != 0 || put.ephemeral());
        }
        Element before = missing.isEmpty() ? closest.element() : null;
        if (refused == null && put.ephemeral()) {
            refused = refuseEphemeral(state, request.session(), before);
        }
        Value value = put.value();
        if (refused == null && put.adds()) {
            OptionalLong sum = Counts.sum(before == null ? Value.NONE : before.value(), value);
            value = Counts.valueOf(sum.orElse(0));
            refused = sum.isEmpty() ? Counts.refusal(path) : refuseValue(state, path, value);
        }
        Element element = written(step, request, put, value, before, step.nextRevision());
        if (refused == null && before != null && Elements.bytes(path, element) > Elements.bytes(path, before)) {
            refused = state.refuseGrowth();
        }
        if (refused != null) {
            return refused;
        }

        Namespaces.createIfMissing(step, namespace);
        long revision = step.revision();
        Actor actor = state.sessions.require(request.session()).actor();
        for (AbsolutePath parent : missing) {
            if (parent.depth() < path.depth()) {
                boolean isTemporary = put.parents() == ElementCommand.Parents.TEMPORARY || isMessage(state, put);
                add(step, isTemporary ? Actor.CLUSTER : actor, namespace, parent);
            }
        }
        if (path.isRoot()) { // the root of a new namespace was created just above
            before = state.elements.get(namespace, path);
            element = written(step, request, put, value, before, revision);
        }
        if (before != null) {
            Registrations.forget(state, namespace, path, before);
        }
        state.elements.put(namespace, path, element);
        Registrations.remember(state, namespace, path, element);
        step.element(
                namespace, path, before == null ? Change.ADDED : Change.EDITED, Cause.REQUEST, actor, element, before);
        return new Result.Written(new Revision(revision), element.version());
    }

    private static boolean isMessage(State state, ElementCommand command) {
        return state.level() >= FeatureLevel.FOURTEENTH
                && command instanceof ElementCommand.Put put
                && TopicPaths.isMessage(put.path(), put.ttlMillis());
    }

    /** The element as it is after the put. */
    private static Element written(
            Step step, Request request, ElementCommand.Put put, Value value, @Nullable Element before, long revision) {
        boolean staysTemporary = put.parents() == ElementCommand.Parents.TEMPORARY
                && value.equals(Value.NONE)
                && before != null
                && before.isTemporaryParent()
                && !put.path().isRoot();
        return new Element(
                value,
                before == null ? 1 : before.version() + 1,
                before == null ? revision : before.createRevision(),
                revision,
                staysTemporary
                        ? Actor.CLUSTER
                        : step.state.sessions.require(request.session()).actor(),
                put.ttlMillis(),
                put.ttlMillis() == 0 ? 0 : step.now() + put.ttlMillis(),
                put.ephemeral() ? request.session() : 0);
    }

    private static Result delete(Step step, Request request, ElementCommand.Delete delete) {
        State state = step.state;
        String namespace = delete.namespace();
        AbsolutePath path = delete.path();
        Target target = new Target(path, delete.recursive() ? Scope.PREFIX : Scope.ELEMENT, Mode.EXCLUSIVE);
        Refused refused = LockGuard.refuseMutation(step, request, namespace, delete.lease(), List.of(target));
        if (refused != null) {
            return refused;
        }
        if (state.elements.get(namespace, path) == null) {
            return new Refused(ErrorCode.NO_SUCH_ELEMENT, path + " is not registered in namespace " + namespace);
        }
        refused = state.elements.refuseUnless(delete.condition(), namespace, path);
        if (refused != null) {
            return refused;
        }
        int below = state.elements.countBelow(namespace, path);
        if (below > 0 && !delete.recursive()) {
            return new Refused(
                    ErrorCode.HAS_CHILDREN,
                    path + " has " + below + " elements below it; delete them first, or delete it recursively");
        }
        refused = Registrations.refuseManyEvents(state, namespace, path);
        if (refused != null) {
            return refused;
        }
        Actor actor = state.sessions.require(request.session()).actor();
        int deleted = Registrations.deleteAll(step, namespace, path, Cause.REQUEST, actor);
        if (state.level() >= FeatureLevel.FIFTEENTH) {
            Registrations.deleteTemporaryParents(step, namespace, path, Cause.REQUEST);
        }
        return new Result.Deleted(new Revision(state.revision), deleted);
    }

    private static @Nullable Refused refuseWrite(
            Step step,
            Request request,
            ElementCommand command,
            AbsolutePath path,
            Elements.Placed closest,
            List<AbsolutePath> missing) {
        State state = step.state;
        String namespace = command.namespace();
        List<AbsolutePath> guarded = isMessage(state, command) ? List.of() : missing;
        Refused refused = LockGuard.refuseMutation(
                step, request, namespace, command.lease(), LockGuard.elementTargets(path, guarded));
        if (refused == null && !missing.isEmpty()) {
            refused = Elements.refuseBelowPassing(closest, path);
        }
        int count = state.elements.count(namespace);
        int reserve = state.level() >= FeatureLevel.FIFTEENTH && CachePaths.isOfWrite(path) ? RESERVE_FOR_CACHES : 0;
        if (refused == null && !missing.isEmpty() && count + missing.size() - reserve > state.settings.elementsMax()) {
            return new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "namespace " + namespace + " has " + count + " elements; with " + path
                            + " there would be more than " + state.settings.elementsMax() + " (setting elementsMax)");
        }
        if (refused == null && !missing.isEmpty()) {
            refused = state.refuseGrowth();
        }
        return refused;
    }

    private static @Nullable Refused refuseValue(State state, AbsolutePath path, Value value) {
        return value.size() <= state.settings.valueBytesMax()
                ? null
                : new Refused(
                        ErrorCode.RESOURCE_EXHAUSTED,
                        "the value for " + path + " has " + value.size() + " bytes, but may have at most "
                                + state.settings.valueBytesMax() + " (setting valueBytesMax)");
    }

    private static @Nullable Refused refuseEphemeral(State state, long session, @Nullable Element before) {
        boolean isMore = before == null || before.ephemeralSession() != session;
        if (state.level() >= FeatureLevel.FIFTEENTH) {
            int count = state.sessions.require(session).ephemerals().size();
            return isMore && count >= EPHEMERALS_PER_OWNED * state.settings.ownedMax()
                    ? new Refused(
                            ErrorCode.RESOURCE_EXHAUSTED,
                            "session " + session + " has " + count + " ephemeral elements, which is the limit ("
                                    + EPHEMERALS_PER_OWNED + " times the setting ownedMax); delete some first")
                    : null;
        }
        int owned = state.sessions.require(session).owned();
        if (isMore && owned >= state.settings.ownedMax()) {
            return new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "session " + session + " owns " + owned + " locks, queued requests and ephemeral elements,"
                            + " which is the limit (setting ownedMax); release some first");
        }
        return null;
    }

    private static void addAll(Step step, Request request, String namespace, List<AbsolutePath> missing) {
        Actor actor = step.state.sessions.require(request.session()).actor();
        missing.forEach(path -> add(step, actor, namespace, path));
    }

    private static void add(Step step, Actor actor, String namespace, AbsolutePath path) {
        Element element = new Element(Value.NONE, 1, step.revision(), step.revision(), actor, 0, 0, 0);
        step.state.elements.put(namespace, path, element);
        step.element(namespace, path, Change.ADDED, Cause.REQUEST, actor, element, null);
    }
}
