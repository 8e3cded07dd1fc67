package io.whatnot.cache.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Counts the loads that a cache has not stored, by reason, and warns once of each avoidable reason that makes the cache useless. */
public final class UnstoredLoads {
    /** It judges so many unstored loads together. */
    private static final int WINDOW = 200;

    private static final int PERCENT_MIN = 90;

    private final LongAdder stored;
    private final Map<Reason, LongAdder> byReason = new ConcurrentHashMap<>();
    private final AtomicLong total = new AtomicLong();

    // Guarded by this.
    private final List<BiConsumer<String, LongAdder>> listeners = new ArrayList<>();
    private final Map<Reason, Long> beforeWindow = new HashMap<>();
    private final Set<Reason> warned = new HashSet<>();
    private long loadsBeforeWindow;
    private @Nullable Logger log;
    private String subject = "";

    UnstoredLoads(LongAdder stored) {
        this.stored = stored;
    }

    /** Turns the warnings on. They begin with the subject, such as {@code The cache "rates"}. */
    public synchronized void warnAs(Logger log, String subject) {
        this.log = log;
        this.subject = subject;
    }

    public void count(Reason why) {
        LongAdder count = byReason.get(why);
        (count != null ? count : add(why)).increment();
        if (total.incrementAndGet() % WINDOW == 0) {
            endWindow();
        }
    }

    private synchronized LongAdder add(Reason why) {
        LongAdder count = new LongAdder();
        LongAdder known = byReason.putIfAbsent(why, count);
        if (known != null) {
            return known;
        }
        listeners.forEach(listener -> listener.accept(why.label(), count));
        return count;
    }

    private synchronized void endWindow() {
        long loads = total.get() + stored.sum() - loadsBeforeWindow;
        loadsBeforeWindow += loads;
        byReason.forEach((why, count) -> {
            long unstored = count.sum() - beforeWindow.getOrDefault(why, 0L);
            beforeWindow.merge(why, unstored, Long::sum);
            boolean isNearlyAll = 100 * unstored >= PERCENT_MIN * Math.max(loads, WINDOW);
            if (log != null && isNearlyAll && why.isAvoidable() && warned.add(why)) {
                log.warn(
                        "{} has not stored {} of its last {} loads ({}). Such a value is not cached, because {}.",
                        subject,
                        Math.min(unstored, loads),
                        loads,
                        why.label(),
                        why.text());
            }
        });
    }

    /** Passes the label and the count of each reason to the listener, now and when one first occurs. */
    public synchronized void forEachReason(BiConsumer<String, LongAdder> listener) {
        listeners.add(listener);
        byReason.forEach((why, count) -> listener.accept(why.label(), count));
    }

    public SortedMap<String, Long> byLabel() {
        SortedMap<String, Long> counts = new TreeMap<>();
        byReason.forEach((why, count) -> counts.put(why.label(), count.sum()));
        return counts;
    }
}
