package io.whatnot.compare;

import java.util.List;
import java.util.Locale;

/**
 * Rows whose cells take turns with each other, in the order of measurement. Rows with many workers come first, because they warm
 * the code up for the others.
 */
enum Trial {
    NEW_CLUSTER(0, Row.NEW_HAND_OVERS),
    FIRST_LOCKS(0, Row.FIRST_LOCKS),
    LOCKS_256(1, Row.LOCKS_256),
    LOCKS_64(1, Row.LOCKS_64, Row.ELASTIC_64),
    LOCKS_16(1, Row.LOCKS_16),
    LOCKS_1(1.5, Row.LOCKS_1, Row.ELASTIC_1, Row.CACHED_1),
    THREADS(1, Row.THREADS_256, Row.VIRTUAL_256, Row.THREADS_64, Row.THREADS_1),
    OWN_PATHS(2, Row.OWN_PATHS, Row.OWN_PATHS_CACHED),
    HAND_OVERS(2, Row.HAND_OVERS),
    REFUSALS(2, Row.REFUSALS),
    TURNS(2, Row.TURNS, Row.TURNS_CACHED),
    READS(1.5, Row.READS),
    PUTS_256(1.5, Row.PUTS_256),
    PUTS_64(1, Row.PUTS_64),
    PUTS_1(1, Row.PUTS_1),
    CACHE_MIX_3(1, Row.MIX_3_1, Row.MIX_3_10, Row.STALE),
    CACHE_MIX_12(1, Row.MIX_12_1, Row.MIX_12_10, Row.LOADS),
    READERS(1, Row.READERS_10, Row.READERS_50),
    UPDATE(2, Row.UPDATE, Row.LOCK_TIME),
    CACHE_HITS(2, Row.CACHE_HITS),
    MANY_CACHES(2, Row.ONE_CACHE, Row.MANY_CACHES),
    CACHEABLE(2, Row.CACHEABLE, Row.CACHEABLE_COPY),
    EVENT(2, Row.EVENT),
    DELIVERIES(2, Row.DELIVERIES);

    /** The time for each cell, compared with other trials. A trial needs more if it runs new code, or takes long to prepare. */
    final double weight;

    @SuppressWarnings("ImmutableEnumChecker")
    final List<Row> rows;

    Trial(double weight, Row... rows) {
        this.weight = weight;
        this.rows = List.of(rows);
    }

    /** Its name for {@code --only}. */
    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether {@code --disk} measures it without {@code --only}. */
    boolean isUsualOnDisk() {
        return switch (this) {
            case LOCKS_256, LOCKS_64, LOCKS_1, HAND_OVERS, PUTS_256, PUTS_64, PUTS_1 -> true;
            default -> false;
        };
    }
}
