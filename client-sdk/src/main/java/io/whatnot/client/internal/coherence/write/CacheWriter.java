package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** What a client does as the writer of one cache. Its public methods require the client lock. */
public final class CacheWriter {
    public final Registration registration;

    final Writing client;
    final CachePaths cache;
    final OwnMarks ownMarks;
    final SharedMarks sharedMarks;
    private final Invalidator invalidator;

    public CacheWriter(Writing client, Invalidator invalidator, CachePaths cache) {
        this.client = client;
        this.invalidator = invalidator;
        this.cache = cache;
        this.registration = new Registration(client, cache);
        this.ownMarks = new OwnMarks(client, cache);
        this.sharedMarks = new SharedMarks(client, cache);
    }

    public Announcement announce() {
        return new Announcement(client, registration);
    }

    /**
     * Begins to mark the keys of a commit.
     *
     * @param groups they cover all the keys, and are marked instead if this client has too many marks
     * @param isAttended whether a thread waits for the invalidation that may follow, so that it must not fail early
     */
    public MarkedCommit mark(CacheKeys keys, Collection<Long> groups, Duration wait, boolean isAttended) {
        WhatnotException refusal = client.refusal(cache);
        OwnMarks.Element own = refusal == null ? ownMarks.put(keys, CacheKeys.of(groups), wait) : null;
        Map<Registration, CacheKeys> written = Map.of(registration, keys);
        return new MarkedCommit(
                client,
                sharedMarks,
                own,
                own != null ? own.ready : hide(groups),
                () -> isAttended ? invalidator.run(written, wait) : invalidator.runUnattended(written, wait));
    }

    /** Marks groups for at least half a ttl. The future completes where no user's code may run. */
    public CompletableFuture<Void> hide(Collection<Long> groups) {
        WhatnotException refusal = client.refusal(cache);
        return refusal != null ? CompletableFuture.failedFuture(refusal) : sharedMarks.cover(groups, Mark.WAIT);
    }

    /** The same, but the half ttl begins when the writer has ended. The client keeps trying if the future fails. */
    public CompletableFuture<Void> hideWhile(Collection<Long> groups, BooleanSupplier goesOn) {
        sharedMarks.renewWhile(groups, goesOn);
        return hide(groups);
    }

    /** The same for the keys of a change that may still be committed, although its writer has ended. */
    public CompletableFuture<Void> hideUnknown(CacheKeys keys) {
        Collection<Long> items = sharedMarks.itemsFor(keys);
        if (client.refusal(cache) == null) {
            sharedMarks.refresh(items);
        }
        return hideWhile(items, () -> false);
    }

    /** Whether it has nothing in the cluster, and no work left. */
    public boolean isIdle() {
        return registration.isGone() && ownMarks.isIdle() && sharedMarks.isIdle();
    }

    /** The client is closing. Completes when that would no longer make readers drop or hide keys without need. Never fails. */
    public CompletableFuture<Void> leave() {
        sharedMarks.stop();
        return CompletableFuture.allOf(ownMarks.leave(), registration.leave());
    }
}
