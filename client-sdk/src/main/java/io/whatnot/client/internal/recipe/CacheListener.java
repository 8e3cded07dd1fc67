package io.whatnot.client.internal.recipe;

import io.whatnot.client.SubtreeCache.Listener;
import io.whatnot.client.SubtreeCache.ValueChange;
import io.whatnot.client.SubtreeCache.ValueDeleted;
import io.whatnot.client.SubtreeCache.ValuePut;
import io.whatnot.client.SubtreeCache.ValueUnreadable;
import io.whatnot.client.SubtreeDigest;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.recipe.CacheContents.Cached;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Notifies a listener of the difference between the contents that it last saw and the current contents. For a slow
 * listener, only a limited set of changed paths accumulates, not the changes themselves.
 */
final class CacheListener<V> {
    /** If more paths than this are pending, the whole contents are compared. */
    private static final int PATHS_MAX = 1_000;

    private final Logger log;
    private final Listener<V> listener;
    private final Supplier<CacheContents<V>> present;
    private final Executor callbacks;

    private final ReentrantLock lock = new ReentrantLock();
    /** The paths that may have changed since the last notification; null for all paths. Guarded by the lock. */
    private @Nullable Set<String> paths;

    /** The contents that {@link #paths} belongs to. Newer contents may have changes that are not in it yet. */
    private CacheContents<V> latest;

    private @Nullable WhatnotException end;
    /** Whether a notification task is queued or running. */
    private boolean telling;

    private boolean waiting;
    private volatile boolean closed;

    /** The contents that the listener last saw. Used only by the notification task. */
    private CacheContents<V> told = CacheContents.empty();

    private boolean toldFirst;

    CacheListener(Logger log, Listener<V> listener, Supplier<CacheContents<V>> present, Executor callbacks) {
        this.log = log;
        this.listener = listener;
        this.present = present;
        this.latest = present.get();
        this.callbacks = callbacks;
    }

    private static Set<String> newPaths() {
        return new TreeSet<>(PathMap::compare);
    }

    boolean isFor(Listener<V> other) {
        boolean same = listener.equals(other);
        closed |= same;
        return same;
    }

    void close() {
        closed = true;
    }

    /** Schedules a notification for the changed paths; null means that any path may have changed. */
    void changed(@Nullable Set<String> where) {
        lock.lock();
        try {
            latest = present.get();
            if (where == null || (paths != null && paths.size() + where.size() > PATHS_MAX)) {
                paths = null;
            } else if (paths != null) {
                paths.addAll(where);
            }
        } finally {
            lock.unlock();
        }
        start();
    }

    void ended(WhatnotException why) {
        lock.lock();
        try {
            end = why;
        } finally {
            lock.unlock();
        }
        start();
    }

    private void start() {
        lock.lock();
        try {
            waiting = true;
            if (telling) {
                return;
            }
            telling = true;
        } finally {
            lock.unlock();
        }
        callbacks.execute(this::tell);
    }

    private void tell() {
        while (true) {
            Set<String> where;
            CacheContents<V> now;
            WhatnotException why;
            lock.lock();
            try {
                if (!waiting || closed) {
                    telling = false;
                    return;
                }
                waiting = false;
                where = paths;
                now = latest;
                why = end;
                end = null;
                paths = newPaths();
            } finally {
                lock.unlock();
            }
            call(() -> tell(now, where));
            if (why != null) {
                call(() -> listener.ended(why));
            }
        }
    }

    private void call(Runnable step) {
        try {
            step.run();
        } catch (Throwable e) { // after any failure, the listener still gets later changes
            log.error("a listener of a cache failed", e);
        }
    }

    private void tell(CacheContents<V> now, @Nullable Set<String> where) {
        List<ValueChange<V>> changes = changes(told, now, where == null ? differing(told, now) : where);
        told = now;
        if (!changes.isEmpty() || !toldFirst) {
            toldFirst = true;
            listener.changed(now.revision(), changes);
        }
    }

    private static <V> Set<String> differing(CacheContents<V> before, CacheContents<V> now) {
        Set<String> paths = newPaths();
        now.elements().forEach((path, element) -> paths.add(path));
        before.elements().forEach((path, element) -> paths.add(path));
        return paths;
    }

    private static <V> List<ValueChange<V>> changes(CacheContents<V> before, CacheContents<V> now, Set<String> paths) {
        List<ValueChange<V>> changes = new ArrayList<>();
        for (String path : paths) {
            Cached<V> old = before.elements().get(path);
            Cached<V> present = now.elements().get(path);
            if (!Objects.equals(digest(old), digest(present))) {
                changes.add(change(path, old == null ? Optional.empty() : old.value(), present));
            }
        }
        return changes;
    }

    private static @Nullable SubtreeDigest digest(@Nullable Cached<?> element) {
        return element == null ? null : element.digest();
    }

    private static <V> ValueChange<V> change(String path, Optional<V> before, @Nullable Cached<V> now) {
        if (now == null) {
            return new ValueDeleted<>(path, before);
        }
        Exception failure = now.failure();
        return failure == null
                ? new ValuePut<>(path, now.value().orElseThrow(), before)
                : new ValueUnreadable<>(path, failure, now.value());
    }
}
