package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.OrderedMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What {@link Grants} is below feature level 15: it iterates over the waiting requests that can be granted after a
 * change. Its cost has no bound. It stays because a {@link WaitSearch} that gives up makes the result depend on which
 * requests are checked, and a stored log must have the same effect as when it was written.
 *
 * <p>The pass leaves a queue when a held lock blocks it. Behind an EXCLUSIVE request that still waits, it checks all
 * owners that hold and wait. After a change elsewhere, it checks those of them that only queue order blocks.
 */
public final class UnboundedGrants {
    private record Spot(String namespace, AbsolutePath path) implements Comparable<Spot> {
        @Override
        public int compareTo(Spot other) {
            int order = namespace.compareTo(other.namespace);
            return order != 0 ? order : path.compareTo(other.path);
        }
    }

    /** A request to check, with the lock queue or pool in which it was found, if any. */
    private record Candidate(long arrival, Queues.@Nullable Queue line, Pools.@Nullable Place pool) {
        Candidate(long arrival, Queues.@Nullable Queue line) {
            this(arrival, line, null);
        }
    }

    private final Locks locks;
    private final PriorityQueue<Candidate> candidates =
            new PriorityQueue<>(2, (a, b) -> Long.compare(a.arrival, b.arrival));
    private final TreeSet<Long> judged = new TreeSet<>();
    /** Paths where an earlier EXCLUSIVE request still waits. Owners without a lease must wait there too. */
    private final TreeSet<Spot> occupied = new TreeSet<>();

    private @Nullable Candidate last;
    private boolean thoseWhoHoldAdded;

    /** The pass after these targets are no longer held or waited for. */
    public UnboundedGrants(Locks locks, List<Freed> freed) {
        this.locks = locks;
        Set<Queues.Queue> lines = new LinkedHashSet<>();
        Set<Pools.Place> pools = new LinkedHashSet<>();
        boolean elsewhere = false;
        for (Freed one : freed) {
            elsewhere |= one.elsewhere();
            if (one.target().isClaim()) {
                pools.add(Pools.placeOf(one.namespace(), one.target()));
            } else {
                lines.addAll(locks.queues().against(one.namespace(), one.target()));
            }
        }
        lines.forEach(line -> advance(new Candidate(0, line)));
        pools.forEach(pool -> advance(new Candidate(0, null, pool)));
        if (elsewhere) {
            addThoseHeldUpInLine();
        }
    }

    /** Checks all waiting requests. */
    public UnboundedGrants(Locks locks) {
        this.locks = locks;
        locks.waiting().forEach(entry -> candidates.add(new Candidate(entry.key(), null)));
    }

    /** The pass after a request was queued. */
    public UnboundedGrants(Locks locks, WaitingRequest newcomer) {
        this.locks = locks;
        if (locks.rule().isWaitedFor(newcomer.owner())) {
            addThoseHeldUpInLine();
        }
    }

    private void addThoseHeldUpInLine() {
        locks.heldUpInLine().forEach(entry -> candidates.add(new Candidate(entry.key(), null)));
    }

    private void addThoseWhoHold() {
        if (!thoseWhoHoldAdded) {
            thoseWhoHoldAdded = true;
            locks.holdAndWait().forEach(entry -> candidates.add(new Candidate(entry.key(), null)));
        }
    }

    /** The next request that can be granted, or null when there is none. */
    public @Nullable WaitingRequest next() {
        while (true) {
            if (last != null) {
                advance(last);
            }
            last = candidates.poll();
            if (last == null) {
                return null;
            }
            if (judged.add(last.arrival)) {
                WaitingRequest request = locks.waitingAt(last.arrival);
                if (request != null) {
                    if (!mustWait(request)) {
                        return request;
                    }
                    locks.noteWhatHoldsUp(request);
                }
            }
        }
    }

    private boolean mustWait(WaitingRequest request) {
        if (request.isClaim()) {
            return locks.rule().mustWait(request);
        }
        if (!occupied.isEmpty()
                && !locks.holdsSomething(request.owner())
                && request.targets().stream()
                        .anyMatch(t -> occupied.contains(new Spot(request.namespace(), t.path())))) {
            return true;
        }
        if (!locks.rule().mustWait(request)) {
            return false;
        }
        for (Target target : request.targets()) {
            if (target.mode() == Mode.EXCLUSIVE) {
                occupied.add(new Spot(request.namespace(), target.path()));
            }
        }
        return true;
    }

    /** Adds the next candidate, if any, from the same queue as {@code from}. */
    private void advance(Candidate from) {
        if (from.pool != null) {
            Pools.Pool pool = locks.pools().at(from.pool);
            OrderedMap.Entry<Long, LeaseId> first =
                    pool == null ? null : pool.queue().first();
            if (first != null && first.key() != from.arrival) { // otherwise the head blocks the whole queue
                candidates.add(new Candidate(first.key(), null, from.pool));
            }
            return;
        }
        Queues.Queue line = from.line;
        if (line == null) {
            return;
        }
        if (!line.isBelow()
                && !occupied.isEmpty()
                && occupied.contains(new Spot(line.namespace(), line.target().path()))) {
            addThoseWhoHold();
            return;
        }
        long next = locks.queues().next(line, from.arrival);
        if (next == Queues.NONE) {
            return;
        }
        Owner holder = locks.holders().blocking(line, false);
        if (holder == null) {
            candidates.add(new Candidate(next, line));
            return;
        }
        WaitingRequest itsOwn = locks.waitingOf(holder);
        if (itsOwn != null) {
            candidates.add(new Candidate(itsOwn.arrival(), null));
        }
    }
}
