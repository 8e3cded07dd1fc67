package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Futures;
import io.whatnot.client.internal.recipe.Retries;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The marks that the changes of a client share in one cache, if their end is unknown. Nobody deletes them, and a change that finds them in
 * force sends no request. They are renewed while a writer may still commit. A put also invalidates, so it makes up for a mark that has
 * lapsed. A group stands for any item here. Guarded by the client lock.
 */
final class SharedMarks {
    private static final long CHECK_MILLIS = 1_000;

    /** A mark with less time is replaced, so that half a ttl is left whenever a writer ends or its process dies. */
    static final Duration LEFT_MIN = Mark.WAIT.plusSeconds(10);

    /** Only an application that leaks its sessions has so many. */
    private static final int WRITERS_MAX = 10_000;

    /** Changes with an unknown outcome can come with ever new keys. */
    private static final int KEYS_MAX = 1_000;

    private final Writing client;
    private final CachePaths cache;
    private final ClientContext context;
    private final Map<Long, Mark> byGroup = new LinkedHashMap<>();
    private final Map<BooleanSupplier, Set<Long>> groupsByWriter = new LinkedHashMap<>();

    /** Those of writers that have ended, until a mark is known to hide them for half a ttl. */
    private final Set<Long> ended = new HashSet<>();

    /** Those of writers beyond the limit, whose end the client can't notice. */
    private final Set<Long> permanent = new HashSet<>();

    private final Retries retries;
    private boolean isRenewing;

    SharedMarks(Writing client, CachePaths cache) {
        this.client = client;
        this.cache = cache;
        this.context = client.context;
        this.retries = client.retries(SharedMarks.class, "the renewal of marks in " + cache, this::renew);
    }

    /** Completes when marks hide these groups for at least half a ttl. It does so where no user's code may run. */
    CompletableFuture<Void> hide(Collection<Long> groups) {
        WhatnotException refusal = client.refusal(cache);
        return refusal != null ? CompletableFuture.failedFuture(refusal) : cover(groups, Mark.WAIT);
    }

    private CompletableFuture<Void> cover(Collection<Long> groups, Duration time) {
        Set<Mark> marks = new LinkedHashSet<>();
        List<Long> missing = new ArrayList<>();
        for (long group : groups) {
            Mark mark = byGroup.get(group);
            if (mark != null && isUsable(mark, time)) {
                marks.add(mark);
            } else {
                missing.add(group);
            }
        }
        if (!missing.isEmpty()) {
            forgetOld();
            Mark mark = new Mark(client, cache, CacheKeys.of(missing)).put(Mark.WAIT);
            missing.forEach(group -> byGroup.put(group, mark));
            marks.add(mark);
        }
        return Mark.allReady(marks);
    }

    /** Puts the marks of these groups again, because somebody may have deleted them. They keep their paths, so their number does not grow. */
    void refresh(Collection<Long> groups) {
        for (long group : groups) {
            Mark old = byGroup.get(group);
            if (old != null && old.ready.isDone()) {
                Mark again = new Mark(client, cache, old.path, old.keys).put(Mark.WAIT);
                old.keys.items().forEach(item -> byGroup.replace(item, old, again));
            }
        }
    }

    private void forgetOld() {
        byGroup.values().removeIf(mark -> !isUsable(mark, Mark.WAIT));
    }

    private static boolean isUsable(Mark mark, Duration time) {
        return !mark.ready.isDone() || mark.hidesFor(time);
    }

    /** The items by which it can hide these keys. Beyond a number, that is the whole cache. */
    Collection<Long> itemsFor(CacheKeys keys) {
        forgetOld();
        return byGroup.size() + ended.size() + keys.size() > KEYS_MAX ? CacheKeys.ALL.items() : keys.items();
    }

    /** Somebody may have deleted the marks. */
    void forget() {
        byGroup.clear();
    }

    /** Keeps the groups hidden until half a ttl after the writer has ended. */
    void renewWhile(Collection<Long> groups, BooleanSupplier goesOn) {
        (goesOn.getAsBoolean() ? groupsOf(goesOn) : ended).addAll(groups);
        if (!isRenewing) {
            isRenewing = true;
            retries.after(CHECK_MILLIS);
        }
    }

    private Set<Long> groupsOf(BooleanSupplier writer) {
        if (groupsByWriter.size() >= WRITERS_MAX && !groupsByWriter.containsKey(writer)) {
            removeEndedWriters();
            if (groupsByWriter.size() >= WRITERS_MAX) {
                warnOfLimit();
                return permanent;
            }
        }
        return groupsByWriter.computeIfAbsent(writer, _ -> new HashSet<>());
    }

    private void warnOfLimit() {
        if (permanent.isEmpty()) {
            context.lock()
                    .later(() -> context.logger(SharedMarks.class)
                            .warn(
                                    "{} has {} open writers in this process, which is the limit. No process caches the groups of further writers until this process ends. Close each session that has written",
                                    cache,
                                    WRITERS_MAX));
        }
    }

    private void removeEndedWriters() {
        groupsByWriter.entrySet().removeIf(writer -> {
            boolean hasEnded = !writer.getKey().getAsBoolean();
            if (hasEnded) {
                ended.addAll(writer.getValue());
            }
            return hasEnded;
        });
    }

    private void renew() {
        removeEndedWriters();
        ended.removeIf(group -> byGroup.containsKey(group) && byGroup.get(group).hidesFor(Mark.WAIT));
        Set<Long> due = new TreeSet<>(ended);
        due.addAll(permanent);
        groupsByWriter.values().forEach(due::addAll);
        if (due.isEmpty() && groupsByWriter.isEmpty()) {
            stop();
            return;
        }
        cover(due, LEFT_MIN).whenComplete((nothing, failure) -> context.lock().run(() -> renewed(failure)));
    }

    private void renewed(@Nullable Throwable failure) {
        if (failure == null) {
            retries.succeeded();
            retries.after(CHECK_MILLIS);
        } else {
            retries.failed(Futures.causeOf(failure).getMessage() + ". Other processes may serve old values meanwhile");
        }
    }

    boolean isIdle() {
        return !isRenewing;
    }

    void stop() {
        isRenewing = false;
        retries.stop();
    }
}
