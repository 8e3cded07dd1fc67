package io.whatnot.client.internal.lease.jdk;

import io.whatnot.client.SemaphoreClaim;
import io.whatnot.client.internal.lease.transaction.TakenLease;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The permits of one semaphore that this client has acquired and not released. A claim can end only as a whole, so it
 * may stay held after some of its permits are released. Not thread-safe.
 */
public final class Permits {
    /** Claims by their number of permits, newest last. */
    private final TreeMap<Long, List<SemaphoreClaim>> claims = new TreeMap<>();

    private long acquired;
    /** The number of released permits whose claims could not be ended yet. */
    private long released;

    void add(SemaphoreClaim claim) {
        claims.computeIfAbsent(claim.slots(), slots -> new ArrayList<>()).add(claim);
        acquired += claim.slots();
    }

    /** Returns the number of permits that are acquired and not released. */
    long count() {
        return acquired - released;
    }

    /**
     * Releases permits and returns the claims to end: the largest that the released permits cover. Among claims of
     * equal size, a lost claim goes first, because the others still protect running work.
     */
    List<SemaphoreClaim> take(int permits) {
        released += permits;
        List<SemaphoreClaim> taken = new ArrayList<>();
        for (Long size = claims.floorKey(released); size != null; size = claims.floorKey(released)) {
            List<SemaphoreClaim> ofSize = Optional.ofNullable(claims.get(size)).orElseThrow();
            taken.add(ofSize.remove(nextIn(ofSize)));
            if (ofSize.isEmpty()) {
                claims.remove(size);
            }
            released -= size;
            acquired -= size;
        }
        return taken;
    }

    /**
     * A thread releases its own claim if it has one, because the other threads' transactions check theirs. Otherwise a lost claim
     * goes first. A session is lost with all its claims, so those are the oldest.
     */
    private static int nextIn(List<SemaphoreClaim> claims) {
        boolean oldestFirst = !claims.getFirst().isHeld();
        int last = claims.size() - 1;
        for (int i = 0; i <= last; i++) {
            int index = oldestFirst ? i : last - i;
            if (TakenLease.of(claims.get(index)).isTakenByThisThread()) {
                return index;
            }
        }
        return oldestFirst ? 0 : last;
    }
}
