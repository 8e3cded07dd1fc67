package io.whatnot.client.internal.lease;

import io.whatnot.client.SemaphoreClaim;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The permits of one semaphore that this client has acquired and not released. Claims end as a whole, so some permits may be
 * released while their claim goes on. Not safe for several threads at once.
 */
public final class Permits {
    /** By how many permits they have, the latest last. */
    private final TreeMap<Long, List<SemaphoreClaim>> claims = new TreeMap<>();

    private long acquired;
    /** Of those acquired, how many were released that no claim could be ended for. */
    private long released;

    void add(SemaphoreClaim claim) {
        claims.computeIfAbsent(claim.slots(), slots -> new ArrayList<>()).add(claim);
        acquired += claim.slots();
    }

    /** How many are acquired. */
    long count() {
        return acquired - released;
    }

    /**
     * The claims that are to end with so many permits more released: the largest that are no more than that. Of those with as many
     * permits one that was lost goes first, for the others protect work that goes on.
     */
    List<SemaphoreClaim> take(int permits) {
        released += permits;
        List<SemaphoreClaim> taken = new ArrayList<>();
        for (Long size = claims.floorKey(released); size != null; size = claims.floorKey(released)) {
            List<SemaphoreClaim> ofSize = Optional.ofNullable(claims.get(size)).orElseThrow();
            // A session is lost with all its claims, so what was lost is older than what is held.
            taken.add(ofSize.remove(ofSize.get(0).isHeld() ? ofSize.size() - 1 : 0));
            if (ofSize.isEmpty()) {
                claims.remove(size);
            }
            released -= size;
            acquired -= size;
        }
        return taken;
    }
}
