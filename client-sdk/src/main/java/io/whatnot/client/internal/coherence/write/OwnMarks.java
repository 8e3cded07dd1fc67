package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.recipe.Retries;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the marks of single commits that a client has in one cache, and deletes them. A mark counts from its put until it is certain
 * to be gone, because a commit that fails is not always reported. If a deletion fails, the client repeats it, and its log and health
 * tell of that. Guarded by the client lock.
 */
final class OwnMarks {
    private static final int MARKS_MAX = 200;

    /** The marks of all processes stand for all keys beyond {@link CacheKeys#ITEMS_MAX}. */
    private static final int ITEMS_MAX = 3_000;

    /** Beyond it, a commit marks its groups. So large commits that run at the same time leave no shared mark for a minute. */
    private static final int ITEMS_WITH_KEYS_MAX = 2_500;

    /** The end of a mark waits for the next one for as long as its put has taken, but no longer than this. */
    private static final long LINGER_MILLIS_MAX = 100;

    private final Writing client;
    private final CachePaths cache;
    private final ClientContext context;
    private final Set<Element> existing = new LinkedHashSet<>();

    /** Those whose commits are over. The next put replaces one, which then needs no command of its own. */
    private final Deque<Element> ended = new ArrayDeque<>();

    private final RestartableTimer nextDeletion;
    private final Retries cleanUp;
    private boolean isCleaningUp;
    private long warnedNanos;

    OwnMarks(Writing client, CachePaths cache) {
        this.client = client;
        this.cache = cache;
        this.context = client.context;
        this.nextDeletion = context.timer(this::deleteEnded);
        this.cleanUp = client.retries(OwnMarks.class, "the deletion of marks in " + cache, this::deleteAbandoned);
        this.warnedNanos = context.nanoTime() - Mark.TTL.toNanos();
    }

    /** Marks the keys, or the groups that cover them. Returns null if there is room for neither. */
    @Nullable
    Element put(CacheKeys keys, CacheKeys groups, Duration wait) {
        forgetExpired();
        int items = existing.stream().mapToInt(element -> element.keys.size()).sum();
        CacheKeys marked = items + keys.size() <= ITEMS_WITH_KEYS_MAX ? keys : groups;
        if (existing.size() >= MARKS_MAX || items + marked.size() > ITEMS_MAX) {
            warnOfLimit(existing.size(), items);
            return null;
        }
        Element element = new Element(marked, ended.poll());
        existing.add(element);
        element.put(wait);
        return element;
    }

    /** Whether there is room for a mark that may wait for a lock. */
    boolean areFew() {
        return existing.size() < MARKS_MAX / 4;
    }

    private CompletableFuture<Void> deleteEnded() {
        List<CompletableFuture<Boolean>> deletions = new ArrayList<>();
        for (Element element = ended.poll(); element != null; element = ended.poll()) {
            element.delete(element::gone);
            deletions.add(element.end);
        }
        return CompletableFuture.allOf(deletions.toArray(CompletableFuture<?>[]::new));
    }

    private void forgetExpired() {
        long now = context.nanoTime();
        existing.removeIf(element -> element.hasExpiredAt(now));
    }

    private void warnOfLimit(int marks, int items) {
        if (context.nanoTime() - warnedNanos >= Mark.TTL.toNanos()) {
            warnedNanos = context.nanoTime();
            context.lock()
                    .later(() -> context.logger(OwnMarks.class)
                            .warn(
                                    "{} has {} marks of this process with {} keys, which is the limit. Each further commit keeps its whole groups out of all caches for a minute. Look for commits that fail, and for marks that can't be deleted",
                                    cache,
                                    marks,
                                    items));
        }
    }

    /** One deletion at a time, so that an outage does not pile them up. */
    private void deleteAbandoned() {
        forgetExpired();
        Element next = existing.stream()
                .filter(element -> element.failure != null)
                .max(Comparator.comparing(Element::isToBeDeletedAgain))
                .orElse(null);
        if (next == null) {
            isCleaningUp = false;
            cleanUp.succeeded();
        } else if (next.isToBeDeletedAgain()) {
            next.delete(wasMissing -> goOnAfter(next));
        } else {
            goOnAfter(next);
        }
    }

    private void goOnAfter(Element element) {
        if (element.failure == null) {
            cleanUp.after(0);
        } else {
            cleanUp.failed(element.failure.getMessage() + ". No process caches their keys until they expire");
        }
    }

    boolean isIdle() {
        return !isCleaningUp && ended.isEmpty();
    }

    /** The client is closing. Completes when the marks that no commit needs are deleted, or that has failed. */
    CompletableFuture<Void> leave() {
        cleanUp.stop();
        existing.stream().filter(element -> element.awaitsLease).toList().forEach(Element::withdraw);
        return deleteEnded();
    }

    /** The mark of one commit. */
    final class Element extends Mark {
        private final CompletableFuture<Boolean> end = new CompletableFuture<>();

        /** The ended mark at the same path, until the outcome of this put is known. */
        private @Nullable Element replaced;

        /** Its update can't have begun. */
        boolean awaitsLease;

        private boolean isPut;
        private long putNanos;
        private long tookMillis;
        private boolean isCancelled;

        /** Why it may exist although no commit needs it; null unless it is abandoned. */
        private @Nullable WhatnotException failure;

        private Element(CacheKeys keys, @Nullable Element replaced) {
            super(
                    client,
                    OwnMarks.this.cache,
                    replaced == null ? newPath(client, OwnMarks.this.cache) : replaced.path,
                    keys);
            this.replaced = replaced;
            existing.remove(replaced);
        }

        @Override
        public void written(Result result) {
            super.written(result);
            isPut = true;
            putNanos = context.nanoTime();
            tookMillis = TimeUnit.NANOSECONDS.toMillis(ageNanos());
            existing.add(this); // a deletion may have overtaken the put
            if (replaced != null) {
                replaced.gone(((Result.Written) result).version() == 1);
                replaced = null;
            }
            if (isCancelled) {
                delete(wasMissing -> {});
            }
        }

        @Override
        public void notWritten(WhatnotException why) {
            if (why.outcome() == Outcome.NOT_APPLIED && replaced == null && !isPut && wasSentOnce()) {
                forget();
            } else {
                isCancelled = true;
                putNanos = context.nanoTime();
                abandon(why);
            }
        }

        /** Deletes it now, or when its put is answered. */
        void cancel() {
            if (isPut && !isCancelled) {
                delete(wasMissing -> {});
            }
            isCancelled = true;
        }

        private void withdraw() {
            if (!isCancelled) {
                ended.add(this); // its deletion follows its put, also if that is not answered yet
            }
            isCancelled = true;
        }

        /**
         * Its commit is over. The future tells whether it was missing, and never fails.
         *
         * @param isAwaited whether somebody waits until the readers store its keys again
         */
        CompletableFuture<Boolean> end(boolean isAwaited) {
            if (isAwaited || tookMillis == 0 || !wasSentOnce() || client.hasLeft) {
                delete(this::gone);
            } else {
                ended.add(this);
                nextDeletion.startIfStopped(Math.min(tookMillis, LINGER_MILLIS_MAX));
            }
            return end;
        }

        private void gone(boolean wasMissing) {
            context.lock().later(() -> end.complete(wasMissing));
        }

        /** @param then is told whether it was missing. It can run a second time, if an answer follows a time-out */
        private void delete(Consumer<Boolean> then) {
            boolean wasPut = isPut;
            client.delete(cache, path, CallHandler.of(answer -> deleted(answer.result(), wasPut, then), why -> {
                abandon(why);
                then.accept(false);
            }));
        }

        private void deleted(Result result, boolean wasPut, Consumer<Boolean> then) {
            boolean wasMissing = Writing.isMissing(result);
            if (!wasMissing && result instanceof Result.Refused refused) {
                abandon(Errors.of(refused));
            } else if (!wasMissing || wasPut == isPut) { // otherwise the put may have come second
                forget();
            }
            then.accept(wasMissing);
        }

        private void forget() {
            failure = null;
            existing.remove(this);
        }

        private void abandon(WhatnotException why) {
            failure = why;
            if (!isCleaningUp) {
                isCleaningUp = true;
                goOnAfter(this);
            }
        }

        /** The cluster logs each denied request, and rights seldom change. */
        private boolean isToBeDeletedAgain() {
            return failure != null && failure.code() != ErrorCode.PERMISSION_DENIED;
        }

        /** Cluster time stands still in an outage, so only an answer ends a deletion that the client repeats. */
        private boolean hasExpiredAt(long nanos) {
            return (isPut || failure != null) && !isToBeDeletedAgain() && nanos - putNanos >= Mark.TTL.toNanos();
        }
    }
}
