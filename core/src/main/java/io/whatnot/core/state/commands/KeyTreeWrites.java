package io.whatnot.core.state.commands;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyPaths;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.KeyRevision;
import io.whatnot.core.state.Settings;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.rules.KeyTree;
import io.whatnot.core.state.rules.KeyWrites;
import io.whatnot.core.state.rules.Registrations;
import io.whatnot.core.state.rules.Trees;
import io.whatnot.core.state.rules.Views;
import io.whatnot.core.state.tree.Elements;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Executes the commands of elements in a key namespace. They change the key of their path, and never its parents. */
final class KeyTreeWrites {
    private KeyTreeWrites() {}

    static Result execute(Step step, Request request, KeySpace space, ElementCommand command, Target changed) {
        Refused refused = refuseUnsupported(command);
        if (refused == null) {
            refused = LockGuard.refuseMutation(step, request, space.name(), command.lease(), List.of(changed));
        }
        if (refused != null) {
            return refused;
        }
        step.changesKeysFor(Cause.REQUEST, Views.actor(step.state, request.session()));
        if (command instanceof ElementCommand.Delete delete) {
            return delete(step, space, delete);
        }
        if (command instanceof ElementCommand.PutKey put) {
            return put(step, space, put.key(), put.value());
        }
        Key key = KeyPaths.keyOf(command.path());
        if (command instanceof ElementCommand.Put put) {
            refused = key == null ? noKey(put) : refuseUnless(put.condition(), space, put.path());
            return refused != null ? refused : put(step, space, Objects.requireNonNull(key), put.value());
        }
        if (command instanceof ElementCommand.Register register) {
            return register(step, space, register, key);
        }
        throw new AssertionError(command);
    }

    /** The refusal of something that only a namespace of elements has. */
    static Refused unsupported(String namespace, String what, String instead) {
        return new Refused(
                ErrorCode.UNSUPPORTED,
                "namespace " + namespace + " holds the keys of etcd's API, so it has no " + what + "; " + instead
                        + ", or use another namespace");
    }

    private static @Nullable Refused refuseUnsupported(ElementCommand command) {
        if (command instanceof ElementCommand.RegisterUnique) {
            return unsupported(command.namespace(), "unique children", "choose the name yourself");
        }
        if (command instanceof ElementCommand.Put put && put.parents() == ElementCommand.Parents.REQUIRED) {
            return unsupported(put.namespace(), "parents", "compare the other key in a transaction");
        }
        if (command instanceof ElementCommand.Put put && put.adds()) {
            return unsupported(put.namespace(), "counters", "put the sum with a condition");
        }
        if (command instanceof ElementCommand.Put put && (put.ephemeral() || put.ttlMillis() != 0)) {
            return unsupported(
                    put.namespace(),
                    put.ephemeral() ? "ephemeral elements" : "elements with a ttl",
                    "put " + put.path() + " with a lease of an etcd client");
        }
        return null;
    }

    private static Refused noKey(ElementCommand command) {
        AbsolutePath path = command.path();
        AbsolutePath meant = KeyPaths.pathOf(Key.of(path.toString()));
        return new Refused(
                ErrorCode.INVALID_PATH,
                "namespace " + command.namespace() + " holds the keys of etcd's API, and no key has the path " + path
                        + (meant == null
                                ? "; write % as %25, and escape no other printable character"
                                : "; the key \"" + path + "\" has the path " + meant));
    }

    private static @Nullable Refused refuseUnless(Condition condition, KeySpace space, AbsolutePath path) {
        return condition.equals(Condition.NONE)
                ? null
                : Elements.refuseUnless(condition, path, KeyTree.get(space, path));
    }

    private static Result register(Step step, KeySpace space, ElementCommand.Register register, @Nullable Key key) {
        if (key == null && !register.path().isRoot()) {
            return noKey(register);
        }
        if (key != null && space.get(key) == null && put(step, space, key, Value.NONE) instanceof Refused refused) {
            return refused;
        }
        return new Result.Done(new Revision(step.state.revision));
    }

    /** Like a put of an etcd client without a lease, this takes the key from its key lease. */
    private static Result put(Step step, KeySpace space, Key key, Value value) {
        KeyRecord before = space.get(key);
        Refused full = before == null || bytes(value) > bytes(before.value()) ? step.state.refuseGrowth() : null;
        if (full != null) {
            return full;
        }
        KeyChange change = KeyWrites.put(step, space.name(), key, value, 0);
        return new Result.Written(
                new Revision(change.revision()),
                Objects.requireNonNull(change.after()).version());
    }

    private static int bytes(Value value) {
        return value.size() + value.contentType().length();
    }

    /** A key is no parent, so it can be deleted while keys below it remain. */
    private static Result delete(Step step, KeySpace space, ElementCommand.Delete delete) {
        AbsolutePath path = delete.path();
        Key key = KeyPaths.keyOf(path);
        List<KeyRange> ranges =
                delete.recursive() ? KeyTree.subtree(path) : key == null ? List.of() : List.of(KeyRange.of(key));
        if (ranges.isEmpty()) {
            return noKey(delete);
        }
        int count = ranges.stream().mapToInt(space::count).sum();
        if (count == 0 && !path.isRoot()) {
            return new Refused(
                    ErrorCode.NO_SUCH_ELEMENT,
                    path + " is not a key in namespace " + space.name()
                            + (delete.recursive() ? "" : "; a recursive delete removes the keys below a path"));
        }
        Refused refused = Elements.refuseUnless(delete.condition(), path, Trees.get(step.state, space.name(), path));
        if (refused != null) {
            return refused;
        }
        Settings settings = step.state.settings;
        List<KeyRecord> records = new ArrayList<>();
        if (count <= settings.eventsMax()) {
            ranges.forEach(range -> space.records(range).forEachRemaining(records::add));
        }
        long eventBytes = records.stream()
                .mapToLong(record -> KeyRevision.bytes(new KeyChange(0, null, record)))
                .sum();
        if (count > settings.eventsMax() || (count > 1 && eventBytes > settings.eventBytesMax())) {
            return Registrations.tooManyEvents(settings, path, count);
        }
        records.forEach(record -> KeyWrites.delete(step, space.name(), record.key()));
        return new Result.Deleted(new Revision(step.state.revision), count);
    }
}
