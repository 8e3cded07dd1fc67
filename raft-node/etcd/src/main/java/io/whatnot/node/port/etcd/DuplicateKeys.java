package io.whatnot.node.port.etcd;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Branch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds a Txn that could put a key twice, or put and delete it, whatever its comparisons yield. Only the two lists of one
 * branch exclude each other. Two deletes may overlap.
 */
final class DuplicateKeys {
    private DuplicateKeys() {}

    static boolean areIn(Branch branch) {
        return areIn(branch.then()) || areIn(branch.otherwise());
    }

    private static boolean areIn(List<KeyOperation> operations) {
        int writers = 0;
        for (KeyOperation operation : operations) {
            if (operation instanceof Branch nested && areIn(nested)) {
                return true;
            }
            writers += operation.mayWrite() ? 1 : 0;
        }
        if (writers < 2) {
            return false;
        }
        List<KeyOperation> backwards = new ArrayList<>(operations);
        Collections.reverse(backwards);
        return changeAnEarlierPut(operations) || changeAnEarlierPut(backwards);
    }

    private static boolean changeAnEarlierPut(List<KeyOperation> operations) {
        NavigableSet<Key> put = new TreeSet<>();
        for (KeyOperation operation : operations) {
            if (mayChange(operation, put)) {
                return true;
            }
            addPuts(operation, put);
        }
        return false;
    }

    private static boolean mayChange(KeyOperation operation, NavigableSet<Key> keys) {
        if (operation instanceof KeyOperation.Put put) {
            return keys.contains(put.key());
        }
        if (operation instanceof KeyOperation.Delete delete) {
            Key first = keys.ceiling(delete.range().from());
            return first != null && delete.range().contains(first);
        }
        return operation instanceof Branch branch && both(branch).anyMatch(nested -> mayChange(nested, keys));
    }

    private static void addPuts(KeyOperation operation, NavigableSet<Key> keys) {
        if (operation instanceof KeyOperation.Put put) {
            keys.add(put.key());
        } else if (operation instanceof Branch branch) {
            both(branch).forEach(nested -> addPuts(nested, keys));
        }
    }

    private static Stream<KeyOperation> both(Branch branch) {
        return Stream.concat(branch.then().stream(), branch.otherwise().stream());
    }
}
