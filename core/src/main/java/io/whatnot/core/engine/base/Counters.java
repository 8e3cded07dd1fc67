package io.whatnot.core.engine.base;

import io.whatnot.core.model.ErrorCode;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** This node's counters since it started, for status reports and troubleshooting. */
public final class Counters {
    /** The counters, apart from refusals, which are counted by error code. */
    public enum Counter {
        ENTRIES_APPLIED,
        REQUESTS_APPLIED,
        EVENTS,
        REQUESTS_RECEIVED,
        REQUESTS_FORWARDED,
        READS,
        MALFORMED_CALLS,
        CONNECTIONS_REFUSED,
        CONNECTIONS_CUT_OFF,
        STREAMS_BROKEN,
        WATCHES_COMPACTED,
        QUEUE_LOG_LEFT_OUT,
        AUDIT_LEFT_OUT,
        LOGINS_REFUSED,
        CALLS_UNAUTHENTICATED,
        OBSERVER_FAILURES
    }

    private final Map<Counter, LongAdder> counters = new EnumMap<>(Counter.class);
    private final Map<ErrorCode, LongAdder> refusals = new EnumMap<>(ErrorCode.class);

    public Counters() {
        for (Counter counter : Counter.values()) {
            counters.put(counter, new LongAdder());
        }
        for (ErrorCode code : ErrorCode.values()) {
            refusals.put(code, new LongAdder());
        }
    }

    @SuppressWarnings("NullAway") // the map has every key
    public void count(Counter counter) {
        counters.get(counter).increment();
    }

    @SuppressWarnings("NullAway") // the map has every key
    public void add(Counter counter, long count) {
        counters.get(counter).add(count);
    }

    @SuppressWarnings("NullAway") // the map has every key
    public void countRefusal(ErrorCode code) {
        refusals.get(code).increment();
    }

    /** All counters by lower-case name. Refusals appear as {@code refused_code}, and only if not zero. */
    public Map<String, Long> all() {
        Map<String, Long> all = new TreeMap<>();
        counters.forEach((counter, sum) -> all.put(counter.name().toLowerCase(java.util.Locale.ROOT), sum.sum()));
        refusals.forEach((code, sum) -> {
            if (sum.sum() > 0) {
                all.put("refused_" + code.name().toLowerCase(java.util.Locale.ROOT), sum.sum());
            }
        });
        return all;
    }
}
