package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import io.whatnot.core.annotation.PublicApi;
import java.util.Objects;

/**
 * Commands that change elements. Each is checked against the locks of other owners like an instantaneous EXCLUSIVE
 * request, and fails with LOCKED on conflict. If a command names a lease (not 0), its session must hold the lease, and
 * the lease must cover the path. Otherwise it fails with STALE_TOKEN.
 */
@Internal
public sealed interface ElementCommand extends Command {
    /** The longest ttl of an element: ten years, in milliseconds. */
    long TTL_MILLIS_MAX = 10L * 365 * 24 * 3600 * 1000;
    /** The largest value that any setting allows, in bytes. Nodes below level 12 can't read a larger one. */
    int VALUE_BYTES_MAX = 1 << 20;

    /** The namespace of the element. */
    String namespace();

    /** The path of the element. */
    AbsolutePath path();

    /** The lease that protects this command, as its sequence in the same session; 0 for none. */
    long lease();

    private static void checkTtl(long ttlMillis) {
        if (ttlMillis != 0) {
            Rules.between("ttl in milliseconds", ttlMillis, LeaseCommand.TTL_MILLIS_MIN, TTL_MILLIS_MAX);
        }
    }

    /** What a write does about the missing parents of its element. */
    enum Parents {
        /** Creates them. */
        PERMANENT,
        /** Fails with NO_SUCH_ELEMENT. */
        REQUIRED,
        /** Creates them until their last child is deleted. If the element is such a parent itself and gets no value, it stays one. */
        TEMPORARY
    }

    /**
     * Registers the element and all its missing parents. Does nothing if the element is already registered.
     *
     * @param namespace the namespace
     * @param path the path of the element
     * @param lease see {@link #lease()}
     */
    record Register(String namespace, AbsolutePath path, long lease) implements ElementCommand {
        public Register {
            Rules.namespace(namespace);
            Rules.notNegative("lease", lease);
        }
    }

    /**
     * Registers a uniquely named child of {@code path}, and all missing parents. {@link Result.Registered} contains the
     * child's path. The name is the command's revision as 19 digits, a dash, and the child's index in the command, so
     * these children sort in creation order.
     *
     * @param namespace the namespace
     * @param path the parent
     * @param value the child's value; {@link Value#NONE} for no value
     * @param ttlMillis the child is deleted after this time without a put; 0 for never
     * @param ephemeral whether the child is deleted when this session ends
     * @param lease see {@link #lease()}; it must cover the child
     * @param parents what happens if {@code path} is missing
     */
    record RegisterUnique(
            String namespace,
            AbsolutePath path,
            Value value,
            long ttlMillis,
            boolean ephemeral,
            long lease,
            Parents parents)
            implements ElementCommand {
        private static final SubPath LONGEST_NAME = SubPath.of("9".repeat(19) + "-" + Integer.MAX_VALUE);

        public RegisterUnique {
            Rules.namespace(namespace);
            Rules.notNegative("lease", lease);
            checkTtl(ttlMillis);
            path.resolve(LONGEST_NAME); // throws if the child's path would be too deep or too long
        }

        /** Registers a child with permanent parents. */
        public RegisterUnique(
                String namespace, AbsolutePath path, Value value, long ttlMillis, boolean ephemeral, long lease) {
            this(namespace, path, value, ttlMillis, ephemeral, lease, Parents.PERMANENT);
        }

        /** Registers a permanent child. */
        public RegisterUnique(String namespace, AbsolutePath path, Value value, long lease) {
            this(namespace, path, value, 0, false, lease);
        }

        @Override
        public int minLevel() {
            if (parents != Parents.PERMANENT) {
                return FeatureLevel.SIXTEENTH;
            }
            if (ttlMillis != 0 || ephemeral) {
                return FeatureLevel.FIFTEENTH;
            }
            return value.size() > VALUE_BYTES_MAX ? FeatureLevel.TWELFTH : FeatureLevel.FIRST;
        }

        /** The path of a child that was registered at a revision. */
        public AbsolutePath child(Revision revision, int index) {
            String digits = revision.toString();
            return path.resolve(SubPath.of("0".repeat(19 - digits.length()) + digits + "-" + index));
        }
    }

    /**
     * Sets the value of an element. Registers the element and its missing parents if needed.
     *
     * @param namespace the namespace
     * @param path the path of the element
     * @param value the new value
     * @param ttlMillis the element is deleted after this time without another put; 0 for never
     * @param ephemeral whether the element is deleted when this session ends
     * @param condition the precondition; the put fails with CONDITION_FAILED, ELEMENT_EXISTS or NO_SUCH_ELEMENT if it
     *     is not met
     * @param lease see {@link #lease()}
     * @param parents what happens if the parent is missing
     * @param adds whether the value is a {@linkplain Counts count}, which is added to that of the element
     */
    record Put(
            String namespace,
            AbsolutePath path,
            Value value,
            long ttlMillis,
            boolean ephemeral,
            Condition condition,
            long lease,
            Parents parents,
            boolean adds)
            implements ElementCommand {
        public Put {
            Rules.namespace(namespace);
            Objects.requireNonNull(value, "value must not be null; register() makes an element without a value");
            Rules.notNegative("lease", lease);
            checkTtl(ttlMillis);
        }

        /** Replaces the value, and creates permanent parents. */
        public Put(
                String namespace,
                AbsolutePath path,
                Value value,
                long ttlMillis,
                boolean ephemeral,
                Condition condition,
                long lease) {
            this(namespace, path, value, ttlMillis, ephemeral, condition, lease, Parents.PERMANENT, false);
        }

        @Override
        public int minLevel() {
            if (parents != Parents.PERMANENT || adds) {
                return FeatureLevel.SIXTEENTH;
            }
            if (value.size() > VALUE_BYTES_MAX) {
                return FeatureLevel.TWELFTH;
            }
            return condition.ifPresent() ? FeatureLevel.IF_PRESENT : FeatureLevel.FIRST;
        }
    }

    /**
     * Sets the value of a key in a key namespace, for the import of a key that has no path: {@link Result.Written}. It
     * can't be part of a transaction.
     *
     * @param namespace the key namespace
     * @param key the key
     * @param value the new value
     */
    record PutKey(String namespace, Key key, Value value) implements ElementCommand {
        public PutKey {
            Rules.namespace(namespace);
            Rules.between("number of bytes of the key", key.size(), 1, Value.BYTES_MAX);
        }

        /** The path that decides about locks and rights. */
        @Override
        public AbsolutePath path() {
            return KeyPaths.deciding(key);
        }

        @Override
        public long lease() {
            return 0;
        }

        @Override
        public int minLevel() {
            return FeatureLevel.TWELFTH;
        }
    }

    /**
     * Deletes an element. A non-recursive delete fails with HAS_CHILDREN if the element has children.
     * The root stays registered: a recursive delete there removes everything below it.
     *
     * @param namespace the namespace
     * @param path the path of the element
     * @param recursive whether to delete all descendants too, deepest first, in one revision
     * @param condition the precondition; ifAbsent and ifPresent are not allowed
     * @param lease see {@link #lease()}
     */
    record Delete(String namespace, AbsolutePath path, boolean recursive, Condition condition, long lease)
            implements ElementCommand {
        public Delete {
            Rules.namespace(namespace);
            Rules.notNegative("lease", lease);
            if (condition.ifAbsent()) {
                throw new IllegalArgumentException("a delete can't ask for the element to be absent");
            }
            if (condition.ifPresent()) {
                throw new IllegalArgumentException(
                        "a delete can't use ifPresent: it always fails if the element is not present");
            }
            if (path.isRoot() && !recursive) {
                throw new IllegalArgumentException("the root is always registered; drop the namespace to remove it");
            }
        }
    }

    /**
     * A precondition that an element must meet before a command changes it.
     *
     * @param ifAbsent it must not be registered
     * @param ifVersion its version must be this; 0 for any
     * @param ifModRevision its last change must have this revision; 0 for any
     * @param ifPresent it must be registered, whatever its version; from {@link FeatureLevel#IF_PRESENT} on
     */
    @PublicApi
    record Condition(boolean ifAbsent, long ifVersion, long ifModRevision, boolean ifPresent) {
        /** No precondition. */
        public static final Condition NONE = new Condition(false, 0, 0);

        /** Requires only that the element is registered. */
        public static final Condition PRESENT = new Condition(false, 0, 0, true);

        public Condition(boolean ifAbsent, long ifVersion, long ifModRevision) {
            this(ifAbsent, ifVersion, ifModRevision, false);
        }

        public Condition {
            Rules.notNegative("ifVersion", ifVersion);
            if (ifAbsent && ifPresent) {
                throw new IllegalArgumentException("an element can't be absent and present; ask for one of them");
            }
            if (ifAbsent && (ifVersion != 0 || ifModRevision != 0)) {
                throw new IllegalArgumentException(
                        "an element can't be absent and have a version; ask for one of them");
            }
        }
    }
}
