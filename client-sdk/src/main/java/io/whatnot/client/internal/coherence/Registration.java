package io.whatnot.client.internal.coherence;

import io.whatnot.client.Compare;
import io.whatnot.client.Op;
import io.whatnot.client.Outcome;
import io.whatnot.client.Put;
import io.whatnot.client.TransactionRequest;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Backoff;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The ephemeral element that names this client as a writer of a cache. If it ends with its session, all readers drop the cache. From
 * the first write on, the client keeps it, also in later sessions. Guarded by the client lock.
 */
final class Registration {
    private static final Backoff BACKOFF = new Backoff(100, 10_000);

    /** @param endedBefore how many sessions had ended, because a new cluster repeats their ids */
    private record Element(String path, long session, long epoch, long endedBefore) {}

    private final Site site;
    private final ClientContext context;
    private final RestartableTimer retry;

    /** The latest that the cluster has confirmed, unless it is known to be gone. */
    private @Nullable Element element;

    /** New in each session, so that a late request of an earlier one can't take the element over. */
    private String path = "";

    private long endedBeforePath = -1;
    private @Nullable CompletableFuture<Void> attempt;
    private int failures;

    Registration(Site site) {
        this.site = site;
        this.context = site.all.context;
        this.retry = context.timer(this::ensure);
    }

    /** Whether the element exists, and the client can prove that its session does. */
    boolean holds() {
        return element != null
                && element.endedBefore == site.all.sessions.endedCount()
                && site.all.sessions.isProven(element.session, element.epoch);
    }

    /** The failure of a change that should not begin, because the client is cut off; otherwise null. */
    @Nullable
    WhatnotException refusal() {
        if (site.all.hasLeft()) {
            return Errors.closed();
        }
        String why = site.all.sessions.cutOff();
        return why == null
                ? null
                : new WhatnotException(
                        ErrorCode.UNAVAILABLE,
                        Outcome.NOT_APPLIED,
                        "this process can't reach its cluster, so it can't invalidate keys of " + site.place + ": "
                                + why);
    }

    /** Registers the client, unless it is. The future is shared, so don't complete it. */
    CompletableFuture<Void> ensure() {
        if (site.all.hasLeft()) {
            return CompletableFuture.failedFuture(Errors.closed());
        }
        if (holds()) {
            return CompletableFuture.completedFuture(null);
        }
        if (attempt != null) {
            return attempt;
        }
        CompletableFuture<Void> next = new CompletableFuture<>();
        attempt = next;
        retry.stop();
        site.writers.start(); // tells of the element's end
        if (endedBeforePath != site.all.sessions.endedCount()) {
            endedBeforePath = site.all.sessions.endedCount();
            path = site.place.writer(context.random().nextLong());
        }
        String own = path;
        Element earlier = element;
        context.lock()
                .later(() -> CompletableFuture.completedFuture(own) // so that an exception also ends the attempt
                        .thenCompose(same -> replacing(earlier, own).commitAsync())
                        .whenComplete((put, failure) -> context.lock().run(() -> answered(next, put, failure))));
        return next;
    }

    /** An earlier element would make the readers drop the cache without need. */
    private TransactionRequest replacing(@Nullable Element earlier, String path) {
        Op put = Op.put(path, Value.NONE, Put.with().ephemeral());
        TransactionRequest request = site.place.namespace().transact();
        return earlier == null || earlier.path.equals(path)
                ? request.then(put, Op.get(path))
                : request.when(Compare.exists(earlier.path))
                        .then(Op.delete(earlier.path), put, Op.get(path))
                        .otherwise(put, Op.get(path));
    }

    private Element elementIn(Result.Transacted done) {
        ElementView put = done.result(done.results().size() - 1, Result.Found.class)
                .element()
                .orElseThrow();
        return new Element(
                put.path().toString(), put.ephemeralSession(), done.revision().epoch(), site.all.sessions.endedCount());
    }

    private void answered(CompletableFuture<Void> told, Result.@Nullable Transacted put, @Nullable Throwable failure) {
        attempt = null;
        if (put != null) {
            element = elementIn(put);
        }
        if (holds()) {
            failures = 0;
            context.lock().later(() -> told.complete(null));
            return;
        }
        Throwable why = explained(failure == null ? null : Write.causeOf(failure));
        if (!site.all.hasLeft() && !Write.hasCode(why, ErrorCode.PERMISSION_DENIED)) {
            retry.start(BACKOFF.millis(++failures, context.random()));
        }
        context.lock().later(() -> told.completeExceptionally(why));
    }

    /** @param cause null if the element was put, but its session has ended */
    private Throwable explained(@Nullable Throwable cause) {
        String words = "this process could not register as a writer of " + site.place + ": ";
        if (cause == null) {
            return new WhatnotException(
                    ErrorCode.SESSION_EXPIRED, Outcome.NOT_APPLIED, words + "its session has ended");
        }
        if (!(cause instanceof WhatnotException why) || site.all.hasLeft()) {
            return cause;
        }
        WhatnotException told =
                new WhatnotException(why.code(), Outcome.NOT_APPLIED, words + why.explanation(), why.detail());
        told.initCause(why);
        return told;
    }

    /** The watch reports that a writer's element was deleted. */
    void deleted(String path) {
        if (element != null && element.path.equals(path)) {
            element = null;
            ensure();
        }
    }

    /** The watch has missed events, and has found these writers. That list can be older than the element. */
    void listed(List<ElementView> writers) {
        Element known = element;
        if (known != null) {
            if (writers.stream().noneMatch(writer -> writer.path().toString().equals(known.path))) {
                element = new Element(known.path, 0, 0, 0); // so the next attempt still deletes it
            }
            ensure();
        }
    }

    /** Makes no more attempts. The future completes when the element is deleted, if that is wanted and possible. */
    CompletableFuture<?> stop(boolean deletes) {
        retry.stop();
        CompletableFuture<Void> done = new CompletableFuture<>();
        Element last = element;
        if (last == null || !deletes || !holds() || site.all.sessions.cutOff() != null) {
            return CompletableFuture.completedFuture(null);
        }
        element = null;
        context.lock()
                .later(() -> CompletableFuture.completedFuture(last.path)
                        .thenCompose(path -> site.place.namespace().deleteAsync(path, Put.with()))
                        .whenComplete((deleted, failure) -> done.complete(null)));
        return done;
    }
}
