package io.whatnot.core.state.lock;

import io.whatnot.core.model.LeaseId;
import io.whatnot.core.state.map.OrderedMap;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * One pass, in order of arrival, over the waiting requests that a change may have made grantable. The caller must grant
 * each grantable request before it asks for the next. A grant never makes another request grantable.
 *
 * <p><b>Requests in turn.</b> The pass merges the queues that conflict with the freed targets. It leaves a queue at the
 * first lock or request that conflicts with all the rest of it. So it looks at a request only when one of the O(depth)
 * groups of locks and requests before it has emptied. Later requests don't fill these groups again, so a request is
 * checked O(depth) times in its whole wait, however long the queues are.
 *
 * <p><b>Requests that overtake.</b> Only an owner that holds something can overtake, so the pass also looks at the
 * requests of such owners further back in these queues. The wait-for graph can change in other queues too. Suppose A
 * overtook B only because B waited for A's owner, and that wait ends. Now A waits behind B, and through B perhaps for the
 * owner of a request C behind A. Then C may overtake A. In such a case, the pass looks at all owners that hold and wait.
 * All this shares one {@link SearchBudget}, and {@link CycleSearch} finds what the pass has no steps left for.
 */
public final class Grants {
    /** The steps that an overtaker costs if it has to wait on. */
    private static final int CHECK_STEPS = 20;

    /** Yields the arrivals to check in ascending order, and then {@link Queues#NONE}. */
    private interface Source {
        long next(long after);
    }

    /** @param rest what resumes the source in a later entry; null for a source of overtakers */
    private record Candidate(long arrival, Source source, Backlog.@Nullable Task rest) {}

    private final Locks locks;
    private final SearchBudget budget;
    private final PriorityQueue<Candidate> candidates =
            new PriorityQueue<>(2, Comparator.comparingLong(Candidate::arrival));
    private long checked;
    private boolean wasGrantable = true;

    private Grants(Locks locks) {
        this.locks = locks;
        this.budget = new SearchBudget(locks);
    }

    /** The pass after these targets are no longer held or waited for. */
    public static Grants after(Locks locks, List<Freed> freed) {
        Grants grants = new Grants(locks);
        Map<Pools.Place, Freed> pools = new LinkedHashMap<>();
        Map<Queues.Queue, Freed> queues = new LinkedHashMap<>();
        boolean elsewhere = false;
        for (Freed one : freed) {
            if (one.target().isClaim()) {
                pools.put(Pools.placeOf(one.namespace(), one.target()), one);
            } else {
                for (Queues.Queue queue : locks.queues().against(one.namespace(), one.target())) {
                    queues.merge(queue, one, (first, second) -> first.after() <= second.after() ? first : second);
                }
            }
            elsewhere |= one.elsewhere();
        }
        pools.values()
                .forEach(one -> grants.add(new Backlog.Task(Backlog.Kind.GRANT, one.namespace(), one.target()), 0));
        queues.forEach(grants::add);
        if (elsewhere) {
            grants.addAllWhoHold();
        }
        return grants;
    }

    /** The pass after a request was queued. If others wait for its owner, requests behind these may now overtake. */
    public static Grants after(Locks locks, WaitingRequest newcomer) {
        Grants grants = new Grants(locks);
        if (locks.rule().isPerhapsWaitedFor(newcomer.owner())) {
            grants.addAllWhoHold();
        }
        return grants;
    }

    /**
     * The pass that does a task of the backlog, for the requests that arrived later than {@code after}. It leaves overtakers to the
     * leader.
     */
    public static Grants of(Locks locks, Backlog.Task task, long after) {
        Grants grants = new Grants(locks);
        grants.add(task, after);
        return grants;
    }

    private void add(Queues.Queue queue, Freed freed) {
        Backlog.Kind kind = queue.isBelow() ? Backlog.Kind.GRANT_BELOW : Backlog.Kind.GRANT;
        add(new Backlog.Task(kind, queue.namespace(), queue.target()), freed.after());
        if (!locks.holdAndWait().isEmpty()) {
            advance(after -> nextOvertaker(queue, after), freed.after(), null);
        }
    }

    /** A task names a queue, and not what has freed it. So many changes that free one queue leave one task. */
    private void add(Backlog.Task task, long from) {
        if (task.kind() == Backlog.Kind.GRANT_ALL) {
            advance(locks::nextArrival, from, task);
        } else if (task.target().isClaim()) {
            advance(after -> headOf(Pools.placeOf(task.namespace(), task.target()), after), from, task);
        } else {
            Queues.Queue queue =
                    new Queues.Queue(task.namespace(), task.target(), task.kind() == Backlog.Kind.GRANT_BELOW);
            advance(after -> nextInTurn(queue, after), from, task);
        }
    }

    private void addAllWhoHold() {
        if ((long) locks.holdAndWait().size() * CHECK_STEPS <= budget.left()) {
            advance(this::nextWhoHolds, 0, null);
        }
    }

    private void advance(Source source, long after, Backlog.@Nullable Task rest) {
        long next = source.next(after);
        if (next != Queues.NONE) {
            candidates.add(new Candidate(next, source, rest));
        }
    }

    /** A claim that was checked and still waits blocks all the others. */
    private long headOf(Pools.Place place, long after) {
        Pools.Pool pool = locks.pools().at(place);
        OrderedMap.Entry<Long, LeaseId> head =
                pool == null ? null : pool.queue().first();
        return head != null && head.key() > after ? head.key() : Queues.NONE;
    }

    private long nextInTurn(Queues.Queue queue, long after) {
        long next = locks.queues().next(queue, after);
        if (next == Queues.NONE) {
            return next;
        }
        Owner holder = locks.holders().blocking(queue, true);
        if (holder != null) { // its own locks don't block the holder
            WaitingRequest own = locks.waitingOf(holder);
            return own != null && own.arrival() > after ? own.arrival() : Queues.NONE;
        }
        return next <= locks.queues().blocking(queue) ? next : Queues.NONE;
    }

    private long nextOvertaker(Queues.Queue queue, long after) {
        long next = locks.queuesOfHolders().next(queue, after);
        return next == Queues.NONE || locks.holders().blocking(queue, true) == null ? next : Queues.NONE;
    }

    private long nextWhoHolds(long after) {
        OrderedMap.Entry<Long, Boolean> next = locks.holdAndWait().higher(after);
        return next == null ? Queues.NONE : next.key();
    }

    /** The next request to check with {@link #isGrantable}, or null at the end of the pass. */
    public @Nullable WaitingRequest next() {
        while (!candidates.isEmpty() && candidates.element().arrival <= checked) {
            Candidate done = candidates.remove();
            if (done.rest != null || wasGrantable || budget.take(CHECK_STEPS)) {
                advance(done.source, checked, done.rest);
            }
        }
        return candidates.isEmpty() ? null : locks.byArrival(candidates.element().arrival);
    }

    /** Checks the request that {@link #next} has returned. */
    public boolean isGrantable(WaitingRequest request) {
        checked = request.arrival();
        wasGrantable = !locks.rule().mustWait(request, budget);
        return wasGrantable;
    }

    /** The tasks that do the rest of this pass. */
    public List<Backlog.Task> rest() {
        return candidates.stream()
                .map(Candidate::rest)
                .filter(Objects::nonNull)
                .sorted()
                .toList();
    }
}
