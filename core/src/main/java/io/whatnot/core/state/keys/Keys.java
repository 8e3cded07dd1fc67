package io.whatnot.core.state.keys;

import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All key namespaces. Immutable, so an entry that changes no key shares it with the state before.
 *
 * @param spaces in the order of their names. Only nodes create them, one each, so the list is short
 * @param leasesNamed how many ids of key leases the cluster has chosen; it outlives a namespace, so that no id repeats
 */
public record Keys(List<KeySpace> spaces, long leasesNamed) {
    public static final Keys NONE = new Keys(List.of(), 0);

    /** The key namespace of that name; null if there is none, or if the namespace has elements instead. */
    public @Nullable KeySpace space(String namespace) {
        for (int i = 0; i < spaces.size(); i++) {
            if (spaces.get(i).name().equals(namespace)) {
                return spaces.get(i);
            }
        }
        return null;
    }

    /** The estimated size of all keys, key leases and histories. */
    public long bytes() {
        long bytes = 0;
        for (int i = 0; i < spaces.size(); i++) {
            bytes += spaces.get(i).bytes();
        }
        return bytes;
    }

    /** The part of {@link #bytes} that only the histories need. */
    public long historyBytes() {
        long bytes = 0;
        for (int i = 0; i < spaces.size(); i++) {
            bytes += spaces.get(i).history().bytes();
        }
        return bytes;
    }

    /** How long a recovery must wait for the key leases. May look at all of them. */
    public long recoveryMillis() {
        long longest = 0;
        for (KeySpace space : spaces) {
            for (OrderedMap.Entry<Long, KeyLease> lease : space.leases()) {
                longest =
                        Math.max(longest, KeyLease.recoveryMillis(lease.value().ttlSeconds()));
                if (longest == KeyLease.RECOVERY_MILLIS_MAX) {
                    return longest;
                }
            }
        }
        return longest;
    }

    /** Adds a key namespace, or replaces the one with its name. */
    public Keys with(KeySpace space) {
        List<KeySpace> changed = others(space.name());
        changed.add(space);
        changed.sort(Comparator.comparing(KeySpace::name));
        return new Keys(List.copyOf(changed), leasesNamed);
    }

    public Keys without(String namespace) {
        return new Keys(List.copyOf(others(namespace)), leasesNamed);
    }

    public Keys withLeasesNamed(long count) {
        return new Keys(spaces, count);
    }

    private List<KeySpace> others(String namespace) {
        List<KeySpace> others = new ArrayList<>(spaces);
        others.removeIf(space -> space.name().equals(namespace));
        return others;
    }
}
