package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the holders, queues and blockers at a path. Used for answers, and by commands that limit a queue or end all
 * leases in one place. The cost depends on the size of the result and the depth of the path.
 */
public final class LockTrace {
    /**
     * A lease or an earlier request that blocks a request.
     *
     * @param lease the lease, or null
     * @param request the request, or null
     * @param target its conflicting target
     */
    public record Obstacle(@Nullable Lease lease, @Nullable WaitingRequest request, Target target) {}

    /** Locks from the root down, then claims. It depends only on the target that is shown. */
    public static final Comparator<Obstacle> LEASES_BY_TARGET = Comparator.comparing(
                    (Obstacle each) -> each.target.isClaim())
            .thenComparing(each -> each.target.path())
            .thenComparing(each -> Objects.requireNonNull(each.lease).id());

    /** A list of blockers gives up on a target after so many locks of the owner that asks. */
    static final int OWN_LOCKS_MAX = 1_000;

    /** It also gives up after so many earlier requests, if it finds too few that the request may not pass. */
    private static final int EARLIER_MAX = 128;

    private final Locks locks;
    private final Predicate<Target> shown;
    private final boolean showsAll;

    LockTrace(Locks locks) {
        this(locks, target -> true, true);
    }

    private LockTrace(Locks locks, Predicate<Target> shown, boolean showsAll) {
        this.locks = locks;
        this.shown = shown;
        this.showsAll = showsAll;
    }

    /** A trace whose lists have only these targets. The others don't count towards the limit of a list. */
    public LockTrace showing(Predicate<Target> targets) {
        return new LockTrace(locks, targets, false);
    }

    /** The number of requests that wait at exactly the target's path, or for the pool that serves a claim. */
    public int queueLength(String namespace, Target target) {
        if (target.isClaim()) {
            return locks.pools().of(namespace, target).queue().size();
        }
        return locks.queues().lengthAt(namespace, target.path());
    }

    /**
     * Up to {@code max} leases that lock the path (with PREFIX, any part of its subtree), from the root down. They are
     * followed by the claims on the pools for these paths.
     */
    public List<Obstacle> heldIn(String namespace, AbsolutePath path, Scope scope, int max) {
        Target all = new Target(path, scope, Mode.EXCLUSIVE);
        Map<LeaseId, Obstacle> found = new LinkedHashMap<>();
        locks.holders().visit(namespace, all, (id, owner) -> {
            Lease lease = locks.byId(id);
            Target target = conflicting(lease.targets(), all);
            if (target != null) {
                found.putIfAbsent(id, new Obstacle(lease, null, target));
            }
            return found.size() < max;
        });
        for (Pools.Place place : locks.pools().about(namespace, path, scope == Scope.PREFIX)) {
            for (Obstacle claim : claimsOf(place, max - found.size())) {
                found.put(Objects.requireNonNull(claim.lease).id(), claim);
            }
        }
        return List.copyOf(found.values());
    }

    /** Whether a namespace has more than so many held targets, or more than so many that are waited for. */
    public boolean hasMoreThan(String namespace, int max) {
        Target all = Target.prefix("/");
        long held = locks.holders().count(namespace, all);
        long wanted = locks.queues().count(namespace, all, Queues.NONE);
        for (OrderedMap.Entry<Pools.Place, Pools.Pool> pool : locks.pools().in(namespace)) {
            held += pool.value().claims().size();
            wanted += pool.value().queue().size();
        }
        return held > max || wanted > max;
    }

    /** Up to {@code max} claims of a pool, by id. */
    public List<Obstacle> claimsOf(Pools.Place place, int max) {
        List<Obstacle> found = new ArrayList<>();
        Pools.Pool pool = locks.pools().at(place);
        Iterator<OrderedMap.Entry<LeaseId, Owner>> claims =
                pool == null ? Collections.emptyIterator() : pool.claims().iterator();
        while (claims.hasNext() && found.size() < max) {
            Lease claim = locks.byId(claims.next().key());
            if (shown.test(claim.targets().get(0))) {
                found.add(new Obstacle(claim, null, claim.targets().get(0)));
            }
        }
        return found;
    }

    /** Up to {@code max} claims that wait for a pool and arrived before {@code before}, in queue order. */
    public List<Obstacle> claimantsOf(Pools.Place place, long before, int max) {
        List<Obstacle> found = new ArrayList<>();
        Pools.Pool pool = locks.pools().at(place);
        Iterator<OrderedMap.Entry<Long, LeaseId>> line =
                pool == null ? Collections.emptyIterator() : pool.queue().iterator();
        while (line.hasNext() && found.size() < max) {
            WaitingRequest request = locks.byArrival(line.next().key());
            if (request.arrival() >= before) {
                break;
            }
            if (shown.test(request.targets().get(0))) {
                found.add(new Obstacle(null, request, request.targets().get(0)));
            }
        }
        return found;
    }

    /**
     * Up to {@code max} requests that wait to lock the path (with PREFIX, any part of its subtree), or wait for the
     * pools for these paths. In order of arrival.
     */
    public List<Obstacle> waitingIn(String namespace, AbsolutePath path, Scope scope, int max) {
        Target all = new Target(path, scope, Mode.EXCLUSIVE);
        TreeMap<Long, Obstacle> found = new TreeMap<>();
        locks.queues().visit(namespace, all, WaitingRequest.NOT_ARRIVED, arrival -> {
            WaitingRequest request = locks.byArrival(arrival);
            Target target = conflicting(request.targets(), all);
            if (target != null) {
                found.put(arrival, new Obstacle(null, request, target));
            }
            if (found.size() > max) {
                found.pollLastEntry();
            }
            return true;
        });
        for (Pools.Place place : locks.pools().about(namespace, path, scope == Scope.PREFIX)) {
            for (Obstacle claimant : claimantsOf(place, WaitingRequest.NOT_ARRIVED, max)) {
                found.put(Objects.requireNonNull(claimant.request).arrival(), claimant);
            }
        }
        while (found.size() > max) {
            found.pollLastEntry();
        }
        return List.copyOf(found.values());
    }

    /** Up to {@code max} of the leases and earlier requests that a request waits for. */
    public List<Obstacle> obstacles(WaitingRequest request, int max) {
        if (request.isClaim()) {
            return obstaclesToClaim(request, max);
        }
        List<Obstacle> found = new ArrayList<>();
        List<Target> wanted = showsAll
                ? request.targets()
                : request.targets().stream().filter(shown).toList();
        int passedMax = locks.isBounded() ? OWN_LOCKS_MAX : Integer.MAX_VALUE;
        for (Target target : wanted) {
            locks.holders().visitOthers(request.namespace(), target, request.owner(), passedMax, (id, owner) -> {
                if (found.size() < max && !isFound(found, locks.byId(id), null)) {
                    Lease lease = locks.byId(id);
                    addIfShown(found, lease, null, conflicting(lease.targets(), target));
                }
                return found.size() < max;
            });
        }
        if (!showsAll) {
            found.sort(LEASES_BY_TARGET); // the search meets a lease at its first target, which may be hidden
        }
        WaitSearch search = new WaitSearch(locks, request, new SearchBudget(locks));
        int looksMax = locks.isBounded() && showsAll ? EARLIER_MAX : Integer.MAX_VALUE;
        for (Target target : wanted) {
            int[] looks = new int[1];
            locks.queues().visit(request.namespace(), target, request.arrival(), arrival -> {
                WaitingRequest earlier = locks.byArrival(arrival);
                if (found.size() < max
                        && !isFound(found, null, earlier)
                        && locks.rule().isBehind(request, arrival, search)) {
                    addIfShown(found, null, earlier, conflicting(earlier.targets(), target));
                }
                return found.size() < max && ++looks[0] < looksMax;
            });
        }
        return found;
    }

    /** The held claims of all owners if the pool lacks free slots, then the earlier waiting claims. */
    private List<Obstacle> obstaclesToClaim(WaitingRequest request, int max) {
        Target claim = request.targets().get(0);
        Pools.Place place = Pools.placeOf(request.namespace(), claim);
        boolean hasRoom = locks.pools().of(request.namespace(), claim).hasRoomFor(claim.slots());
        List<Obstacle> found = hasRoom ? new ArrayList<>() : claimsOf(place, max);
        found.addAll(claimantsOf(place, request.arrival(), max - found.size()));
        return found;
    }

    @SuppressWarnings("ReferenceEquality") // the state has one instance of each lease and request
    private static boolean isFound(List<Obstacle> found, @Nullable Lease lease, @Nullable WaitingRequest request) {
        for (Obstacle obstacle : found) {
            if (obstacle.lease == lease && obstacle.request == request) {
                return true;
            }
        }
        return false;
    }

    private static void addIfShown(
            List<Obstacle> found, @Nullable Lease lease, @Nullable WaitingRequest request, @Nullable Target target) {
        if (target != null) {
            found.add(new Obstacle(lease, request, target));
        }
    }

    /** The first target that conflicts and is shown; null if none is shown. */
    private @Nullable Target conflicting(List<Target> targets, Target with) {
        for (int i = 0; i < targets.size(); i++) { // an iterator would be allocated for each obstacle
            Target target = targets.get(i);
            if (with.conflictsWith(target) && shown.test(target)) {
                return target;
            }
        }
        return null;
    }

    /**
     * A request's queue position: 1 plus the number of conflicting targets of earlier waiting requests. An earlier
     * request with several conflicting targets counts once for each.
     */
    public long position(WaitingRequest request) {
        long position = 1;
        if (request.isClaim()) {
            return position
                    + locks.pools()
                            .of(request.namespace(), request.targets().get(0))
                            .queue()
                            .rank(request.arrival());
        }
        for (Target target : request.targets()) {
            position += locks.queues().count(request.namespace(), target, request.arrival());
        }
        return position;
    }
}
