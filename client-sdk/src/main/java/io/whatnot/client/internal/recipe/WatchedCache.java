package io.whatnot.client.internal.recipe;

import com.google.protobuf.Parser;
import io.whatnot.client.Namespace;
import io.whatnot.client.Outcome;
import io.whatnot.client.SubtreeCache;
import io.whatnot.client.SubtreeDigest;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.ClientLock;
import io.whatnot.client.internal.base.Problems;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.callback.Mailbox;
import io.whatnot.client.internal.recipe.CacheContents.Cached;
import io.whatnot.client.internal.watch.ClosableListener;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.map.Edit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A cache that one watch keeps up to date. Only watch callbacks change it; readers see the last published contents. */
public final class WatchedCache<V> implements SubtreeCache<V> {
    private record Waiter(Revision revision, CountDownLatch done) {}

    private final Logger log;
    private final Executor listenerThreads;
    private final ClientLock lock;
    private final AbsolutePath root;
    private final String description;
    private final Problems.Entry health;
    private final Parser<V> parser;
    private final WatchSubscription subscription;

    // Written under the client lock, and read without it.
    private volatile CacheContents<V> contents = CacheContents.empty();
    private volatile @Nullable WhatnotException ended;

    // Guarded by the client lock.
    private final List<CacheListener<V>> listeners = new ArrayList<>();
    private final Set<Waiter> waiters = new LinkedHashSet<>();
    /** How many moves to a new cluster the watch's calls have not reached. Until then, their revisions mean nothing. */
    private int clustersBehind;

    private boolean closed;

    private WatchedCache(
            ClientContext context, Executor listenerThreads, Namespace namespace, AbsolutePath root, Parser<V> parser) {
        this.log = context.logger(WatchedCache.class);
        this.listenerThreads = listenerThreads;
        this.lock = context.lock();
        this.root = root;
        this.description = this + " in " + namespace.name();
        this.health = context.problems().of(description);
        this.parser = Objects.requireNonNull(parser, "parser must not be null");
        this.subscription = namespace
                .watch(root.toString())
                .recursive()
                .changes(Change.ADDED, Change.EDITED, Change.DELETED, Change.PRUNED)
                .initialState()
                .startInBackground(new Follower());
    }

    /** Starts a cache, and completes when it has its contents. Completing the future first closes it. */
    public static <V> CompletableFuture<SubtreeCache<V>> start(
            ClientContext context, Executor listenerThreads, Namespace namespace, AbsolutePath root, Parser<V> parser) {
        // The lock keeps the watch's first call back until the cache is constructed.
        WatchedCache<V> cache =
                context.lock().get(() -> new WatchedCache<>(context, listenerThreads, namespace, root, parser));
        CompletableFuture<SubtreeCache<V>> loaded = cache.subscription.started().thenApply(at -> cache);
        loaded.whenComplete((done, failure) -> {
            if (failure != null) {
                cache.close();
            }
        });
        return ClientFuture.of(loaded, context.callbacks(), cache::close, _ -> cache.close());
    }

    // ---- reading

    @Override
    public Optional<V> get(String path) {
        Cached<V> element = contents().elements().get(path);
        if (element != null) {
            return element.value();
        }
        AbsolutePath parsed = AbsolutePath.parse(path); // reject a path that the cache can never contain
        if (!parsed.startsWith(root) || parsed.equals(root)) {
            throw new IllegalArgumentException(path + " is not below " + root + ", so this cache does not contain it");
        }
        return Optional.empty();
    }

    @Override
    public CacheContents<V> contents() {
        WhatnotException why = ended;
        if (why != null) {
            throw new WhatnotException(
                    why.code(), Outcome.NOT_APPLIED, this + " no longer follows changes: " + why.explanation());
        }
        return contents;
    }

    @Override
    public Revision revision() {
        return contents.revision();
    }

    @Override
    public void await(Revision revision, Duration atMost) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        Waiter waiter = new Waiter(revision, new CountDownLatch(1));
        lock.run(() -> {
            waiters.add(waiter);
            wakeWaiters();
        });
        try {
            if (waiter.done.await(TimeUnit.NANOSECONDS.convert(atMost), TimeUnit.NANOSECONDS)) {
                if (contents().revision().compareTo(revision) >= 0 || !lock.get(() -> closed)) {
                    return;
                }
                throw new WhatnotException(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, this + " is closed");
            }
            throw new WhatnotException(
                    ErrorCode.TIMEOUT,
                    Outcome.NOT_APPLIED,
                    this + " is at revision " + revision() + ", and has not reached " + revision + " within "
                            + ReadableDuration.of(atMost));
        } finally {
            lock.run(() -> waiters.remove(waiter));
        }
    }

    private void wakeWaiters() {
        for (Waiter waiter : waiters) {
            if (closed || ended != null || contents.revision().compareTo(waiter.revision) >= 0) {
                waiter.done.countDown();
            }
        }
    }

    // ---- following

    /** Receives the watch's callbacks, one at a time. */
    private final class Follower implements ClosableListener {
        @Override
        public void initialState(Revision at, List<ElementView> elements) {
            follow(() -> replace(at, elements));
        }

        @Override
        public void events(Revision at, List<WatchEvent> events) {
            follow(() -> apply(at, events));
        }

        /**
         * Ends the cache if a change fails, for example when out of memory, so that it does not serve wrong contents.
         */
        private void follow(Runnable step) {
            try {
                step.run();
            } catch (RuntimeException | Error e) {
                log.error("{} could not apply a change", WatchedCache.this, e);
                WhatnotException why = new WhatnotException(
                        ErrorCode.INTERNAL, Outcome.NOT_APPLIED, "it could not apply a change: " + e);
                subscription.close();
                lock.run(() -> health.ended(why));
                ended(why);
            }
        }

        private void replace(Revision at, List<ElementView> elements) {
            CacheContents<V> before = contents;
            CacheContents<V> next = CacheContents.empty();
            Edit edit = new Edit();
            for (ElementView element : elements) {
                AbsolutePath path = element.path();
                if (!path.equals(root)) {
                    next = next.with(
                            edit,
                            path.toString(),
                            cached(path, element.version(), element.modRevision(), element.value(), before));
                }
            }
            publish(next.at(at), null);
        }

        private void apply(Revision at, List<WatchEvent> events) {
            CacheContents<V> next = contents;
            Set<String> paths = new HashSet<>();
            Edit edit = new Edit();
            for (WatchEvent event : events) {
                if (!event.path().equals(root)) {
                    String path = event.path().toString();
                    Value value = event.value();
                    next = next.with(
                            edit, path, value == null ? null : cached(event.path(), event.version(), at, value, next));
                    paths.add(path);
                }
            }
            publish(next.at(at), paths);
        }

        @Override
        public void progress(Revision at) {
            if (at.compareTo(contents.revision()) > 0) {
                publish(contents.at(at), Set.of());
            }
        }

        @Override
        public void ended(WhatnotException why) {
            lock.run(() -> {
                ended = why;
                wakeWaiters();
                listeners.forEach(listener -> listener.ended(why));
            });
        }

        /** The old values stay until the new state arrives. But no thread must take them for a new revision. */
        @Override
        public void newCluster(Executor afterOldCalls) {
            contents = contents.at(Revision.NONE);
            clustersBehind++;
            afterOldCalls.execute(() -> lock.run(() -> clustersBehind--));
        }

        @Override
        public void clientClosed(WhatnotException why) {
            close();
        }

        @Override
        public String description() {
            return description;
        }
    }

    /** Parses an element's value, or reuses the cached entry if it is unchanged. Returns null if there is no value. */
    private @Nullable Cached<V> cached(
            AbsolutePath path, long version, Revision changed, Value value, CacheContents<V> present) {
        if (value.equals(Value.NONE)) {
            return null;
        }
        SubtreeDigest digest = SubtreeDigest.of(path, version, value);
        Cached<V> before = present.elements().get(path.toString());
        if (before != null && before.digest().equals(digest)) {
            Versioned<V> parsed = before.failure() == null ? before.parsed() : null; // it may have been created anew
            return parsed == null
                    ? before
                    : new Cached<>(new Versioned<>(parsed.value(), version, changed), digest, null);
        }
        try {
            V parsed = Objects.requireNonNull(parser.parse(value), "the parser returned null");
            return new Cached<>(new Versioned<>(parsed, version, changed), digest, null);
        } catch (Throwable e) { // no parser failure may stop the cache
            Versioned<V> kept = before == null ? null : before.parsed();
            log.warn(
                    "the value at {} can't be parsed; the cache {}",
                    path,
                    kept != null ? "keeps the previous value" : "has no value there",
                    e);
            return new Cached<>(kept, digest, e instanceof Exception exception ? exception : new RuntimeException(e));
        }
    }

    /**
     * Publishes new contents to readers.
     *
     * @param paths the paths that may have changed; null for all paths
     */
    private void publish(CacheContents<V> next, @Nullable Set<String> paths) {
        lock.run(() -> {
            if (closed) {
                return;
            }
            contents = clustersBehind == 0 ? next : next.at(Revision.NONE);
            wakeWaiters();
            if (paths == null || !paths.isEmpty()) {
                listeners.forEach(listener -> listener.changed(next, paths));
            }
        });
    }

    // ---- listeners

    @Override
    public void addListener(Listener<V> listener) {
        Objects.requireNonNull(listener, "listener must not be null");
        Mailbox mailbox = new Mailbox(log, description, lock, listenerThreads, Revision.NONE);
        CacheListener<V> added = new CacheListener<>(listener, lock, mailbox);
        lock.run(() -> {
            listeners.add(added);
            added.changed(contents, null);
            WhatnotException why = ended;
            if (why != null) {
                added.ended(why);
            }
        });
    }

    @Override
    public void removeListener(Listener<V> listener) {
        // The listener's equals() is the user's code, so it runs without the lock.
        for (CacheListener<V> each : lock.get(() -> List.copyOf(listeners))) {
            if (each.isFor(listener)) {
                each.close();
                lock.run(() -> listeners.remove(each));
            }
        }
    }

    @Override
    public void close() {
        lock.run(() -> {
            subscription.close();
            health.clear();
            closed = true;
            listeners.forEach(CacheListener::close);
            listeners.clear();
            wakeWaiters();
        });
    }

    @Override
    public String toString() {
        return "the cache of " + root;
    }
}
