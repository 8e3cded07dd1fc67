package io.whatnot.spring.tables;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What one thread has read, and its open transactions. Only that thread uses it. A load can end by an exception that no cache sees, so
 * nothing here waits for its end: each name just has the number of the latest load that had begun when it was read.
 */
final class ThreadActivity {
    private final Map<String, Long> tables = new HashMap<>();
    private final Map<String, Long> caches = new HashMap<>();
    private final List<ConnectionListener> transactions = new ArrayList<>();

    /** Boxed once, so that a hit allocates nothing. */
    private Long loads = 0L;

    /** Returns its number. */
    long beginLoad() {
        loads = loads + 1;
        return loads;
    }

    void hasRead(Set<String> names) {
        names.forEach(table -> tables.put(table, loads));
    }

    void hasHit(String cache) {
        caches.put(cache, loads);
    }

    Stream<String> tablesSince(long load) {
        return since(load, tables);
    }

    Stream<String> cachesSince(long load) {
        return since(load, caches);
    }

    private static Stream<String> since(long load, Map<String, Long> names) {
        return names.entrySet().stream().filter(name -> name.getValue() >= load).map(Map.Entry::getKey);
    }

    void joins(ConnectionListener transaction) {
        if (!transactions().contains(transaction)) {
            transactions.add(transaction);
        }
    }

    /** Forgets those that have ended, also on another thread. */
    List<ConnectionListener> transactions() {
        if (!transactions.isEmpty()) {
            transactions.removeIf(connection -> connection.beganNanos() == null);
        }
        return transactions;
    }
}
