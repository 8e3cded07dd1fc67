package io.whatnot.core.state.rules;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.Revision;
import io.whatnot.core.state.Deadline;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.keys.KeyLease;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.map.OrderedMap;
import java.util.Objects;

/** Begins, prolongs and ends key leases, together with their deadlines. */
public final class KeyLeases {
    private KeyLeases() {}

    /** Chooses a positive id that the cluster has never chosen, and that no client has taken. */
    public static long newId(State state, KeySpace space) {
        long count = state.keys.leasesNamed();
        long id;
        do {
            id = scramble(Revision.startOf(state.epoch) + ++count);
        } while (space.lease(id) != null);
        state.keys = state.keys.withLeasesNamed(count);
        return id;
    }

    /** A permutation of the positive numbers, so that our ids don't meet the small ones that clients choose. */
    private static long scramble(long number) {
        long mixed = (number * 0x9E3779B97F4A7C15L) & Long.MAX_VALUE;
        mixed ^= mixed >>> 29;
        return (mixed * 0x9E3779B97F4A7C15L) & Long.MAX_VALUE;
    }

    /** Begins a key lease, or gives it a new deadline. */
    public static void put(State state, String namespace, long id, long ttlSeconds, long deadlineMillis) {
        KeySpace space = state.editKeys(namespace);
        KeyLease before = space.lease(id);
        if (before != null) {
            state.removeDeadline(deadlineOf(space, before));
        }
        state.addDeadline(deadlineOf(space, space.putLease(id, ttlSeconds, deadlineMillis)));
    }

    /** Ends a key lease, and deletes its keys in byte order, whatever locks there are. Without keys it takes no revision. */
    public static void end(Step step, String namespace, long id) {
        KeySpace space = step.state.editKeys(namespace);
        KeyLease lease = Objects.requireNonNull(space.lease(id));
        step.state.removeDeadline(deadlineOf(space, lease));
        space.removeLease(id);
        for (OrderedMap.Entry<Key, Boolean> key : lease.keys()) {
            KeyWrites.delete(step, namespace, key.key());
        }
    }

    static Deadline deadlineOf(KeySpace space, KeyLease lease) {
        return Deadline.ofKeyLease(lease.deadlineMillis(), space.name(), lease.id());
    }
}
