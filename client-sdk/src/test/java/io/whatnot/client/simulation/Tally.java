package io.whatnot.client.simulation;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Counts what has happened in the caching world. A check means little if its subject never happens. */
final class Tally {
    /** What is counted. */
    enum Seen {
        PLAIN_LEASES,
        USES,
        /** Uses of a lease that has had a use before. */
        REUSES,
        FAST_USES,
        REENTRIES,
        UPGRADES,
        RECALLS,
        ADOPTIONS,
        COPIES,
        DEADLOCKS,
        /** Deadlocks in a quiet time, for which a circle was demanded. */
        CIRCLES_CONFIRMED,
        TIME_OUTS,
        CANCELS,
        LOST_USES,
        NEVER_CLOSED,
        FULL_SESSIONS,
        /** Tries that met an idle lease in a quiet time, and succeeded. */
        TRIES_PAST_IDLE,
        /** Writes that met an idle lease in a quiet time, and succeeded. */
        WRITES_PAST_IDLE,
        WRITES,
        /** Uses that were closed while a write under them was unanswered. */
        CLOSED_DURING_A_WRITE,
        LATE_WRITES_REFUSED,
        /** Calls of close() that returned while the cluster still had the lease. */
        ASYNC_RELEASES,
        DEFERRALS,
        /** Requests that were deferred because of a lease whose close() had returned. */
        DEFERRALS_FOR_CLOSED_LEASES,
        /** Commands that reached the log before a release that they must follow. */
        OVERTAKEN_RELEASES,
        UNKNOWN_OUTCOMES,
        /** Nodes that started from a snapshot with a recalled lease. */
        RECALLS_IN_SNAPSHOTS,
        LOSSES_OF_MEMORY,
        HITS,
        /** Entries that were current again after their client had caught up. */
        HITS_AFTER_A_LAPSE,
        /** Loads of one cache that had a hit in another. */
        NESTED_LOADS,
        GROUP_WRITES,
        UNCOVERED_LOADS,
        /** Loads that stored their value after a later write had returned. */
        OVERTAKEN_LOADS,
        DROPPED_STRIPES,
        CACHE_WRITES,
        UPDATES_PAST_THEIR_LEASE,
        SNAPSHOTS_STORED,
        OWED_WRITES,
        VANISHED_WRITERS,
        HITS_BESIDE_MARKS,
        MARKED_COMMITS,
        COMMITS_PAST_THEIR_MARK,
        /** Commits that seemed to fail, and took effect later. */
        UNREPORTED_COMMITS,
        /** Commits under a mark that the client renews. */
        UNATTENDED_COMMITS,
        FLOODS_OF_MARKS;

        private String key() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Map<Seen, Long> counts = new EnumMap<>(Seen.class);

    void count(Seen seen) {
        counts.merge(seen, 1L, Long::sum);
    }

    boolean has(Seen seen) {
        return counts.containsKey(seen);
    }

    /** Adds the counts of another tally, given as its text. */
    synchronized void add(String text) {
        for (String pair : text.split(" ", -1)) {
            int equals = pair.indexOf('=');
            Seen seen = Seen.valueOf(pair.substring(0, equals).toUpperCase(Locale.ROOT));
            counts.merge(seen, Long.parseLong(pair.substring(equals + 1)), Long::sum);
        }
    }

    /** What has never happened. */
    List<Seen> missing() {
        return Arrays.stream(Seen.values())
                .filter(seen -> counts.getOrDefault(seen, 0L) == 0)
                .toList();
    }

    @Override
    public String toString() {
        return Arrays.stream(Seen.values())
                .map(seen -> seen.key() + "=" + counts.getOrDefault(seen, 0L))
                .collect(Collectors.joining(" "));
    }
}
