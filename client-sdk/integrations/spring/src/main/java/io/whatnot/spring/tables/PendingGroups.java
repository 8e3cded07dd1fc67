package io.whatnot.spring.tables;

import io.whatnot.cache.internal.SecondLevelCache;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What the transaction of one connection has outdated in second-level caches. Another thread may abort the connection. */
final class PendingGroups {
    private final Map<SecondLevelCache, SecondLevelCache.Writes> byCache = new ConcurrentHashMap<>();

    void add(Set<Effect.Group> groups) {
        for (Effect.Group group : groups) {
            byCache.computeIfAbsent(group.cache(), SecondLevelCache::begin).add(group.hash());
        }
    }

    /** Throws if the commit should not happen. */
    void beforeCommit() {
        byCache.values().forEach(SecondLevelCache.Writes::beforeCommit);
    }

    void mayCommitLater() {
        byCache.values().forEach(SecondLevelCache.Writes::mayCommitLater);
    }

    /** @param mayGoOn whether the changes may still be uncommitted */
    void afterCommit(boolean waits, boolean mayGoOn) {
        RuntimeException first = null;
        for (SecondLevelCache.Writes writes : byCache.values()) {
            try {
                writes.afterCommit(waits);
            } catch (RuntimeException e) {
                first = first == null ? e : first;
            }
        }
        if (!mayGoOn) {
            end();
        }
        if (first != null) {
            throw first;
        }
    }

    void end() {
        byCache.values().forEach(SecondLevelCache.Writes::end);
        byCache.clear();
    }
}
