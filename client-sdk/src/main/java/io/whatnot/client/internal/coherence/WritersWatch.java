package io.whatnot.client.internal.coherence;

import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.watch.ClosableListener;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Notices writers that die, for a reader whose node is of an earlier release and answers no polls. It watches their {@linkplain
 * Registration registrations}. Guarded by the client lock.
 */
final class WritersWatch implements ClosableListener {
    private final CacheState cache;
    private final Runnable onStart;
    private final Consumer<WhatnotException> onEnd;
    private final WatchSubscription watch;
    private boolean hasStarted;
    private boolean isClosed;

    /** @param onStart runs when the cache has been emptied, and the watch has begun */
    WritersWatch(CacheState cache, Runnable onStart, Consumer<WhatnotException> onEnd) {
        this.cache = cache;
        this.onStart = onStart;
        this.onEnd = onEnd;
        this.watch = cache.namespace
                .watch(cache.paths.resolve(CachePaths.WRITERS).toString())
                .recursive()
                .changes(Change.DELETED)
                .initialState()
                .start(this);
    }

    void close() {
        isClosed = true;
        cache.client.context.lock().later(watch::close);
    }

    @Override
    public String description() {
        return "the watch by which " + cache + " notices writers that have died";
    }

    @Override
    public void initialState(Revision at, List<ElementView> elements) {
        unlessClosed(() -> {
            if (hasStarted) {
                writerMayHaveDied();
            } else {
                hasStarted = true;
                cache.client.drop(
                        Map.of(cache, CacheKeys.ALL), Map.of(cache, cache.needsMarks ? CacheKeys.ALL : CacheKeys.NONE));
                onStart.run();
            }
        });
    }

    @Override
    public void events(Revision at, List<WatchEvent> events) {
        if (events.stream().anyMatch(event -> event.cause() != Cause.REQUEST)) {
            unlessClosed(this::writerMayHaveDied);
        }
    }

    /** Each cache has a watch of its own, but caches that load from each other must be emptied together. */
    private void writerMayHaveDied() {
        cache.client.dropAllIn(cache.paths.namespace());
    }

    @Override
    public void ended(WhatnotException why) {
        unlessClosed(() -> onEnd.accept(why));
    }

    @Override
    public void clientClosed(WhatnotException why) {
        ended(why);
    }

    private void unlessClosed(Runnable step) {
        cache.client.context.lock().run(() -> {
            if (!isClosed) {
                step.run();
            }
        });
    }
}
