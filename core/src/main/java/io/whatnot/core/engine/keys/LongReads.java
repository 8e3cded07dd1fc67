package io.whatnot.core.engine.keys;

import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Bounds;
import io.whatnot.core.model.KeyOperation.Content;
import io.whatnot.core.model.KeyOperation.Order;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.state.keys.KeyLease;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.time.Scheduler;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Lets one long read run at a time, and lets connections take turns. All reads of a node share its few read threads, so a
 * hundred reads of a million keys would otherwise make every other read time out.
 */
final class LongReads {
    /** A read that looks at more keys and changes is long. This many take about a millisecond. */
    static final int SHORT_KEYS_MAX = 2_000;

    interface Read {
        boolean isWanted();

        /** Begins the read, which must lead to {@link #ended}. */
        void run();
    }

    private final Scheduler scheduler;
    /** By connection. The first connection has the next turn. */
    private final Map<Long, Queue<Read>> waiting = new LinkedHashMap<>();

    private @Nullable Read running;

    LongReads(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    static boolean isLong(KeySpace space, KeyQuery query) {
        if (query instanceof KeyQuery.Read read) {
            return keys(space, read.operation()) > SHORT_KEYS_MAX;
        }
        if (query instanceof KeyQuery.Lease one) {
            KeyLease lease = one.withKeys() ? space.lease(one.lease()) : null;
            return lease != null && lease.keys().size() > SHORT_KEYS_MAX;
        }
        return space.leases().size() > SHORT_KEYS_MAX;
    }

    /** Estimates how many keys and changes an operation looks at. */
    private static long keys(KeySpace space, KeyOperation operation) {
        if (operation instanceof KeyOperation.Get get) {
            return keys(space, get);
        }
        KeyOperation.Branch branch = (KeyOperation.Branch) operation;
        long keys = 0;
        for (KeyComparison condition : branch.conditions()) {
            keys += keys(space, condition.range());
        }
        for (KeyOperation each : branch.then()) {
            keys += keys(space, each);
        }
        for (KeyOperation each : branch.otherwise()) {
            keys += keys(space, each);
        }
        return keys;
    }

    private static long keys(KeySpace space, KeyOperation.Get get) {
        long keys = get.content() == Content.COUNT_ONLY ? 1 : keys(space, get.range());
        if (get.limit() != 0 && get.order().equals(Order.BY_KEY) && get.bounds().equals(Bounds.NONE)) {
            keys = Math.min(keys, get.limit());
        }
        long revisionsBack = get.revision() == 0 ? 0 : space.history().lastRevision() - get.revision();
        return keys + Math.max(0, Math.min(revisionsBack, space.history().size()));
    }

    private static long keys(KeySpace space, KeyRange range) {
        return range.isOneKey() ? 1 : space.count(range);
    }

    /** Runs a read when it has the turn. */
    void add(long connection, Read read) {
        synchronized (this) {
            if (!read.isWanted()) {
                return; // it has reported its end already, and would keep the turn
            }
            if (running != null) {
                waiting.computeIfAbsent(connection, same -> new ArrayDeque<>()).add(read);
                return;
            }
            running = read;
        }
        read.run();
    }

    /** Passes the turn on, if this read has it. */
    synchronized void ended(Read read) {
        if (!read.equals(running)) {
            return;
        }
        running = null;
        while (running == null && !waiting.isEmpty()) {
            Long connection = waiting.keySet().iterator().next();
            Queue<Read> reads = Objects.requireNonNull(waiting.remove(connection));
            Read next = reads.remove();
            if (!reads.isEmpty()) {
                waiting.put(connection, reads);
            }
            if (next.isWanted()) {
                running = next;
                scheduler.schedule(0, next::run); // not from here: it may end at once, and so may all after it
            }
        }
    }
}
