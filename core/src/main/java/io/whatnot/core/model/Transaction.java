package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import io.whatnot.core.annotation.PublicApi;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An atomic, conditional list of operations on elements. It runs {@code then} if every compare matches, and
 * {@code otherwise} if not, in one revision. If an operation is refused, the whole transaction is refused and has no
 * effect. Operations run in order, and each sees the changes of earlier operations. Each is checked against the locks
 * of other owners like a standalone command.
 *
 * <p>Operations in the same list must not conflict on a path, so that the result does not depend on an order that is
 * easy to overlook:
 *
 * <ul>
 *   <li>no two of put, register and delete are about the same path;
 *   <li>nothing is put or registered at or below a path that is deleted, and nothing is deleted below a path that is deleted
 *       recursively. Children that are deleted before their parent, one by one, are in no conflict.
 * </ul>
 *
 * <p>Requires {@link FeatureLevel#TRANSACTIONS}.
 *
 * @param namespace the namespace
 * @param compares the conditions; an empty list always matches
 * @param then the operations to run if all compares match
 * @param otherwise the operations to run if a compare does not match
 */
@Internal
public record Transaction(String namespace, List<Compare> compares, List<Operation> then, List<Operation> otherwise)
        implements Command {
    /** The maximum number of operations in both lists together; also the maximum number of compares. */
    public static final int OPERATIONS_MAX = 128;
    /** The maximum total bytes of paths, values and content types; also limits the elements that gets return. */
    public static final int BYTES_MAX = 1 << 20;

    public Transaction {
        Rules.namespace(namespace);
        compares = List.copyOf(compares);
        then = List.copyOf(then);
        otherwise = List.copyOf(otherwise);
        Rules.between("number of compares", compares.size(), 0, OPERATIONS_MAX);
        Rules.between("number of operations", then.size() + otherwise.size(), 0, OPERATIONS_MAX);
        long bytes = 0;
        for (Compare compare : compares) {
            bytes += compare.bytes();
        }
        for (List<Operation> operations : List.of(then, otherwise)) {
            for (Operation operation : operations) {
                bytes += operation.bytes();
                requireIn(namespace, operation);
            }
        }
        if (bytes > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the transaction has " + bytes + " bytes of paths and values, but may have at" + " most "
                            + BYTES_MAX + "; write large values one by one");
        }
        requireNoConflict("then", then);
        requireNoConflict("otherwise", otherwise);
    }

    @Override
    public int minLevel() {
        return Math.max(minLevel(then), minLevel(otherwise));
    }

    private static int minLevel(List<Operation> operations) {
        int level = FeatureLevel.TRANSACTIONS;
        for (Operation operation : operations) {
            if (operation instanceof Operation.Change change) {
                level = Math.max(level, change.command.minLevel());
            }
        }
        return level;
    }

    /** A condition of a transaction. */
    @PublicApi
    public sealed interface Compare {
        /** The path of the compared element; null if this compare checks a lease. */
        @Nullable
        AbsolutePath path();

        /** The bytes of its path and value. */
        private long bytes() {
            AbsolutePath path = path();
            return (path == null ? 0 : length(path)) + (this instanceof ValueIs is ? Transaction.bytes(is.value) : 0);
        }

        /**
         * The element is registered and holds that value: the same bytes of the same content type.
         *
         * @param path the path of the element
         * @param value the expected value
         */
        record ValueIs(AbsolutePath path, Value value) implements Compare {}

        /**
         * The element has that version.
         *
         * @param path the path of the element
         * @param version its version; 0: it is not registered
         */
        record VersionIs(AbsolutePath path, long version) implements Compare {
            public VersionIs {
                Rules.notNegative("version", version);
            }
        }

        /**
         * The element's last change was at that revision.
         *
         * @param path the path of the element
         * @param modRevision that revision; 0: it is not registered
         */
        record ModRevisionIs(AbsolutePath path, long modRevision) implements Compare {
            public ModRevisionIs {
                Rules.notNegative("modRevision", modRevision);
            }
        }

        /**
         * The element is registered, or is not.
         *
         * @param path the path of the element
         * @param registered true if the element must be registered, false if it must be absent
         */
        record Registered(AbsolutePath path, boolean registered) implements Compare {}

        /**
         * The lease is held. It may belong to any session.
         *
         * @param lease the lease id
         */
        record Held(LeaseId lease) implements Compare {
            public Held {
                Rules.between("session of a lease", lease.session(), 1, Long.MAX_VALUE);
                Rules.between("sequence of a lease", lease.sequence(), 1, Long.MAX_VALUE);
            }

            @Override
            public @Nullable AbsolutePath path() {
                return null;
            }
        }
    }

    /** An operation of a transaction. */
    public sealed interface Operation {
        /** The bytes of its path and value. */
        private long bytes() {
            if (this instanceof Change change) {
                Value value = change.command instanceof ElementCommand.Put put
                        ? put.value()
                        : change.command instanceof ElementCommand.RegisterUnique unique ? unique.value() : Value.NONE;
                return length(change.command.path()) + Transaction.bytes(value);
            }
            return this instanceof Get get ? length(get.path) : 0;
        }

        /**
         * Reads an element: {@link Result.Found}.
         *
         * @param path the path of the element
         */
        record Get(AbsolutePath path) implements Operation {
            /** {@code get /a}. */
            @Override
            public String toString() {
                return "get " + path;
            }
        }

        /**
         * Runs an element command and returns its result. The command must use the transaction's namespace.
         *
         * @param command the command to run
         */
        record Change(ElementCommand command) implements Operation {
            /** {@code put /a}, {@code delete /a and all below it}. */
            @Override
            public String toString() {
                AbsolutePath path = command.path();
                if (command instanceof ElementCommand.Put) {
                    return "put " + path;
                }
                if (command instanceof ElementCommand.Register) {
                    return "register " + path;
                }
                if (command instanceof ElementCommand.RegisterUnique) {
                    return "register a child of " + path;
                }
                return "delete " + path + (deletesAll() ? " and all below it" : "");
            }

            private boolean deletes() {
                return command instanceof ElementCommand.Delete;
            }

            private boolean deletesAll() {
                return command instanceof ElementCommand.Delete delete && delete.recursive();
            }

            /** Whether the command changes the path itself, rather than a child that has no name yet. */
            private boolean isExact() {
                return !(command instanceof ElementCommand.RegisterUnique);
            }
        }
    }

    private static long length(AbsolutePath path) {
        return path.toString().length();
    }

    private static long bytes(Value value) {
        return (long) value.size() + value.contentType().length();
    }

    private static void requireIn(String namespace, Operation operation) {
        if (operation instanceof Operation.Change change
                && !change.command.namespace().equals(namespace)) {
            throw new IllegalArgumentException("\"" + operation + "\" is in namespace " + change.command.namespace()
                    + ", but the transaction in " + namespace + "; a transaction is in one namespace");
        }
    }

    // ---- conflicts

    private record Place(int number, Operation.Change change) {
        private static final Comparator<Place> ORDER = Comparator.comparing((Place place) -> place.path())
                .thenComparing(place -> !place.change.deletes())
                .thenComparingInt(Place::number);

        AbsolutePath path() {
            return change.command.path();
        }

        @Override
        public String toString() {
            return number + " (" + change + ")";
        }
    }

    /** In path order, a delete's descendants directly follow it, so each operation needs only two comparisons. */
    private static void requireNoConflict(String list, List<Operation> operations) {
        List<Place> places = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            if (operations.get(i) instanceof Operation.Change change) {
                places.add(new Place(i + 1, change));
            }
        }
        places.sort(Place.ORDER);
        List<Place> deletesAbove = new ArrayList<>();
        Place exact = null;
        for (Place place : places) {
            Place delete = nearest(deletesAbove, place.path());
            if (delete != null && (!place.change.deletes() || delete.change.deletesAll())) {
                throw conflict(list, delete, place);
            }
            if (exact != null && place.change.isExact() && exact.path().equals(place.path())) {
                throw conflict(list, exact, place);
            }
            if (place.change.isExact()) {
                exact = place;
            }
            if (place.change.deletes()) {
                deletesAbove.add(place);
            }
        }
    }

    /** Pops deletes until the last one is at or above the path, and returns it; null if none is left. */
    private static @Nullable Place nearest(List<Place> deletes, AbsolutePath path) {
        while (!deletes.isEmpty()) {
            Place last = deletes.getLast();
            if (path.startsWith(last.path())) {
                return last;
            }
            deletes.removeLast();
        }
        return null;
    }

    private static IllegalArgumentException conflict(String list, Place one, Place other) {
        boolean inOrder = one.number < other.number;
        return new IllegalArgumentException(
                "operations " + (inOrder ? one : other) + " and " + (inOrder ? other : one) + " of \"" + list
                        + "\" are in conflict over " + other.path()
                        + ": the result depends on their order; remove one, or move it to another transaction");
    }
}
