package io.whatnot.client.internal.coherence;

import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Backoff;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Problems;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.watch.ClosableListener;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Watches the {@linkplain Registration registrations} of a cache's writers. Drops the cache when one ends with its session, because that
 * writer may have changed any data. Does the same after a gap in the events. Guarded by the client lock.
 */
final class WritersWatch {
    private static final Backoff BACKOFF = new Backoff(100, 10_000);

    /** Each refusal is logged, and rights seldom change. */
    private static final long DENIED_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final Site site;
    private final ClientContext context;
    private final RestartableTimer retry;
    private final Problems.Entry health;
    private final CompletableFuture<Void> answered = new CompletableFuture<>();
    private boolean isStarted;
    private @Nullable WatchSubscription watch;
    private int failures;
    private volatile boolean isInterrupted;

    WritersWatch(Site site) {
        this.site = site;
        this.context = site.all.context;
        this.health = context.problems().of(site.place.toString());
        this.retry = context.timer(this::watch);
    }

    /** Starts the watch, unless it has. The future completes when it has begun or was refused, and never fails. */
    CompletableFuture<Void> start() {
        if (!isStarted) {
            isStarted = true;
            watch();
        }
        return answered;
    }

    private void watch() {
        if (site.all.hasLeft()) {
            tellAnswered();
            return;
        }
        watch = site.place
                .namespace()
                .watch(site.place.writers())
                .recursive()
                .changes(Change.DELETED)
                .initialState()
                .start(new Listener());
    }

    /** Whether the watch has ended, so that nothing may be stored. Needs no lock. */
    boolean isInterrupted() {
        return isInterrupted;
    }

    private void tellAnswered() {
        context.lock().later(() -> answered.complete(null));
    }

    /** Makes no more attempts. A running watch ends with the client, which serves entries until then. */
    void stop() {
        retry.stop();
    }

    private final class Listener implements ClosableListener {
        @Override
        public String description() {
            return "the watch by which " + site.place + " notices writers that have died";
        }

        @Override
        public void initialState(Revision at, List<ElementView> elements) {
            context.lock().run(() -> {
                failures = 0;
                site.dropAll();
                isInterrupted = false;
                health.clear();
                if (answered.isDone()) {
                    site.registration.listed(elements);
                }
                tellAnswered();
            });
        }

        @Override
        public void events(Revision at, List<WatchEvent> events) {
            context.lock().run(() -> {
                if (events.stream().anyMatch(event -> event.cause() != Cause.REQUEST)) {
                    site.dropAll();
                }
                events.forEach(event -> site.registration.deleted(event.path().toString()));
            });
        }

        @Override
        public void ended(WhatnotException why) {
            context.lock().run(() -> {
                isInterrupted = true;
                site.dropAll();
                if (why.code() == ErrorCode.PERMISSION_DENIED) {
                    health.report(
                            "stores nothing, because it would not notice a writer that dies. Give its user the right to"
                                    + " watch at that path. The refusal: " + why.explanation());
                }
                if (watch != null) {
                    context.lock().later(watch::close); // withdraws its report from health()
                    watch = null;
                }
                if (!site.all.hasLeft()) {
                    retry.start(
                            why.code() == ErrorCode.PERMISSION_DENIED
                                    ? DENIED_MILLIS
                                    : BACKOFF.millis(++failures, context.random()));
                }
                tellAnswered();
            });
        }

        @Override
        public void clientClosed(WhatnotException why) {
            answered.complete(null);
        }
    }
}
