package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.lock.LockNode.Place;
import io.whatnot.core.state.map.OrderedMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Iterates, in order of arrival, over the waiting requests that can be granted after a change. The caller must grant
 * each request before it asks for the next.
 *
 * <p>A grant never makes another request grantable. The end of a lease can do so for the requests it blocked. So one
 * pass over the queues that the freed targets blocked is enough, merged by arrival. The pass leaves a queue as soon as
 * a held lock blocks all owners except its holder. Only owners that hold a lease can overtake an EXCLUSIVE request that
 * still waits. So a release is cheap, however long the queue is.
 *
 * <p>For a pool, only the head of the queue is checked. If that claim is granted, the next is checked.
 *
 * <p>There is one more case. When a waiting owner loses a lease, or a request is withdrawn, indirect waits through it
 * end. Suppose request A could overtake B only because B waited for A's owner in this way. Now A waits behind B, and
 * through B perhaps for the owner of a request C behind A. Then C may overtake A, in any queue. So this case also
 * checks the requests that only queue order blocks and whose owners hold a lease.
 */
public final class Grants {
    /**
     * A target that is no longer held, or no longer waited for.
     *
     * @param namespace the target's namespace
     * @param target the target; a claim stands for all free slots of its pool
     * @param elsewhere whether requests may have waited indirectly through its owner, which affects other queues
     */
    public record Freed(String namespace, Target target, boolean elsewhere) {}

    private record Line(String namespace, AbsolutePath path, boolean below, Scope scope, Mode mode) {}

    private record Spot(String namespace, AbsolutePath path) implements Comparable<Spot> {
        @Override
        public int compareTo(Spot other) {
            int order = namespace.compareTo(other.namespace);
            return order != 0 ? order : path.compareTo(other.path);
        }
    }

    /** A request to check, with the lock queue or pool in which it was found, if any. */
    private record Candidate(long arrival, @Nullable Line line, Pools.@Nullable Place pool) {
        Candidate(long arrival, @Nullable Line line) {
            this(arrival, line, null);
        }
    }

    private static final Mode[] MODES = Mode.values();

    private final Locks locks;
    private final PriorityQueue<Candidate> candidates =
            new PriorityQueue<>(2, (a, b) -> Long.compare(a.arrival, b.arrival));
    private final TreeSet<Long> judged = new TreeSet<>();
    /** Paths where an earlier EXCLUSIVE request still waits. Owners without a lease must wait there too. */
    private final TreeSet<Spot> occupied = new TreeSet<>();

    private @Nullable Candidate last;
    private boolean thoseWhoHoldAdded;

    Grants(Locks locks, List<Freed> freed) {
        this.locks = locks;
        Set<Line> lines = new LinkedHashSet<>();
        Set<Pools.Place> pools = new LinkedHashSet<>();
        boolean elsewhere = false;
        for (Freed one : freed) {
            elsewhere |= one.elsewhere;
            if (one.target.isClaim()) {
                pools.add(Pools.placeOf(one.namespace, one.target));
            } else {
                addLines(one, lines);
            }
        }
        lines.forEach(line -> advance(new Candidate(0, line)));
        pools.forEach(pool -> advance(new Candidate(0, null, pool)));
        if (elsewhere) {
            addThoseHeldUpInLine();
        }
    }

    /** Checks all waiting requests. */
    Grants(Locks locks) {
        this.locks = locks;
        locks.waiting().forEach(entry -> candidates.add(new Candidate(entry.key(), null)));
    }

    Grants(Locks locks, boolean elsewhere) {
        this.locks = locks;
        if (elsewhere) {
            addThoseHeldUpInLine();
        }
    }

    /** Adds the queues that a target blocked: at its path, at the prefixes above it, and below it. */
    private void addLines(Freed freed, Set<Line> lines) {
        Target target = freed.target;
        AbsolutePath path = target.path();
        LockNode node = locks.tree(freed.namespace);
        for (int depth = 0; node != null; depth++) {
            for (Mode mode : MODES) {
                if (mode.conflictsWith(target.mode())) {
                    addLine(lines, node, freed.namespace, path, depth, Scope.PREFIX, mode);
                    if (depth == path.depth()) {
                        addLine(lines, node, freed.namespace, path, depth, Scope.ELEMENT, mode);
                        if (target.scope() == Scope.PREFIX) {
                            lines.add(new Line(freed.namespace, path, true, Scope.ELEMENT, mode));
                        }
                    }
                }
            }
            node = depth == path.depth() ? null : node.children().get(path.section(depth));
        }
    }

    private static void addLine(
            Set<Line> lines, LockNode node, String namespace, AbsolutePath path, int depth, Scope scope, Mode mode) {
        if (!node.queue().of(scope, mode).isEmpty()) {
            lines.add(new Line(namespace, path.ancestor(depth), false, scope, mode));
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
            return locks.mustWait(request);
        }
        if (!occupied.isEmpty()
                && !locks.holdsSomething(request.owner())
                && request.targets().stream()
                        .anyMatch(t -> occupied.contains(new Spot(request.namespace(), t.path())))) {
            return true;
        }
        if (!locks.mustWait(request)) {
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
        Line line = from.line;
        if (line == null) {
            return;
        }
        if (!line.below && !occupied.isEmpty() && occupied.contains(new Spot(line.namespace, line.path))) {
            addThoseWhoHold();
            return;
        }
        LockNode root = locks.tree(line.namespace);
        LockNode node = Conflicts.find(root, line.path);
        if (node == null) {
            return;
        }
        Long next = next(node, line, from.arrival);
        if (next == null) {
            return;
        }
        Owner holder = Conflicts.barrier(root, line.path, line.mode, line.below);
        if (holder == null) {
            candidates.add(new Candidate(next, line));
            return;
        }
        WaitingRequest itsOwn = locks.waitingOf(holder);
        if (itsOwn != null) {
            candidates.add(new Candidate(itsOwn.arrival(), null));
        }
    }

    private static @Nullable Long next(LockNode node, Line line, long after) {
        if (!line.below) {
            OrderedMap.Entry<Long, Target> next =
                    node.queue().of(line.scope, line.mode).higher(after);
            return next == null ? null : next.key();
        }
        OrderedMap<Place, Target> queue =
                line.mode == Mode.EXCLUSIVE ? node.exclusiveQueueBelow() : node.sharedQueueBelow();
        OrderedMap.Entry<Place, Target> next = queue.higher(new Place(after, Integer.MAX_VALUE));
        return next == null ? null : next.key().arrival();
    }
}
