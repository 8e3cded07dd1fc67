package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.lock.LockNode.Place;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All leases and waiting requests, and the rule for granting a request.
 *
 * <p><b>The rule.</b> A request is granted when its targets conflict with no held lock and no earlier waiting request
 * of another owner. An earlier request is ignored if it waits, directly or indirectly, for the requesting owner. So
 * fairness never queues an owner behind requests that wait for it, and every wait cycle consists of held locks.
 *
 * <p>"Waits for" is defined in order of arrival. A request waits for the owners of conflicting held locks. It also
 * waits for conflicting earlier requests, except those already found to wait for its own owner.
 *
 * <p>Checking a request costs O(depth). The wait-for search ({@link WaitSearch}) runs only if the request conflicts
 * with waiting requests and another request waits for its owner.
 */
public final class Locks {
    /** The estimated sizes of a lease or request and of each target, without strings. */
    private static final long LEASE_BYTES = 500;

    private static final long TARGET_BYTES = 500;
    /** How many targets of an owner are checked for waiting requests, in the hope of saving a search. */
    private static final int LOOKS_MAX = 32;

    private static final OrderedMap<LeaseId, Boolean> NO_LEASES = OrderedMap.empty();

    private final Edit edit;
    private final Pools pools;
    private final Recallable recallable;
    private OrderedMap<String, LockNode> trees;
    private OrderedMap<LeaseId, Lease> leases;
    private OrderedMap<String, OrderedMap<LeaseId, Boolean>> byNamespace;
    /** The locks and claims of owners with a label, to quickly find an owner's leases at, above or below a path. */
    private OrderedMap<HeldAt, Target> byOwner;

    private OrderedMap<Long, WaitingRequest> waiting;
    private OrderedMap<LeaseId, Long> arrivals;
    /** The arrival number of each owner's waiting request. */
    private OrderedMap<Owner, Long> waitingOwners;

    private OrderedMap<Long, Boolean> holdAndWait;
    private OrderedMap<Long, Boolean> heldUpInLine;
    /** The namespaces in which deadlock breaking is off. */
    private OrderedMap<String, Boolean> deadlocksStay;

    private long lastArrival;
    private long bytes;

    /** A target that an owner holds. At the same path, the highest token sorts first. */
    private record HeldAt(Owner owner, String namespace, AbsolutePath path, long token, LeaseId lease)
            implements Comparable<HeldAt> {
        private static final LeaseId NO_LEASE = new LeaseId(0, 0);

        static HeldAt of(Lease lease, Target target) {
            return new HeldAt(lease.owner(), lease.namespace(), target.path(), lease.token(), lease.id());
        }

        /** A key that sorts before all targets of an owner. */
        static HeldAt first(Owner owner) {
            return first(owner, "", AbsolutePath.ROOT);
        }

        /** A key that sorts before all targets of an owner at a path. */
        static HeldAt first(Owner owner, String namespace, AbsolutePath path) {
            return new HeldAt(owner, namespace, path, Long.MAX_VALUE, NO_LEASE);
        }

        @Override
        public int compareTo(HeldAt other) {
            int order = owner.compareTo(other.owner);
            order = order != 0 ? order : namespace.compareTo(other.namespace);
            order = order != 0 ? order : path.compareTo(other.path);
            order = order != 0 ? order : Long.compare(other.token, token);
            return order != 0 ? order : lease.compareTo(other.lease);
        }
    }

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
        this.trees = OrderedMap.empty();
        this.leases = OrderedMap.empty();
        this.byNamespace = OrderedMap.empty();
        this.waiting = OrderedMap.empty();
        this.arrivals = OrderedMap.empty();
        this.byOwner = OrderedMap.empty();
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
        this.trees = from.trees;
        this.leases = from.leases;
        this.byNamespace = from.byNamespace;
        this.waiting = from.waiting;
        this.arrivals = from.arrivals;
        this.byOwner = from.byOwner;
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

    /** The leases of an owner, by id. */
    public List<Lease> leasesOf(Owner owner) {
        Map<LeaseId, Lease> found = new TreeMap<>();
        Iterator<OrderedMap.Entry<HeldAt, Target>> all = heldBy(owner).iterator(HeldAt.first(owner), true);
        while (all.hasNext()) {
            HeldAt held = all.next().key();
            if (!held.owner.equals(owner)) {
                break;
            }
            found.putIfAbsent(held.lease, byId(held.lease));
        }
        return List.copyOf(found.values());
    }

    /** The leases of other owners that conflict with one of the targets, by id. */
    public List<Lease> heldAgainst(String namespace, List<Target> targets, Owner owner) {
        Map<LeaseId, Lease> found = new TreeMap<>();
        for (Target target : locksOf(targets)) {
            Conflicts.held(trees.get(namespace), target, (id, holder) -> {
                if (!holder.equals(owner)) {
                    found.putIfAbsent(id, byId(id));
                }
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

    // ---- the rule

    /** Whether a lock that another owner holds conflicts with one of the targets. O(depth). */
    public boolean isHeldAgainst(String namespace, List<Target> targets, Owner owner) {
        LockNode root = trees.get(namespace);
        for (Target target : locksOf(targets)) {
            if (isHeldAgainst(root, namespace, target, owner)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a path, a descendant or an enclosing prefix is locked, claimed or waited for. O(depth). */
    public boolean isInUse(String namespace, AbsolutePath path) {
        Target all = new Target(path, Scope.PREFIX, Mode.EXCLUSIVE);
        LockNode root = trees.get(namespace);
        return !Conflicts.held(root, all, (id, owner) -> false)
                || !Conflicts.waiting(root, all, WaitingRequest.NOT_ARRIVED, arrival -> false)
                || pools.isClaimed(namespace, path);
    }

    private boolean isHeldAgainst(@Nullable LockNode root, String namespace, Target target, Owner owner) {
        if (Conflicts.isHeldByAnother(root, target.path(), target.mode(), owner)) {
            return true;
        }
        if (target.scope() == Scope.ELEMENT) {
            return false;
        }
        LockNode node = Conflicts.find(root, target.path());
        int below = node == null ? 0 : node.heldBelow(target.mode());
        return below > 0 && below > ownBelow(namespace, target, owner);
    }

    /** How many of the conflicting targets held below a prefix are the owner's own. */
    private int ownBelow(String namespace, Target prefix, Owner owner) {
        int own = 0;
        Iterator<OrderedMap.Entry<HeldAt, Target>> held =
                heldBy(owner).iterator(HeldAt.first(owner, namespace, prefix.path()), true);
        while (held.hasNext()) {
            OrderedMap.Entry<HeldAt, Target> next = held.next();
            Target target = next.value();
            if (!next.key().owner.equals(owner)
                    || !next.key().namespace.equals(namespace)
                    || !target.path().startsWith(prefix.path())) {
                break;
            }
            if (!target.isClaim()
                    && target.mode().conflictsWith(prefix.mode())
                    && target.path().depth() > prefix.path().depth()) {
                own++;
            }
        }
        return own;
    }

    private static List<Target> locksOf(List<Target> targets) {
        return targets.get(0).isClaim() ? List.of() : targets;
    }

    /** Whether the request can't be granted now. */
    public boolean mustWait(WaitingRequest request) {
        if (request.isClaim()) {
            return pools.mustWait(request.namespace(), request.targets().get(0), request.arrival());
        }
        if (isHeldAgainst(request.namespace(), request.targets(), request.owner())) {
            return true;
        }
        if (waiting.isEmpty()) {
            return false;
        }
        LockNode root = trees.get(request.namespace());
        WaitSearch search = new WaitSearch(this, request);
        for (Target target : request.targets()) {
            if (!Conflicts.waiting(root, target, request.arrival(), arrival -> !isBehind(request, arrival, search))) {
                return true;
            }
        }
        return false;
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

    /** Whether deadlock breaking is on in a namespace. A deadlock is broken if any of its namespaces has it on. */
    public boolean cutsDeadlocksIn(String namespace) {
        return !deadlocksStay.containsKey(namespace);
    }

    /** Switches deadlock breaking on or off. The caller must break existing deadlocks. */
    public void cutDeadlocksIn(String namespace, boolean on) {
        deadlocksStay = on ? deadlocksStay.remove(edit, namespace) : deadlocksStay.put(edit, namespace, true);
    }

    /** Whether an earlier conflicting request blocks this request. It does not if it waits for this request's owner. */
    boolean isBehind(WaitingRequest request, long arrival, WaitSearch search) {
        WaitingRequest earlier = byArrival(arrival);
        return !earlier.owner().equals(request.owner()) && !search.waits(earlier);
    }

    /** Other requests can wait for an owner only if one of them wants its leases, or it has another waiting request. */
    boolean isPerhapsWaitedFor(WaitingRequest request) {
        Long arrival = waitingOwners.get(request.owner());
        return (arrival != null && arrival != request.arrival()) || isPerhapsWaitedFor(request.owner());
    }

    /** False only if no request of another owner waits for a lease of this one. Every wait for it would end with such a request. */
    boolean isPerhapsWaitedFor(Owner owner) {
        return isWaitedFor(owner, LOOKS_MAX);
    }

    /**
     * The token of the owner's lease that covers all targets, or 0. If there are several, returns the highest, because
     * a resource that has seen it rejects the others. Checks only leases at or above the first target: a covering lease
     * must have a target there.
     */
    public long coveringToken(String namespace, List<Target> targets, Owner owner) {
        if (!holdsSomething(owner)) {
            return 0;
        }
        AbsolutePath first = targets.get(0).path();
        long token = 0;
        for (int depth = 0; depth <= first.depth(); depth++) {
            AbsolutePath path = first.ancestor(depth);
            Iterator<OrderedMap.Entry<HeldAt, Target>> held =
                    heldBy(owner).iterator(HeldAt.first(owner, namespace, path), true);
            while (held.hasNext()) {
                HeldAt next = held.next().key();
                if (!next.owner.equals(owner)
                        || !next.namespace.equals(namespace)
                        || !next.path.equals(path)
                        || next.token <= token) {
                    break;
                }
                Lease lease = byId(next.lease);
                if (targets.stream().allMatch(target -> lease.covers(namespace, target))) {
                    token = next.token;
                }
            }
        }
        return token;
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
            if (lease.owner().hasLabel()) {
                HeldAt held = HeldAt.of(lease, target);
                byOwner = ends ? byOwner.remove(edit, held) : byOwner.put(edit, held, target);
            }
            if (!target.isClaim()) {
                step(lease.namespace(), new LockNode.Step.Hold(target, lease.id(), lease.owner(), ends));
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
        holdAndWait = holdAndWait.remove(edit, request.arrival());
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
        for (int i = 0; i < request.targets().size(); i++) {
            step(
                    request.namespace(),
                    new LockNode.Step.Wait(request.targets().get(i), new Place(request.arrival(), i), ends));
        }
    }

    private void step(String namespace, LockNode.Step step) {
        trees = trees.update(edit, namespace, root -> LockNode.apply(edit, root, step));
    }

    /** Notes whether an owner that waits holds something. */
    private void noteHolding(Owner owner) {
        Long arrival = waitingOwners.get(owner);
        if (arrival != null) {
            holdAndWait =
                    holdsSomething(owner) ? holdAndWait.put(edit, arrival, true) : holdAndWait.remove(edit, arrival);
            noteWhatHoldsUp(byArrival(arrival));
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

    /** The requests to grant after these targets are no longer held or waited for. */
    public Grants grantsAfter(List<Grants.Freed> freed) {
        return new Grants(this, freed);
    }

    /** The requests to grant after granting was suspended. */
    public Grants grantsToAll() {
        return new Grants(this);
    }

    /**
     * The requests to grant after a new request was queued. If other requests wait for its owner, the requests behind
     * them may now be allowed to overtake.
     */
    public Grants grantsAfter(WaitingRequest newcomer) {
        return new Grants(this, holdsSomething(newcomer.owner()) && isWaitedFor(newcomer.owner()));
    }

    /** Whether another request waits for a lease of this request's owner, or is queued behind this request. */
    public boolean isWaitedFor(WaitingRequest request) {
        return isWaitedFor(request.owner())
                || request.locks().stream()
                        .anyMatch(target ->
                                Conflicts.isAwaitedAfter(tree(request.namespace()), target, request.arrival()));
    }

    /**
     * Whether a request may be waiting for one of the owner's leases. The answer matters only for the requests in
     * {@code heldUpInLine}, so this checks at most that many targets and then assumes true.
     */
    private boolean isWaitedFor(Owner owner) {
        return isWaitedFor(owner, heldUpInLine.size());
    }

    private boolean isWaitedFor(Owner owner, int looksMax) {
        int looks = 0;
        Iterator<OrderedMap.Entry<HeldAt, Target>> all = heldBy(owner).iterator(HeldAt.first(owner), true);
        while (all.hasNext()) {
            OrderedMap.Entry<HeldAt, Target> held = all.next();
            if (!held.key().owner.equals(owner)) {
                return false;
            }
            if (++looks > looksMax || isWaitedFor(owner, held.key().namespace, held.value())) {
                return true;
            }
        }
        return false;
    }

    private boolean isWaitedFor(Owner owner, String namespace, Target held) {
        if (held.isClaim()) {
            Pools.Pool pool = pools.of(namespace, held);
            return pool.isOfOne() && !pool.queue().isEmpty();
        }
        return !Conflicts.waiting(
                trees.get(namespace),
                held,
                WaitingRequest.NOT_ARRIVED,
                arrival -> byArrival(arrival).owner().equals(owner));
    }

    // ---- for the searches of this package

    @Nullable
    LockNode tree(String namespace) {
        return trees.get(namespace);
    }

    /**
     * Visits the leases that must end before the target can be granted: conflicting locks, or the claims on a pool of
     * size 1. For a larger pool, it is unknown which claims must end.
     */
    void waitedFor(String namespace, Target target, Conflicts.HeldVisitor visitor) {
        if (!target.isClaim()) {
            Conflicts.held(trees.get(namespace), target, visitor);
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

    /**
     * A map that contains the owner's locks and claims, and perhaps those of others. An owner without a label has at
     * most one lease, which is rarely searched for. So its map is only built when needed.
     */
    private OrderedMap<HeldAt, Target> heldBy(Owner owner) {
        if (owner.hasLabel()) {
            return byOwner;
        }
        OrderedMap<HeldAt, Target> held = OrderedMap.empty();
        Lease only = leases.get(owner.onlyRequest());
        if (only != null && only.owner().equals(owner)) {
            Edit temporary = new Edit();
            for (Target target : only.targets()) {
                held = held.put(temporary, HeldAt.of(only, target), target);
            }
        }
        return held;
    }

    boolean holdsSomething(Owner owner) {
        OrderedMap.Entry<HeldAt, Target> first = heldBy(owner).higher(HeldAt.first(owner));
        return first != null && first.key().owner.equals(owner);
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

    /** The requests in {@link #holdAndWait()} that only queue order blocks. May also contain others from that set. */
    OrderedMap<Long, Boolean> heldUpInLine() {
        return heldUpInLine;
    }

    @Nullable
    WaitingRequest waitingAt(long arrival) {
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
