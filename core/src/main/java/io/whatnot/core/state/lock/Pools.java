package io.whatnot.core.state.lock;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Semaphore pools, with their sizes, held claims and queues.
 *
 * <p><b>The rule.</b> A claim is granted when enough slots are free and no earlier claim waits for the same pool. So
 * small claims can't starve a large one. The pool is chosen when the claim arrives: the pool at its path, or else the
 * nearest prefix pool above it.
 *
 * <p>If the cluster loses a pool and clients reclaim its claims, the pool is kept with size 0. It serves no new claims.
 * A new pool at that path takes over the reclaimed claims.
 */
public final class Pools {
    /** The estimated size of a pool, without its path. */
    private static final long POOL_BYTES = 500;

    private final Edit edit;
    private OrderedMap<Place, Pool> pools;
    /** How many claims are held or waited for, by their own path. */
    private OrderedMap<Place, Integer> claimed;
    /** The number of pools in each namespace that has any, without lost pools. */
    private OrderedMap<String, Integer> counts;

    private long bytes;

    /** Where a pool is. */
    public record Place(String namespace, AbsolutePath path) implements Comparable<Place> {
        @Override
        public int compareTo(Place other) {
            int order = namespace.compareTo(other.namespace);
            return order != 0 ? order : path.compareTo(other.path);
        }
    }

    /**
     * A pool.
     *
     * @param size the number of slots; 0 if the pool was lost and not created again
     * @param prefix whether it also serves the paths below it
     * @param used how many slots are claimed
     * @param claims the held claims and their owners
     * @param queue the claims that wait, in the order of their arrival
     * @param expiresMillis when a temporary pool is removed, unless it is in use or was; 0 for other pools
     * @param wasUsed whether a temporary pool was used since that time was set
     */
    public record Pool(
            long size,
            boolean prefix,
            long used,
            OrderedMap<LeaseId, Owner> claims,
            OrderedMap<Long, LeaseId> queue,
            long expiresMillis,
            boolean wasUsed) {
        static final Pool LOST = new Pool(0, false, 0, OrderedMap.empty(), OrderedMap.empty(), 0, false);

        public boolean isTemporary() {
            return expiresMillis != 0;
        }

        /** The pool after a claim has come or gone. Only a release counts as a use, because a claim that is there keeps the pool anyway. */
        private Pool with(long usedNow, OrderedMap<LeaseId, Owner> claimsNow, OrderedMap<Long, LeaseId> queueNow) {
            return new Pool(
                    size,
                    prefix,
                    usedNow,
                    claimsNow,
                    queueNow,
                    expiresMillis,
                    wasUsed || (isTemporary() && usedNow < used));
        }

        /** Whether the pool was lost, so that only its claims are known. */
        public boolean isLost() {
            return size == 0;
        }

        /** Whether the pool is exclusive like a lock: a waiting claim waits for every holder. */
        boolean isOfOne() {
            return size == 1;
        }

        /** A claim of this owner for which all waiting claims wait, or null. */
        @Nullable
        LeaseId blockingClaimOf(Owner owner) {
            OrderedMap.Entry<LeaseId, Owner> claim = isOfOne() ? claims.higher(new LeaseId(owner.session(), 0)) : null;
            while (claim != null && claim.key().session() == owner.session()) {
                if (claim.value().equals(owner)) {
                    return claim.key();
                }
                claim = claims.higher(claim.key());
            }
            return null;
        }

        boolean hasRoomFor(long slots) {
            return used + slots <= size;
        }
    }

    Pools(Edit edit) {
        this.edit = edit;
        this.pools = OrderedMap.empty();
        this.claimed = OrderedMap.empty();
        this.counts = OrderedMap.empty();
    }

    Pools(Pools from, Edit edit) {
        this.edit = edit;
        this.pools = from.pools;
        this.claimed = from.claimed;
        this.counts = from.counts;
        this.bytes = from.bytes;
    }

    // ---- queries

    /** The estimated memory use of the pools in bytes, without held and waiting claims. */
    public long bytes() {
        return bytes;
    }

    /** About how much memory a pool takes; the same on all nodes. */
    public static long bytes(Place place) {
        return POOL_BYTES + place.namespace().length() + place.path().toString().length();
    }

    /** All pools, by namespace and path, also those that were lost. */
    public Iterable<OrderedMap.Entry<Place, Pool>> all() {
        return pools;
    }

    /** The pools of a namespace, by path. */
    public List<OrderedMap.Entry<Place, Pool>> in(String namespace) {
        List<OrderedMap.Entry<Place, Pool>> found = new ArrayList<>();
        Iterator<OrderedMap.Entry<Place, Pool>> it = pools.iterator(new Place(namespace, AbsolutePath.ROOT), true);
        while (it.hasNext()) {
            OrderedMap.Entry<Place, Pool> next = it.next();
            if (!next.key().namespace.equals(namespace)) {
                break;
            }
            found.add(next);
        }
        return found;
    }

    /** How many pools a namespace has, without those that were lost. */
    public int count(String namespace) {
        Integer count = counts.get(namespace);
        return count == null ? 0 : count;
    }

    private void count(Place place, @Nullable Pool before, @Nullable Pool after) {
        int more = (after == null || after.isLost() ? 0 : 1) - (before == null || before.isLost() ? 0 : 1);
        int count = count(place.namespace) + more;
        if (more != 0) {
            counts = count == 0 ? counts.remove(edit, place.namespace) : counts.put(edit, place.namespace, count);
        }
    }

    /** The pool at a path, even if it is lost, or null. */
    public @Nullable Pool at(Place place) {
        return pools.get(place);
    }

    /** The place of the pool that serves a path, or null. O(depth). */
    public @Nullable Place serving(String namespace, AbsolutePath path) {
        for (int depth = path.depth(); depth >= 0; depth--) {
            Place place = new Place(namespace, path.ancestor(depth));
            Pool pool = pools.get(place);
            if (pool != null && !pool.isLost() && (pool.prefix || depth == path.depth())) {
                return place;
            }
        }
        return null;
    }

    /** Whether there is a held or waiting claim at or below a path. */
    boolean isClaimed(String namespace, AbsolutePath path) {
        Iterator<OrderedMap.Entry<Place, Integer>> it = claimed.iterator(new Place(namespace, path), true);
        if (!it.hasNext()) {
            return false;
        }
        Place first = it.next().key();
        return first.namespace.equals(namespace) && first.path.startsWith(path);
    }

    private void countClaim(String namespace, Target claim, int more) {
        Place place = new Place(namespace, claim.path());
        Integer before = claimed.get(place);
        int after = (before == null ? 0 : before) + more;
        claimed = after == 0 ? claimed.remove(edit, place) : claimed.put(edit, place, after);
    }

    /** The pool at a path, the pool that serves it and, if {@code below}, all pools in its subtree. */
    List<Place> about(String namespace, AbsolutePath path, boolean below) {
        Set<Place> found = new LinkedHashSet<>();
        Place serving = serving(namespace, path);
        if (serving != null) {
            found.add(serving);
        }
        Place here = new Place(namespace, path);
        for (Iterator<OrderedMap.Entry<Place, Pool>> it = pools.iterator(here, true); it.hasNext(); ) {
            Place place = it.next().key();
            boolean isIncluded = below ? place.path.startsWith(path) : place.path.equals(path);
            if (!place.namespace.equals(namespace) || !isIncluded) {
                break;
            }
            found.add(place);
        }
        return new ArrayList<>(found);
    }

    /** The pools with held claims at and above a path and, if {@code below}, in its subtree. */
    List<Pool> withClaimsAlong(String namespace, AbsolutePath path, boolean below) {
        Set<Place> places = new LinkedHashSet<>();
        for (int depth = 0; depth < path.depth(); depth++) {
            places.add(new Place(namespace, path.ancestor(depth)));
        }
        places.addAll(about(namespace, path, below));
        return places.stream()
                .map(pools::get)
                .filter(pool -> pool != null && !pool.claims.isEmpty())
                .toList();
    }

    /** The place of the pool that serves a claim. */
    static Place placeOf(String namespace, Target claim) {
        AbsolutePath pool = claim.pool();
        if (pool == null) {
            throw new IllegalStateException(claim + " is served by no pool");
        }
        return new Place(namespace, pool);
    }

    Pool of(String namespace, Target claim) {
        Place place = placeOf(namespace, claim);
        Pool pool = pools.get(place);
        if (pool == null) {
            throw new IllegalStateException("there is no pool at " + place + " for " + claim);
        }
        return pool;
    }

    /** Whether a claim with the given arrival number must wait. */
    boolean mustWait(String namespace, Target claim, long arrival) {
        Pool pool = of(namespace, claim);
        OrderedMap.Entry<Long, LeaseId> first = pool.queue.first();
        return !pool.hasRoomFor(claim.slots()) || (first != null && first.key() < arrival);
    }

    // ---- changes

    /** Creates a pool, or changes the size and scope of the existing pool. */
    public void set(Place place, long size, boolean prefix) {
        Pool before = pools.get(place);
        Pool from = before == null ? Pool.LOST : before;
        put(place, new Pool(size, prefix, from.used, from.claims, from.queue, from.expiresMillis, from.wasUsed));
    }

    /** Makes a pool temporary, or with the time 0 permanent. The caller keeps its deadline. */
    public void setExpiry(Place place, long expiresMillis, boolean wasUsed) {
        Pool from = Objects.requireNonNull(pools.get(place));
        put(place, new Pool(from.size, from.prefix, from.used, from.claims, from.queue, expiresMillis, wasUsed));
    }

    /** Ensures that a reclaimed claim has a pool: adds one of size 0 if none exists. */
    public void expect(Place place) {
        if (pools.get(place) == null) {
            put(place, Pool.LOST);
        }
    }

    /** Removes a pool, which must have no held or waiting claims. */
    public void remove(Place place) {
        Pool pool = pools.get(place);
        if (pool != null) {
            if (!pool.claims.isEmpty() || !pool.queue.isEmpty()) {
                throw new IllegalStateException("pool " + place + " is in use");
            }
            bytes -= bytes(place);
            count(place, pool, null);
            pools = pools.remove(edit, place);
        }
    }

    void hold(String namespace, Target claim, LeaseId lease, Owner owner) {
        countClaim(namespace, claim, 1);
        Pool pool = of(namespace, claim);
        put(
                placeOf(namespace, claim),
                pool.with(pool.used + claim.slots(), pool.claims.put(edit, lease, owner), pool.queue));
    }

    void free(String namespace, Target claim, LeaseId lease) {
        countClaim(namespace, claim, -1);
        Pool pool = of(namespace, claim);
        Place place = placeOf(namespace, claim);
        put(place, pool.with(pool.used - claim.slots(), pool.claims.remove(edit, lease), pool.queue));
        if (pool.isLost() && pool.used == claim.slots()) {
            remove(place);
        }
    }

    void enter(String namespace, Target claim, long arrival, LeaseId request) {
        countClaim(namespace, claim, 1);
        Pool pool = of(namespace, claim);
        put(placeOf(namespace, claim), pool.with(pool.used, pool.claims, pool.queue.put(edit, arrival, request)));
    }

    void leave(String namespace, Target claim, long arrival) {
        countClaim(namespace, claim, -1);
        Pool pool = of(namespace, claim);
        put(placeOf(namespace, claim), pool.with(pool.used, pool.claims, pool.queue.remove(edit, arrival)));
    }

    private void put(Place place, Pool pool) {
        Pool before = pools.get(place);
        if (before == null) {
            bytes += bytes(place);
        }
        count(place, before, pool);
        pools = pools.put(edit, place, pool);
    }
}
