package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.List;

/** A read or a change of keys, alone or as a part of a {@link Branch}. */
@Internal
public sealed interface KeyOperation {
    /** Whether this operation can change a key, in either branch. */
    boolean mayWrite();

    /**
     * Reads keys: {@link KeyResult.Found}.
     *
     * @param revision the revision whose keys are read; 0 for the current keys
     * @param limit the most keys to return; 0 for all
     */
    record Get(KeyRange range, long revision, long limit, Order order, Content content, Bounds bounds)
            implements KeyOperation {
        public Get {
            Rules.notNegative("revision", revision);
            Rules.notNegative("limit", limit);
        }

        /** Reads the current keys and values of a range. */
        public static Get of(KeyRange range) {
            return new Get(range, 0, 0, Order.BY_KEY, Content.ALL, Bounds.NONE);
        }

        @Override
        public boolean mayWrite() {
            return false;
        }
    }

    /** The order of the keys that a read returns. Keys with equal fields are in ascending byte order. */
    record Order(Field field, boolean descending) {
        public static final Order BY_KEY = new Order(Field.KEY, false);

        public enum Field {
            KEY,
            VERSION,
            CREATE_REVISION,
            MOD_REVISION,
            VALUE
        }
    }

    /** What a read returns besides the count. */
    enum Content {
        ALL,
        WITHOUT_VALUES,
        COUNT_ONLY
    }

    /** Inclusive bounds on the revisions of the keys that a read returns; 0 stands for no bound. */
    record Bounds(long modMin, long modMax, long createMin, long createMax) {
        public static final Bounds NONE = new Bounds(0, 0, 0, 0);
    }

    /**
     * Stores a key: {@link KeyResult.Stored}.
     *
     * @param lease the key lease to attach the key to; 0 for none
     * @param keepsValue whether the key, which must exist, keeps its value
     * @param keepsLease whether the key, which must exist, keeps its lease
     */
    record Put(Key key, Value value, long lease, boolean keepsValue, boolean keepsLease, boolean returnsPrevious)
            implements KeyOperation {
        public Put {
            if (key.isEmpty()) {
                throw new IllegalArgumentException("a put needs a key of at least one byte");
            }
        }

        public static Put of(Key key, Value value, long lease) {
            return new Put(key, value, lease, false, false, false);
        }

        @Override
        public boolean mayWrite() {
            return true;
        }
    }

    /** Deletes the keys of a range: {@link KeyResult.Deleted}. */
    record Delete(KeyRange range, boolean returnsPrevious) implements KeyOperation {
        @Override
        public boolean mayWrite() {
            return true;
        }
    }

    /**
     * Runs one of two lists, in one revision: {@link KeyResult.Branched}. All conditions, also nested ones, see the keys
     * before the whole command. An operation sees the changes of the operations before it.
     */
    record Branch(List<KeyComparison> conditions, List<KeyOperation> then, List<KeyOperation> otherwise)
            implements KeyOperation {
        /** The longest list. */
        public static final int ITEMS_MAX = 128;

        /** The most branches that may be inside each other. */
        public static final int DEPTH_MAX = 20;

        public Branch {
            Rules.between("number of conditions", conditions.size(), 0, ITEMS_MAX);
            Rules.between("number of operations", Math.max(then.size(), otherwise.size()), 0, ITEMS_MAX);
            conditions = List.copyOf(conditions);
            then = List.copyOf(then);
            otherwise = List.copyOf(otherwise);
            Rules.between("depth of nested transactions", 1 + Math.max(depth(then), depth(otherwise)), 1, DEPTH_MAX);
        }

        private static int depth(List<KeyOperation> operations) {
            int deepest = 0;
            for (KeyOperation operation : operations) {
                if (operation instanceof Branch branch) {
                    deepest = Math.max(deepest, 1 + Math.max(depth(branch.then), depth(branch.otherwise)));
                }
            }
            return deepest;
        }

        @Override
        public boolean mayWrite() {
            return mayWrite(then) || mayWrite(otherwise);
        }

        private static boolean mayWrite(List<KeyOperation> operations) {
            for (KeyOperation operation : operations) {
                if (operation.mayWrite()) {
                    return true;
                }
            }
            return false;
        }
    }
}
