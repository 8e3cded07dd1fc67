package io.whatnot.client.internal.coherence;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.recipe.Retries;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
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

    private final CacheState cache;
    private final ClientContext context;
    private final Set<Element> existing = new LinkedHashSet<>();

    /** Null unless some marks are abandoned. */
    private @Nullable Retries cleanUp;

    private long warnedNanos;

    OwnMarks(CacheState cache) {
        this.cache = cache;
        this.context = cache.client.context;
        this.warnedNanos = context.nanoTime() - Mark.TTL.toNanos();
    }

    /** Marks the keys, or the groups that cover them. Returns null if there is room for neither. */
    @Nullable
    Element put(CacheKeys keys, CacheKeys groups) {
        forgetExpired();
        int items = existing.stream().mapToInt(element -> element.items).sum();
        CacheKeys marked = items + keys.size() <= ITEMS_WITH_KEYS_MAX ? keys : groups;
        if (existing.size() >= MARKS_MAX || items + marked.size() > ITEMS_MAX) {
            warnOfLimit(existing.size(), items);
            return null;
        }
        return new Element(marked);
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
        List<Element> abandoned =
                existing.stream().filter(element -> element.failure != null).toList();
        if (abandoned.isEmpty()) {
            Objects.requireNonNull(cleanUp).succeeded();
            cleanUp = null;
            return;
        }
        abandoned.stream()
                .filter(Element::isToBeDeletedAgain)
                .findFirst()
                .ifPresentOrElse(
                        element -> element.delete(outcome -> goOnAfter(element)), () -> goOnAfter(abandoned.get(0)));
    }

    private void goOnAfter(Element element) {
        if (cleanUp == null) {
            return;
        }
        if (element.failure == null) {
            cleanUp.after(0);
        } else {
            cleanUp.failed(element.failure.getMessage() + ". No process caches their keys until they expire");
        }
    }

    boolean isIdle() {
        return cleanUp == null;
    }

    /** The client is closing. */
    void stop() {
        if (cleanUp != null) {
            cleanUp.stop();
            cleanUp = null;
        }
    }

    /** What a deletion has found. */
    enum Deletion {
        DELETED,
        MISSING,
        FAILED
    }

    /** The element of one commit. It handles the outcome of its put. */
    final class Element implements CallHandler {
        final Mark mark;
        private final AbsolutePath path = Mark.newPath(cache);
        private final int items;
        private boolean isPut;
        private long putNanos;
        private boolean isCancelled;

        /** Why it may exist although no commit needs it; null unless it is abandoned. */
        private @Nullable WhatnotException failure;

        private Element(CacheKeys keys) {
            this.items = keys.size();
            existing.add(this);
            this.mark = new Mark(cache, path, keys, this);
        }

        @Override
        public void answered(Answered answer) {
            if (!(answer.result() instanceof Result.Written)) {
                forget();
                return;
            }
            isPut = true;
            putNanos = context.nanoTime();
            existing.add(this); // a deletion may have overtaken the put
            if (isCancelled) {
                delete(outcome -> {});
            }
        }

        @Override
        public void failed(WhatnotException why) {
            if (why.outcome() == Outcome.NOT_APPLIED) {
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
                delete(outcome -> {});
            }
            isCancelled = true;
        }

        /** @param then can run a second time, if an answer follows a time-out */
        void delete(Consumer<Deletion> then) {
            boolean wasPut = isPut;
            cache.client.requests.send(
                    new ElementCommand.Delete(cache.paths.namespace(), path, false, ElementCommand.Condition.NONE, 0),
                    Deadlines.at(context.requestDeadline()),
                    CallHandler.of(answer -> then.accept(deleted(answer.result(), wasPut)), why -> {
                        abandon(why);
                        then.accept(Deletion.FAILED);
                    }));
        }

        private Deletion deleted(Result result, boolean wasPut) {
            if (!(result instanceof Result.Refused refused)) {
                forget();
                return Deletion.DELETED;
            }
            if (refused.code() != ErrorCode.NO_SUCH_ELEMENT && refused.code() != ErrorCode.NO_SUCH_NAMESPACE) {
                abandon(Errors.of(refused));
                return Deletion.FAILED;
            }
            if (wasPut == isPut) { // otherwise the put may have come second
                forget();
            }
            return Deletion.MISSING;
        }

        private void forget() {
            failure = null;
            existing.remove(this);
        }

        private void abandon(WhatnotException why) {
            failure = why;
            if (cleanUp == null && !cache.client.hasLeft()) {
                cleanUp = new Retries(
                        context,
                        context.logger(OwnMarks.class),
                        "the deletion of marks in " + cache,
                        OwnMarks.this::deleteAbandoned);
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
