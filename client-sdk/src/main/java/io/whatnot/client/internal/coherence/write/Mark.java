package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One put of an element that hides keys from all readers while their data changes. Marks don't exclude each other, so their writers
 * may hold rows. A mark outlasts its writer's session, because a commit can do that too. Guarded by the client lock.
 */
public class Mark implements Broadcast.Write {
    public static final Duration TTL = Duration.ofSeconds(60);

    /** For the readers. The rest of the ttl is for the commit. */
    public static final Duration WAIT = TTL.dividedBy(2);

    final CachePaths cache;
    final AbsolutePath path;
    final CacheKeys keys;
    final CompletableFuture<Void> ready = new CompletableFuture<>();

    private final Writing client;
    private final long sentNanos;
    private @Nullable Broadcast broadcast;
    private @Nullable Revision putAt;
    private int putInCluster;

    Mark(Writing client, CachePaths cache, CacheKeys keys) {
        this(client, cache, newPath(client, cache), keys);
    }

    Mark(Writing client, CachePaths cache, AbsolutePath path, CacheKeys keys) {
        this.client = client;
        this.cache = cache;
        this.path = path;
        this.keys = keys;
        this.sentNanos = client.sessions.leaseNanos();
    }

    static AbsolutePath newPath(Writing client, CachePaths cache) {
        return cache.resolve(CachePaths.MARKS + "/"
                + Long.toHexString(client.context.random().nextLong()));
    }

    /** @param wait for the readers; more than {@link #WAIT} counts as that */
    final Mark put(Duration wait) {
        broadcast = new Broadcast(client, this, wait.compareTo(WAIT) < 0 ? wait : WAIT);
        broadcast.send().whenComplete((nothing, failure) -> {
            if (failure != null) {
                ready.completeExceptionally(failure);
            } else if (client.context.lock().get(() -> holdsFor(Duration.ZERO))) {
                ready.complete(null);
            } else {
                ready.completeExceptionally(new WhatnotException(
                        ErrorCode.UNAVAILABLE,
                        Outcome.NOT_APPLIED,
                        "this process has lost its cluster while it marked keys of " + cache));
            }
        });
        return this;
    }

    @Override
    public List<CachePaths> caches() {
        return List.of(cache);
    }

    @Override
    public Command command(boolean isShort) {
        Value value = Value.of((isShort ? CacheKeys.ALL : keys).encode(), "");
        return new ElementCommand.Put(
                cache.namespace(), path, value, TTL.toMillis(), false, ElementCommand.Condition.NONE, 0);
    }

    @Override
    public void written(Result result) {
        putAt = Result.revisionOf(result);
        putInCluster = client.clusterNumber;
    }

    /** Completes when no process serves or stores the keys of these marks. It does so where no user's code may run. */
    static CompletableFuture<Void> allReady(Collection<Mark> marks) {
        return CompletableFuture.allOf(marks.stream().map(mark -> mark.ready).toArray(CompletableFuture<?>[]::new));
    }

    /** Whether no late copy of its put can replace another mark at its path. */
    boolean wasSentOnce() {
        return broadcast != null && broadcast.isFirstAttempt();
    }

    /** Whether it is on its way or in force, and can last for this time. */
    boolean isUsableFor(Duration time) {
        return ready.isDone() ? hidesFor(time) : ageNanos() < TTL.minus(time).toNanos();
    }

    /** Whether it is ready, has been in force since then, and lasts for this time. */
    boolean hidesFor(Duration time) {
        return ready.isDone() && !ready.isCompletedExceptionally() && holdsFor(time);
    }

    long ageNanos() {
        return client.sessions.leaseNanos() - sentNanos;
    }

    /** A new epoch may lack the element. But nobody subscribes during a recovery, which outlasts the proof of any earlier session. */
    private boolean holdsFor(Duration time) {
        return putAt != null
                && putInCluster == client.clusterNumber
                && client.sessions.isProven(client.requests.session(), putAt.epoch())
                && ageNanos()
                        < (long) (TTL.minus(time).toNanos()
                                * (1 - client.context.options().drift()));
    }
}
