package io.whatnot.client.internal.recipe;

import io.whatnot.client.Consistency;
import io.whatnot.client.Namespace;
import io.whatnot.client.Outcome;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Backoff;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a kept element if it is still an ephemeral one of this client. Usually its last put was the last change, so the deletion
 * names that revision. Otherwise it reads the element first. It repeats what fails, because the element would stay as long as the
 * session. Guarded by the client lock.
 */
final class KeptDeletion {
    private static final Backoff BACKOFF = new Backoff(50, 5_000);

    private final ClientContext context;
    private final Namespace namespace;
    private final String path;
    private final LongSupplier session;

    private CompletableFuture<Void> attempt = new CompletableFuture<>();
    private int failures;
    private boolean mayExist;
    /** The revision of the element's last change; null if that must be read. */
    private @Nullable Revision changed;

    KeptDeletion(ClientContext context, Namespace namespace, String path, LongSupplier session) {
        this.context = context;
        this.namespace = namespace;
        this.path = path;
        this.session = session;
    }

    void putHasEnded(Result.@Nullable Written result, @Nullable Throwable failure) {
        if (result != null || (failure instanceof WhatnotException e && e.outcome() == Outcome.UNKNOWN)) {
            mayExist = true;
            changed = result == null ? null : result.revision();
        }
    }

    /** Completes with the attempt that runs or comes next, or has completed with the last one. */
    CompletableFuture<Void> attempt() {
        return attempt;
    }

    void start() {
        if (!mayExist) {
            succeeded();
        } else if (changed == null) {
            namespace
                    .getAsync(path, Consistency.LINEARIZABLE)
                    .whenComplete((found, failure) -> answered(failure, () -> read(found)));
        } else {
            namespace
                    .deleteAsync(path, Put.with().ifModRevision(changed))
                    .whenComplete((deleted, failure) -> answered(failure, this::succeeded));
        }
    }

    private void read(Optional<ElementView> found) {
        changed = found.filter(it -> it.ephemeralSession() != 0 && it.ephemeralSession() == session.getAsLong())
                .map(ElementView::modRevision)
                .orElse(null);
        mayExist = changed != null;
        start();
    }

    private void answered(@Nullable Throwable failure, Runnable success) {
        Throwable cause = PutAgain.cause(failure);
        context.lock().run(cause == null ? success : () -> refused(cause));
    }

    private void refused(Throwable why) {
        switch (why instanceof WhatnotException e ? e.code() : ErrorCode.INTERNAL) {
            case NO_SUCH_ELEMENT, NO_SUCH_NAMESPACE -> succeeded();
            case CONDITION_FAILED -> {
                changed = null;
                start();
            }
            case PERMISSION_DENIED, INTERNAL -> {
                context.logger(PutAgain.class)
                        .warn(
                                "kept element {} can't be deleted, and stays until the session ends: {}",
                                path,
                                why.getMessage());
                failed(why);
            }
            default -> {
                failed(why);
                if (!context.bodies().isClosing()) {
                    attempt = new CompletableFuture<>();
                    context.timer(this::start).start(BACKOFF.millis(++failures, context.random()));
                }
            }
        }
    }

    private void succeeded() {
        CompletableFuture<Void> ended = attempt;
        context.lock().later(() -> ended.complete(null));
    }

    private void failed(Throwable why) {
        CompletableFuture<Void> ended = attempt;
        context.lock().later(() -> ended.completeExceptionally(why));
    }
}
