package io.whatnot.hibernate.internal;

import io.whatnot.core.model.CacheKeys;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link Hashes} of what one transaction has written. */
final class Changes {
    /** Beyond it, the role with the most keys counts as a whole. */
    static final int KEYS_MAX = 1_000;

    private final Set<Long> groups = new HashSet<>();
    private final Map<Long, Set<Long>> keysByRole = new HashMap<>();
    private int keys;

    void addGroup(long group) {
        groups.add(group);
        Set<Long> covered = keysByRole.remove(group);
        keys -= covered == null ? 0 : covered.size();
    }

    void add(long role, @Nullable Object id) {
        if (!groups.contains(role)
                && keysByRole.computeIfAbsent(role, unused -> new HashSet<>()).add(Hashes.key(role, id))
                && ++keys > KEYS_MAX) {
            addGroup(Collections.max(
                            keysByRole.entrySet(),
                            Comparator.comparingInt(each -> each.getValue().size()))
                    .getKey());
        }
    }

    boolean isEmpty() {
        return keys == 0 && groups.isEmpty();
    }

    boolean hasGroup(long group) {
        return groups.contains(group) || groups.contains(Hashes.EVERYTHING);
    }

    boolean has(long role, long key) {
        return hasGroup(role) || keysByRole.getOrDefault(role, Set.of()).contains(key);
    }

    CacheKeys items() {
        return CacheKeys.of(
                Stream.concat(groups.stream(), keysByRole.values().stream().flatMap(Set::stream))
                        .mapToLong(Long::longValue)
                        .toArray());
    }

    /** The groups that cover all of them. */
    List<Long> wholeGroups() {
        return Stream.concat(groups.stream(), keysByRole.keySet().stream()).toList();
    }
}
