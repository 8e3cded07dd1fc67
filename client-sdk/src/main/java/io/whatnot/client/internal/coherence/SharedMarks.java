package io.whatnot.client.internal.coherence;

import io.whatnot.core.model.CacheKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The marks that the writes of a client share in one cache. Nobody deletes them, and a write that finds them in force sends no request.
 * Guarded by the client lock.
 */
final class SharedMarks {
    private final CacheState cache;
    private final Map<Long, Mark> byGroup = new LinkedHashMap<>();

    SharedMarks(CacheState cache) {
        this.cache = cache;
    }

    /** Returns marks for all these groups, each of which is on its way or lasts for this time. */
    Set<Mark> cover(Collection<Long> groups, Duration time) {
        Set<Mark> marks = new LinkedHashSet<>();
        List<Long> missing = new ArrayList<>();
        for (long group : groups) {
            Mark mark = byGroup.get(group);
            if (mark != null && isUsable(mark, time)) {
                marks.add(mark);
            } else {
                missing.add(group);
            }
        }
        if (!missing.isEmpty()) {
            byGroup.values().removeIf(mark -> !isUsable(mark, Mark.WAIT));
            Mark mark = new Mark(cache, Mark.newPath(cache), CacheKeys.of(missing));
            missing.forEach(group -> byGroup.put(group, mark));
            marks.add(mark);
        }
        return marks;
    }

    boolean hidesFor(long group, Duration time) {
        Mark mark = byGroup.get(group);
        return mark != null && mark.hidesFor(time);
    }

    private static boolean isUsable(Mark mark, Duration time) {
        return mark.isPending() || mark.hidesFor(time);
    }

    /** Somebody may have deleted them. */
    void forget() {
        byGroup.clear();
    }
}
