package io.whatnot.core.state.rules;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.keys.KeyLease;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What happens to key namespaces as a whole: their creation, their end, a new epoch, and the bounds of their histories. */
public final class KeyNamespaces {
    /** A full state leaves the history one part in so many of its limit, so that watches survive while clients delete. */
    private static final long HISTORY_PARTS_WHEN_FULL = 256;

    private KeyNamespaces() {}

    /**
     * Creates a key namespace unless it exists; returns null, or the refusal. An empty namespace becomes one, because a
     * lock, also a reclaimed one, may have created it first. The history begins now: an earlier namespace of this name
     * may have had keys, so a client that names an earlier revision must read again.
     */
    public static @Nullable Refused create(Step step, String namespace) {
        State state = step.state;
        if (state.keys.space(namespace) != null) {
            return null;
        }
        Refused refused = state.elements.hasNamespace(namespace)
                ? refuseTaken(state, namespace)
                : Namespaces.refuseOneMore(state, namespace);
        if (refused == null) {
            Namespaces.createIfMissing(step, namespace);
            state.addKeys(namespace, step.revision(), -1);
        }
        return refused;
    }

    /** The refusal of a request for a key namespace that does not exist. */
    public static Refused missing(State state, String namespace) {
        Refused taken = state.elements.hasNamespace(namespace) ? refuseTaken(state, namespace) : null;
        return taken != null ? taken : Namespaces.noSuch(namespace);
    }

    private static @Nullable Refused refuseTaken(State state, String namespace) {
        if (state.elements.countBelow(namespace, AbsolutePath.ROOT) == 0
                && state.elements
                        .closest(namespace, AbsolutePath.ROOT)
                        .element()
                        .value()
                        .equals(Value.NONE)
                && state.policies.in(namespace).isEmpty()) {
            return null;
        }
        return new Refused(
                ErrorCode.UNSUPPORTED,
                "namespace " + namespace + " has elements or pruning policies, so it can't hold keys: name another"
                        + " namespace in the setting etcd.namespace of every node, or drop this one");
    }

    /** Removes the keys, key leases and history of a namespace that is dropped, if it has any. */
    public static void drop(State state, String namespace) {
        KeySpace space = state.keys.space(namespace);
        if (space != null) {
            for (OrderedMap.Entry<Long, KeyLease> lease : space.leases()) {
                state.removeDeadline(KeyLeases.deadlineOf(space, lease.value()));
            }
            state.keys = state.keys.without(namespace);
        }
    }

    /**
     * Ends all key leases with their keys, and empties the histories, because later changes may have been lost. A lease
     * that survived could be kept alive although the key of its lock is gone. Call once the epoch has its first revision.
     */
    public static void beginEpoch(State state) {
        for (KeySpace before : state.keys.spaces()) {
            KeySpace space = state.editKeys(before.name());
            List<KeyLease> leases = new ArrayList<>();
            space.leases().forEach(lease -> leases.add(lease.value()));
            for (KeyLease lease : leases) {
                state.removeDeadline(KeyLeases.deadlineOf(space, lease));
                space.removeLease(lease.id());
                for (OrderedMap.Entry<Key, Boolean> key : lease.keys()) {
                    space.forget(Objects.requireNonNull(space.get(key.key())));
                }
            }
        }
        emptyHistories(state);
    }

    /**
     * Makes all revisions before the current one compacted. After an epoch was raised, a client may name a revision of the
     * store that this cluster replaces, and our history would give it wrong keys and events.
     */
    public static void emptyHistories(State state) {
        for (KeySpace space : state.keys.spaces()) {
            state.editKeys(space.name()).history().dropBefore(state.revision);
        }
    }

    /** Shortens the histories to their own limit, and to the room that the rest of the state leaves. */
    public static void boundHistories(State state) {
        List<KeySpace> spaces = state.keys.spaces();
        for (int i = 0; i < spaces.size(); i++) {
            KeySpace space = spaces.get(i);
            long stateBytesMax = state.settings.stateBytesMax();
            long room = stateBytesMax - (state.bytes() - space.history().bytes());
            long bytesMax = Math.min(
                    state.settings.keyHistoryBytesMax(), Math.max(room, stateBytesMax / HISTORY_PARTS_WHEN_FULL));
            if (space.history().canShrinkTo(bytesMax)) {
                state.editKeys(space.name()).history().shrinkTo(bytesMax);
            }
        }
    }
}
