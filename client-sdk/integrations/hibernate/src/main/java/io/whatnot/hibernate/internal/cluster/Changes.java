package io.whatnot.hibernate.internal.cluster;

import io.whatnot.core.model.CacheKeys;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link Hashes} of what one transaction has written. */
public final class Changes {
    /** Beyond it, the role with the most keys counts as a whole. */
    static final int KEYS_MAX = 1_000;

    private final Set<Long> groups = new HashSet<>();

    /** Each with its role. */
    private final Map<Long, Long> keys = new HashMap<>();

    public void addGroup(long group) {
        if (groups.add(group)) {
            keys.values().removeIf(role -> role == group);
        }
    }

    /** Adds one row, by its disassembled id. */
    public void add(long role, @Nullable Object id) {
        if (groups.contains(role)) {
            return;
        } else if (!Hashes.isComparable(id)) {
            addGroup(role);
            return;
        } else if (Hashes.hasText(id, any -> true)) {
            keys.put(Hashes.anyText(role), role);
        }
        keys.put(Hashes.key(role, id), role);
        if (keys.size() > KEYS_MAX) {
            Map<Long, Long> counts =
                    keys.values().stream().collect(Collectors.groupingBy(same -> same, Collectors.counting()));
            addGroup(Collections.max(counts.entrySet(), Map.Entry.comparingByValue())
                    .getKey());
        }
    }

    /** For a row that may have left a collection whose owner is unknown. */
    public void addElement(long collection, Object id) {
        add(collection, Hashes.asElement(id));
    }

    public boolean isEmpty() {
        return keys.isEmpty() && groups.isEmpty();
    }

    public boolean hasAny(long[] items) {
        if (isEmpty()) {
            return false;
        }
        for (long item : items) {
            if (groups.contains(item) || keys.containsKey(item)) {
                return true;
            }
        }
        return groups.contains(Hashes.EVERYTHING);
    }

    CacheKeys items() {
        return CacheKeys.of(
                Stream.concat(groups.stream(), keys.keySet().stream()).toList());
    }

    /** The groups that cover all of them. */
    public List<Long> wholeGroups() {
        return Stream.concat(groups.stream(), keys.values().stream()).distinct().toList();
    }
}
