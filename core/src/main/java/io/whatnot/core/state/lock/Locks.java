package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All leases and waiting requests, with their indexes. {@link GrantRule} decides from them who must wait.
 */
public final class Locks {
    /** The estimated sizes of a lease or request and of each target, without strings. */
    private static final long LEASE_BYTES = 500;

    private static final long TARGET_BYTES = 500;

    private static final OrderedMap<LeaseId, Boolean> NO_LEASES = OrderedMap.empty();

    private final Edit edit;
    private final Pools pools;
    private final Recallable recallable;
    private final Holders holders;
    private final Holdings holdings;
    private final Queues queues;
    private final Queues queuesOfHolders;
    private final Backlog backlog;
    private final GrantRule rule = new GrantRule(this);
    private OrderedMap<LeaseId, Lease> leases;
    private OrderedMap<String, OrderedMap<LeaseId, Boolean>> byNamespace;
    private OrderedMap<Long, WaitingRequest> waiting;
    private OrderedMap<LeaseId, Long> arrivals;
    /** The arrival number of each owner's waiting request. */
    private OrderedMap<Owner, Long> waitingOwners;

    private OrderedMap<Long, Boolean> holdAndWait;
    private OrderedMap<Long, Boolean> heldUpInLine;
    /** The namespaces in which deadlock breaking is off. */
    private OrderedMap<String, Boolean> deadlocksStay;

    private boolean isBounded;

    /** The steps of the searches since {@link #beginEntry}. Nothing depends on it in a published state. */
    private int stepsOfEntry;

    private long lastArrival;
    private long bytes;

    /**
     * A wait-for edge from a request to a held lease.
     *
     * @param request the request
     * @param target the request's blocked target
     * @param held the blocking lease
     */
    public record Wait(WaitingRequest request, Target target, Lease held) {}

    /** Creates an instance without leases or waiting requests. */
    public Locks(Edit edit) {
        this.edit = edit;
        this.pools = new Pools(edit);
        this.recallable = new Recallable(edit);
        this.holders = new Holders(edit);
        this.holdings = new Holdings(edit);
        this.queues = new Queues(edit);
        this.queuesOfHolders = new Queues(edit);
        this.backlog = new Backlog(edit);
        this.leases = OrderedMap.empty();
        this.byNamespace = OrderedMap.empty();
        this.waiting = OrderedMap.empty();
        this.arrivals = OrderedMap.empty();
        this.waitingOwners = OrderedMap.empty();
        this.holdAndWait = OrderedMap.empty();
        this.heldUpInLine = OrderedMap.empty();
        this.deadlocksStay = OrderedMap.empty();
    }

    /** The same locks, to be changed under another edit. */
    public Locks(Locks from, Edit edit) {
        this.edit = edit;
        this.pools = new Pools(from.pools, edit);
        this.recallable = new Recallable(from.recallable, edit);
        this.holders = new Holders(from.holders, edit);
        this.holdings = new Holdings(from.holdings, edit);
        this.queues = new Queues(from.queues, edit);
        this.queuesOfHolders = new Queues(from.queuesOfHolders, edit);
        this.backlog = new Backlog(from.backlog, edit);
        this.isBounded = from.isBounded;
        this.stepsOfEntry = from.stepsOfEntry;
        this.leases = from.leases;
        this.byNamespace = from.byNamespace;
        this.waiting = from.waiting;
        this.arrivals = from.arrivals;
        this.waitingOwners = from.waitingOwners;
        this.holdAndWait = from.holdAndWait;
        this.heldUpInLine = from.heldUpInLine;
        this.deadlocksStay = from.deadlocksStay;
        this.lastArrival = from.lastArrival;
        this.bytes = from.bytes;
    }

    // ---- queries

    /** About how much memory all of it takes. */
    public long bytes() {
        return bytes + pools.bytes();
    }

    /** The semaphore pools. */
    public Pools pools() {
        return pools;
    }

    /** The cached leases that are not recalled yet. */
    public Recallable recallable() {
        return recallable;
    }

    /** The work that is left for the next entries. */
    public Backlog backlog() {
        return backlog;
    }

    /** Whether the rules of feature level 15 apply, which bound the work of an entry. */
    public boolean isBounded() {
        return isBounded;
    }

    /** Returns a view that decides which requests must wait. */
    public GrantRule rule() {
        return rule;
    }

    /** Returns a view for looking up the current holders, queues and blockers. */
    public LockTrace trace() {
        return new LockTrace(this);
    }

    /** Returns a view for finding who waits for whom, at a cost that does not depend on the queues. */
    public Contention contention() {
        return new Contention(this);
    }

    /** About how much memory a lease, or a request for one, takes; the same on all nodes. */
    public static long bytes(List<Target> targets, Owner owner, String label) {
        long bytes = LEASE_BYTES + owner.label().length() + label.length();
        for (Target target : targets) {
            AbsolutePath pool = target.pool();
            bytes += TARGET_BYTES + target.path().length() + (pool == null ? 0 : pool.length());
        }
        return bytes;
    }

    private static long bytes(Lease lease) {
        long again = lease.caching() == Caching.NONE ? 0 : Recallable.bytes(lease.targets());
        return bytes(lease.targets(), lease.owner(), lease.label()) + again;
    }

    /** The lease with the given id, or null. */
    public @Nullable Lease lease(LeaseId id) {
        return leases.get(id);
    }

    /** The waiting request with the given id, or null. */
    public @Nullable WaitingRequest waiting(LeaseId id) {
        Long arrival = arrivals.get(id);
        return arrival == null ? null : waiting.get(arrival);
    }

    /** All leases, by id. */
    public Iterable<OrderedMap.Entry<LeaseId, Lease>> leases() {
        return leases;
    }

    /** All waiting requests, in order of arrival. */
    public Iterable<OrderedMap.Entry<Long, WaitingRequest>> waiting() {
        return waiting;
    }

    /** How many leases are held. */
    public int leaseCount() {
        return leases.size();
    }

    /** How many leases a session holds. O(log n). */
    public int leaseCount(long session) {
        return countOf(session, leases);
    }

    /** How many requests wait. */
    public int waitingCount() {
        return waiting.size();
    }

    /** How many requests of a session wait. O(log n). */
    public int waitingCount(long session) {
        return countOf(session, arrivals);
    }

    private static int countOf(long session, OrderedMap<LeaseId, ?> all) {
        return all.rank(new LeaseId(session + 1, 0)) - all.rank(new LeaseId(session, 0));
    }

    /** The number of the latest request that had to wait. */
    public long lastArrival() {
        return lastArrival;
    }

    /** The leases of a session, by sequence. */
    public List<Lease> leasesOf(long session) {
        List<Lease> found = new ArrayList<>();
        for (Iterator<OrderedMap.Entry<LeaseId, Lease>> it = leases.iterator(new LeaseId(session, 0), true);
                it.hasNext(); ) {
            Lease lease = it.next().value();
            if (lease.id().session() != session) {
                break;
            }
            found.add(lease);
        }
        return found;
    }

    /** Whether a lease of an owner covers a target, and passes a test. */
    public boolean isCovered(String namespace, Target target, Owner owner, Predicate<LeaseId> test) {
        return holdings.highestToken(owner, namespace, target, test) != 0;
    }

    /** The leases of other owners that conflict with one of the targets, by id. */
    public List<Lease> heldAgainst(String namespace, List<Target> targets, Owner owner) {
        Map<LeaseId, Lease> found = new TreeMap<>();
        for (Target target : locksOf(targets)) {
            holders.visitOthers(namespace, target, owner, (id, holder) -> {
                found.putIfAbsent(id, byId(id));
                return true;
            });
        }
        return List.copyOf(found.values());
    }

    /** The waiting requests of a session, by sequence. */
    public List<WaitingRequest> waitingOf(long session) {
        List<WaitingRequest> found = new ArrayList<>();
        for (Iterator<OrderedMap.Entry<LeaseId, Long>> it = arrivals.iterator(new LeaseId(session, 0), true);
                it.hasNext(); ) {
            OrderedMap.Entry<LeaseId, Long> entry = it.next();
            if (entry.key().session() != session) {
                break;
            }
            found.add(byArrival(entry.value()));
        }
        return found;
    }

    /** Whether the owner already has a waiting request. */
    public boolean isWaiting(Owner owner) {
        return waitingOwners.containsKey(owner);
    }

    // ---- conflicts and deadlocks

    /** Whether a lock that another owner holds conflicts with one of the targets. O(depth). */
    public boolean isHeldAgainst(String namespace, List<Target> targets, Owner owner) {
        for (Target target : locksOf(targets)) {
            if (isHeldAgainst(namespace, target, owner)) {
                return true;
            }
        }
        return false;
    }

    private boolean isHeldAgainst(String namespace, Target target, Owner owner) {
        int count = holders.count(namespace, target);
        if (count == 0) {
            return false;
        }
        // An owner without a label is not in the holdings, and holds at most one lease.
        if (count <= (owner.hasLabel() ? LeaseCommand.NARROW_TARGETS_MAX : LeaseCommand.TARGETS_MAX)) {
            return !holders.visitOthers(namespace, target, owner, (id, other) -> false);
        }
        return !holdings.hasAny(owner) || count > holdings.countAgainst(owner, namespace, target);
    }

    /** How many of an owner's own locks a list of the blockers of this target may have to skip. O(depth). */
    public int ownAgainst(String namespace, Target target, Owner owner) {
        return target.isClaim() || !holdings.hasAny(owner)
                ? 0
                : Math.min(LockTrace.OWN_LOCKS_MAX, holdings.countAgainst(owner, namespace, target));
    }

    /** Whether a path, a descendant or an enclosing prefix is locked, claimed or waited for. O(depth). */
    public boolean isInUse(String namespace, AbsolutePath path) {
        Target all = new Target(path, Scope.PREFIX, Mode.EXCLUSIVE);
        return holders.count(namespace, all) > 0
                || queues.nextAgainst(namespace, all, 0) != Queues.NONE
                || pools.isClaimed(namespace, path);
    }

    private static List<Target> locksOf(List<Target> targets) {
        return targets.get(0).isClaim() ? List.of() : targets;
    }

    /**
     * The deadlock that a request causes, or would cause if it waited; empty if there is none. Each item has a request
     * and its blocking lease, whose owner sent the next request in the cycle.
     */
    public List<Wait> deadlock(WaitingRequest request) {
        return DeadlockSearch.cycle(this, request);
    }

    /** The deadlock of the youngest deadlocked request. Empty if there is none. */
    public List<Wait> youngestDeadlock() {
        return DeadlockSearch.youngest(this);
    }

    /** Iterates over the deadlocks to break; see {@link Deadlocks}. */
    public Deadlocks deadlocks() {
        return new Deadlocks(this);
    }

    /** The waits of a cycle that {@link CycleSearch} has found in an earlier state; empty if one of them has ended. */
    public List<Wait> waitsOf(ClusterCommand.ResolveWaits.Cycle cycle) {
        return DeadlockSearch.confirm(this, cycle);
    }

    /**
     * Passes on the overtakers that {@link CycleSearch} has found in an earlier state, as far as they still may overtake.
     *
     * @param grant must grant the request
     */
    public void forEachOvertaker(ClusterCommand.ResolveWaits found, Consumer<WaitingRequest> grant) {
        OvertakingProof.forEachProven(this, found, grant);
    }

    /** Whether the wait-for graph has an owner that holds and waits. Without one, it has no cycle. */
    public boolean mayHaveCycles() {
        return !holdAndWait.isEmpty();
    }

    /** True only if nothing that the wait-for graph depends on has changed between two published states. */
    @SuppressWarnings("ReferenceEquality") // a published map is replaced when it changes
    public boolean hasSameWaitsAs(Locks other) {
        return leases == other.leases
                && waiting == other.waiting
                && deadlocksStay == other.deadlocksStay
                && pools.all() == other.pools.all();
    }

    /** Whether deadlock breaking is on in a namespace. A deadlock is broken if any of its namespaces has it on. */
    public boolean cutsDeadlocksIn(String namespace) {
        return !deadlocksStay.containsKey(namespace);
    }

    /** Switches deadlock breaking on or off. The caller must break existing deadlocks. */
    public void cutDeadlocksIn(String namespace, boolean on) {
        deadlocksStay = on ? deadlocksStay.remove(edit, namespace) : deadlocksStay.put(edit, namespace, true);
    }

    /**
     * The token of the owner's lease that covers all targets, or 0. If there are several, returns the highest, because
     * a resource that has seen it rejects the others.
     */
    public long coveringToken(String namespace, List<Target> targets, Owner owner) {
        if (!holdsSomething(owner) || targets.get(0).isClaim()) {
            return 0;
        }
        Target rarest = targets.size() == 1
                ? targets.get(0)
                : Collections.min(
                        targets, Comparator.comparingInt(each -> holdings.countCovering(owner, namespace, each)));
        return holdings.highestToken(owner, namespace, rarest, id -> {
            Lease lease = byId(id);
            return targets.stream().allMatch(target -> lease.covers(namespace, target));
        });
    }

    /** Whether a namespace has a lease or a claim. */
    public boolean isAnyHeldIn(String namespace) {
        return byNamespace.containsKey(namespace);
    }

    /** The first lease, by id, that another session than the given one holds in a namespace. O(log n). */
    public Optional<Lease> leaseOfAnother(String namespace, long session) {
        OrderedMap<LeaseId, Boolean> here = byNamespace.get(namespace);
        OrderedMap.Entry<LeaseId, Boolean> first = here == null ? null : here.first();
        if (here != null && first != null && first.key().session() == session) {
            first = here.higher(new LeaseId(session, Long.MAX_VALUE));
        }
        return first == null ? Optional.empty() : Optional.of(byId(first.key()));
    }

    // ---- changes

    /** Gives the searches a new {@link SearchBudget}. */
    public void beginEntry() {
        stepsOfEntry = 0;
    }

    /** Applies the rules of feature level 15 from now on. */
    public void bound() {
        isBounded = true;
        heldUpInLine = OrderedMap.empty();
    }

    /** Adds a lease, or replaces the lease with the same id. */
    public void grant(Lease lease) {
        int before = leases.size();
        leases = leases.put(edit, lease.id(), lease);
        if (leases.size() > before) {
            byNamespace = byNamespace.update(
                    edit, lease.namespace(), here -> (here == null ? NO_LEASES : here).put(edit, lease.id(), true));
            bytes += bytes(lease);
            hold(lease, false);
            noteHolding(lease.owner());
        }
    }

    /** Removes a lease. */
    public void end(Lease lease) {
        hold(lease, true);
        leases = leases.remove(edit, lease.id());
        byNamespace = byNamespace.update(edit, lease.namespace(), here -> {
            OrderedMap<LeaseId, Boolean> left = here == null ? NO_LEASES : here.remove(edit, lease.id());
            return left.isEmpty() ? null : left;
        });
        bytes -= bytes(lease);
        noteHolding(lease.owner());
    }

    /** Marks a cached lease as recalled, and returns it. */
    public Lease recall(Lease lease) {
        Lease recalled = lease.with(lease.owner(), Caching.RECALLED);
        recallable.note(lease, true);
        leases = leases.put(edit, lease.id(), recalled);
        return recalled;
    }

    private void hold(Lease lease, boolean ends) {
        recallable.note(lease, ends);
        for (Target target : lease.targets()) {
            holdings.note(lease, target, ends);
            if (!target.isClaim()) {
                holders.note(lease, target, ends);
            } else if (ends) {
                pools.free(lease.namespace(), target, lease.id());
            } else {
                pools.hold(lease.namespace(), target, lease.id(), lease.owner());
            }
        }
    }

    /** Queues a request, and returns it with its arrival number. */
    public WaitingRequest enqueue(WaitingRequest asked) {
        WaitingRequest request = asked.arrived(++lastArrival);
        enter(request);
        return request;
    }

    /** Moves the deadline of a waiting request, and returns the request. */
    public WaitingRequest extend(WaitingRequest request, long deadlineMillis) {
        WaitingRequest extended = request.until(deadlineMillis);
        waiting = waiting.put(edit, request.arrival(), extended);
        return extended;
    }

    /** Queues a request from an image at its original position. */
    public void restore(WaitingRequest request) {
        enter(request);
    }

    /** Sets the number of the latest arrival, from an image. */
    public void restoreLastArrival(long arrival) {
        lastArrival = arrival;
    }

    private void enter(WaitingRequest request) {
        stepAll(request, false);
        bytes += bytes(request.targets(), request.owner(), request.label());
        Long arrival = request.arrival(); // one object for all three
        waiting = waiting.put(edit, arrival, request);
        arrivals = arrivals.put(edit, request.id(), arrival);
        waitingOwners = waitingOwners.put(edit, request.owner(), arrival);
        noteHolding(request.owner());
    }

    /** Removes a request from the queue. */
    public void withdraw(WaitingRequest request) {
        stepAll(request, true);
        bytes -= bytes(request.targets(), request.owner(), request.label());
        waiting = waiting.remove(edit, request.arrival());
        arrivals = arrivals.remove(edit, request.id());
        noteHolding(request, false);
        heldUpInLine = heldUpInLine.remove(edit, request.arrival());
        waitingOwners = waitingOwners.remove(edit, request.owner());
    }

    private void stepAll(WaitingRequest request, boolean ends) {
        if (request.isClaim()) {
            Target claim = request.targets().get(0);
            if (ends) {
                pools.leave(request.namespace(), claim, request.arrival());
            } else {
                pools.enter(request.namespace(), claim, request.arrival(), request.id());
            }
            return;
        }
        queues.note(request, ends);
    }

    /** Notes whether an owner that waits holds something. */
    private void noteHolding(Owner owner) {
        WaitingRequest request = waitingOf(owner);
        if (request != null) {
            noteHolding(request, holdsSomething(owner));
            if (!isBounded) {
                noteWhatHoldsUp(request);
            }
        }
    }

    private void noteHolding(WaitingRequest request, boolean holds) {
        long arrival = request.arrival();
        if (holds != holdAndWait.containsKey(arrival)) {
            holdAndWait = holds ? holdAndWait.put(edit, arrival, true) : holdAndWait.remove(edit, arrival);
            queuesOfHolders.note(request, !holds);
        }
    }

    /** Records whether the request's owner holds a lease and only queue order blocks the request. */
    void noteWhatHoldsUp(WaitingRequest request) {
        boolean isInLineOnly = !request.isClaim()
                && holdsSomething(request.owner())
                && !isHeldAgainst(request.namespace(), request.targets(), request.owner());
        heldUpInLine = isInLineOnly
                ? heldUpInLine.put(edit, request.arrival(), true)
                : heldUpInLine.remove(edit, request.arrival());
    }

    // ---- for the searches of this package

    int stepsOfEntry() {
        return edit.isOpen() ? stepsOfEntry : 0;
    }

    void countSteps(int steps) {
        if (isBounded && edit.isOpen()) {
            stepsOfEntry += steps;
        }
    }

    Holders holders() {
        return holders;
    }

    Holdings holdings() {
        return holdings;
    }

    Queues queues() {
        return queues;
    }

    /** The queues with only the requests whose owners hold something. */
    Queues queuesOfHolders() {
        return queuesOfHolders;
    }

    /** The first arrival after the given one that still waits, or {@link Queues#NONE}. */
    long nextArrival(long after) {
        OrderedMap.Entry<Long, WaitingRequest> next = waiting.higher(after);
        return next == null ? Queues.NONE : next.key();
    }

    /**
     * Visits the leases that must end before the target can be granted: conflicting locks, or the claims on a pool of
     * size 1. For a larger pool, it is unknown which claims must end.
     */
    void waitedFor(String namespace, Target target, SearchBudget budget, Holders.Visitor visitor) {
        if (!target.isClaim()) {
            if (budget.allows(holders.count(namespace, target))) {
                holders.visit(namespace, target, visitor);
            }
            return;
        }
        Pools.Pool pool = pools.of(namespace, target);
        if (!pool.isOfOne()) {
            return;
        }
        for (OrderedMap.Entry<LeaseId, Owner> claim : pool.claims()) {
            if (!visitor.visit(claim.key(), claim.value())) {
                return;
            }
        }
    }

    boolean holdsSomething(Owner owner) {
        return holdings.hasAny(owner);
    }

    /** The owner's waiting request, or null. */
    @Nullable
    WaitingRequest waitingOf(Owner owner) {
        Long arrival = waitingOwners.get(owner);
        return arrival == null ? null : waiting.get(arrival);
    }

    /** The waiting requests whose owners hold something. */
    OrderedMap<Long, Boolean> holdAndWait() {
        return holdAndWait;
    }

    /** The requests in {@link #holdAndWait()} that only queue order blocks, and perhaps others. Only below level 15. */
    OrderedMap<Long, Boolean> heldUpInLine() {
        return heldUpInLine;
    }

    /** The waiting request with an arrival number, or null. */
    public @Nullable WaitingRequest waitingAt(long arrival) {
        return waiting.get(arrival);
    }

    WaitingRequest byArrival(long arrival) {
        WaitingRequest request = waiting.get(arrival);
        if (request == null) {
            throw new IllegalStateException("no request of arrival " + arrival + " waits");
        }
        return request;
    }

    Lease byId(LeaseId id) {
        Lease lease = leases.get(id);
        if (lease == null) {
            throw new IllegalStateException("no lease " + id + " is held");
        }
        return lease;
    }
}
