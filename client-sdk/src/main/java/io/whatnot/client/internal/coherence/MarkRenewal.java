package io.whatnot.client.internal.coherence;

import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.recipe.Retries;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps groups under {@link SharedMarks} while a writer may still commit. The put of a mark also invalidates its groups, so a renewal
 * makes up for a mark that has lapsed. Guarded by the client lock.
 */
final class MarkRenewal {
    private static final long CHECK_MILLIS = 1_000;

    /** A mark with less time is replaced, so that half a ttl is left whenever a writer ends or its process dies. */
    private static final Duration LEFT_MIN = Mark.WAIT.plusSeconds(10);

    /** Only an application that leaks its sessions has so many. */
    private static final int WRITERS_MAX = 10_000;

    private final CacheState cache;
    private final ClientContext context;
    private final Map<BooleanSupplier, Set<Long>> groupsByWriter = new LinkedHashMap<>();

    /** Those of writers that have ended, until a mark is known to hide them for half a ttl. */
    private final Set<Long> ended = new HashSet<>();

    /** Those of writers beyond the limit, whose end the client can't notice. */
    private final Set<Long> permanent = new HashSet<>();

    /** Null while there is nothing to renew. */
    private @Nullable Retries retries;

    MarkRenewal(CacheState cache) {
        this.cache = cache;
        this.context = cache.client.context;
    }

    void add(Collection<Long> groups, BooleanSupplier goesOn) {
        if (cache.client.hasLeft()) {
            return;
        }
        groupsOf(goesOn).addAll(groups);
        if (retries == null) {
            retries = new Retries(
                    context, context.logger(MarkRenewal.class), "the renewal of marks in " + cache, this::renew);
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
        return groupsByWriter.computeIfAbsent(writer, unused -> new HashSet<>());
    }

    private void warnOfLimit() {
        if (permanent.isEmpty()) {
            context.lock()
                    .later(() -> context.logger(MarkRenewal.class)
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
        ended.removeIf(group -> cache.sharedMarks.hidesFor(group, Mark.WAIT));
        Set<Long> due = new TreeSet<>(ended);
        due.addAll(permanent);
        groupsByWriter.values().forEach(due::addAll);
        if (due.isEmpty() && groupsByWriter.isEmpty()) {
            stop();
            return;
        }
        Mark.allReady(cache.sharedMarks.cover(due, LEFT_MIN))
                .whenComplete((nothing, failure) -> context.lock().run(() -> renewed(failure)));
    }

    private void renewed(@Nullable Throwable failure) {
        if (retries == null) {
            return;
        }
        if (failure == null) {
            retries.succeeded();
            retries.after(CHECK_MILLIS);
        } else {
            retries.failed(Futures.causeOf(failure).getMessage() + ". Other processes may serve old values meanwhile");
        }
    }

    boolean isIdle() {
        return retries == null;
    }

    void stop() {
        if (retries != null) {
            retries.stop();
            retries = null;
        }
    }
}
