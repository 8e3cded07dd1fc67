package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks the lock trees against the leases and waiting requests they are made of; for tests outside this package. */
public final class LockTrees {
    private LockTrees() {}

    private record Item(Target target, Object key) {}

    /**
     * Requires that the trees of these namespaces hold exactly what is locked and waited for, that their counts are right,
     * and that no node is left over.
     */
    public static void check(Locks locks, Collection<String> namespaces) {
        List<WaitingRequest> waiting = new ArrayList<>();
        locks.waiting().forEach(request -> waiting.add(request.value()));
        List<WaitingRequest> holding = waiting.stream()
                .filter(request -> locks.holdsSomething(request.owner()))
                .toList();
        for (String namespace : namespaces) {
            List<Item> held = new ArrayList<>();
            for (OrderedMap.Entry<LeaseId, Lease> lease : locks.leases()) {
                if (lease.value().namespace().equals(namespace)
                        && !lease.value().isClaim()) {
                    lease.value().targets().forEach(target -> held.add(new Item(target, lease.key())));
                }
            }
            check(locks.holders().tree, namespace, held, false);
            check(locks.queues().tree, namespace, places(waiting, namespace), true);
            check(locks.queuesOfHolders().tree, namespace, places(holding, namespace), true);
        }
        requireEqual(
                holding.stream().map(WaitingRequest::arrival).collect(Collectors.toSet()),
                keys(locks.holdAndWait()),
                "those who hold and wait");
    }

    private static List<Item> places(List<WaitingRequest> requests, String namespace) {
        List<Item> places = new ArrayList<>();
        for (WaitingRequest request : requests) {
            for (int i = 0;
                    request.namespace().equals(namespace) && i < request.locks().size();
                    i++) {
                places.add(new Item(request.locks().get(i), request.arrival() * LeaseCommand.TARGETS_MAX + i));
            }
        }
        return places;
    }

    private static void check(LockTree<?, ?> tree, String namespace, List<Item> items, boolean listsBelow) {
        for (Mode mode : Mode.values()) {
            List<Item> ofMode =
                    items.stream().filter(item -> item.target.mode() == mode).toList();
            int found = check(tree.node(namespace, mode, AbsolutePath.ROOT), AbsolutePath.ROOT, ofMode, listsBelow);
            requireEqual(ofMode.size(), found, mode + " targets in the tree of " + namespace);
        }
    }

    /** Returns how many targets are at or below the node. */
    private static int check(
            LockTree.@Nullable Node<?, ?> node, AbsolutePath path, List<Item> items, boolean listsBelow) {
        if (node == null) {
            return 0;
        }
        int found = 0;
        for (Scope scope : Scope.values()) {
            List<Object> here = keys(items, target -> target.path().equals(path) && target.scope() == scope);
            requireEqual(Set.copyOf(here), keys(node.at(scope)), scope + " at " + path);
            found += here.size();
        }
        List<Object> below = keys(
                items,
                target -> target.path().startsWith(path) && !target.path().equals(path));
        requireEqual(below.size(), node.countBelow(), "the count below " + path);
        requireEqual(listsBelow ? Set.copyOf(below) : Set.of(), keys(node.below()), "the list below " + path);
        for (var child : node.children()) {
            found += check(child.value(), path.resolve(SubPath.of(child.key())), items, listsBelow);
        }
        if (found == 0) {
            throw new AssertionError("the node at " + path + " is left over");
        }
        return found;
    }

    private static List<Object> keys(List<Item> items, Predicate<Target> which) {
        return items.stream()
                .filter(item -> which.test(item.target))
                .map(Item::key)
                .toList();
    }

    private static Set<Object> keys(OrderedMap<?, ?> map) {
        Set<Object> keys = new HashSet<>();
        map.forEach(entry -> keys.add(entry.key()));
        return keys;
    }

    private static void requireEqual(Object expected, Object found, String what) {
        if (!Objects.equals(expected, found)) {
            throw new AssertionError(what + ": expected " + expected + ", but found " + found);
        }
    }
}
