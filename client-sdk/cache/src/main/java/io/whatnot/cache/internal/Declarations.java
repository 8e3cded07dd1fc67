package io.whatnot.cache.internal;

import io.whatnot.client.ClientClosedException;
import io.whatnot.client.KeptElement;
import io.whatnot.client.Namespace;
import io.whatnot.client.SubtreeCache;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Futures;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Revision;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the {@link Declaration} of this instance in the cluster, follows those of the others, and hides each cache on which it disagrees
 * with one of them. Of any two instances, the later one sees the earlier, so it can hide their caches before it writes or stores anything.
 */
public final class Declarations implements AutoCloseable {
    /** Keeps caches out of all processes, as by {@code CacheWriter.hideWhile}. It must not block. */
    public interface Hiding {
        CompletableFuture<?> hideWhile(Set<String> caches, BooleanSupplier goesOn);
    }

    /** An instance that has no cluster starts nevertheless, and hides the caches when it has one. */
    private static final Duration START_WAIT = Duration.ofSeconds(2);

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration RETRY_WITHOUT_RIGHT = Duration.ofMinutes(1);
    private static final int NAMES_SHOWN = 10;

    private final Namespace namespace;
    private final String folder;
    private final String path;
    private final Declaration own;
    private final Hiding hiding;
    private final Logger log;
    private final CountDownLatch compared = new CountDownLatch(1);

    // Guarded by this.
    private @Nullable KeptElement element;
    private @Nullable SubtreeCache<Declaration> all;
    private Set<String> hidden = Set.of();
    private Set<String> named = Set.of();
    private AtomicBoolean isHiding = new AtomicBoolean();
    private boolean hasWarned;
    private boolean isClosed;

    /** @param root the path of the cache, or the one above the caches */
    public Declarations(Namespace namespace, String root, Declaration own, Hiding hiding, Logger log) {
        this.namespace = namespace;
        this.folder = CachePaths.of(namespace.name(), root).resolve("instances").toString();
        this.path = folder + "/" + UUID.randomUUID();
        this.own = own;
        this.hiding = hiding;
        this.log = log;
        declare();
    }

    /** Waits a little until the caches are hidden on which the instances disagree. */
    public void await() {
        LoadQueue.await(compared, START_WAIT);
    }

    private void declare() {
        attempt(() -> namespace.keepAsync(path, own.encode()).thenAccept(this::declared), this::declare);
    }

    private synchronized void declared(KeptElement kept) {
        element = kept;
        if (isClosed) {
            kept.close();
        }
        follow();
    }

    private void follow() {
        attempt(() -> namespace.cacheAsync(folder, Declaration::decode).thenAccept(this::followed), this::follow);
    }

    private synchronized void followed(SubtreeCache<Declaration> declarations) {
        all = declarations;
        if (isClosed) {
            declarations.close();
            return;
        }
        declarations.addListener(new SubtreeCache.Listener<>() {
            @Override
            public void changed(Revision at, List<SubtreeCache.ValueChange<Declaration>> changes) {
                compare(declarations.contents().values());
            }

            @Override
            public void ended(WhatnotException why) {
                declarations.close();
                later(RETRY, Declarations.this::follow);
            }
        });
    }

    private synchronized void attempt(Supplier<CompletableFuture<Void>> step, Runnable again) {
        if (!isClosed) {
            CompletableFuture.completedFuture(step).thenCompose(Supplier::get).whenComplete((nothing, failure) -> {
                if (failure != null) {
                    failed(Futures.causeOf(failure), again);
                }
            });
        }
    }

    private synchronized void failed(Throwable why, Runnable again) {
        if (why instanceof ClientClosedException) {
            compared.countDown();
        } else if (why instanceof WhatnotException passing && isPassing(passing.code())) {
            later(RETRY, again);
        } else {
            if (!hasWarned) {
                log.warn(
                        "This instance can't compare its caches with those of the others at {}, so a version that caches other things can leave old values until they expire. It needs the rights to read, write, delete and watch there, and keeps trying. The reason: {}",
                        folder,
                        why.getMessage());
            }
            hasWarned = true;
            compared.countDown();
            later(RETRY_WITHOUT_RIGHT, again);
        }
    }

    private static boolean isPassing(ErrorCode code) {
        return code.isRetryable() || code == ErrorCode.TIMEOUT || code == ErrorCode.SESSION_EXPIRED;
    }

    private static void later(Duration time, Runnable step) {
        CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS)
                .execute(step);
    }

    private synchronized void compare(Map<String, Declaration> byPath) {
        if (isClosed || !byPath.containsKey(path)) {
            return; // what it hides stays hidden until it is declared again
        }
        Set<String> ofThis = new TreeSet<>();
        Set<String> ofBoth = new TreeSet<>();
        for (Declaration other : Set.copyOf(byPath.values())) {
            ofThis.addAll(own.unreportedBy(other));
            ofBoth.addAll(other.unreportedBy(own));
        }
        ofBoth.addAll(ofThis);
        if (!named.containsAll(ofThis)) {
            log.warn(
                    "Another instance would not report the changes of {}{}, so nothing is stored there until up to a minute after it has left. That is normal in a rolling update. If it lasts, let all instances cache the same, or give each kind of instance its own spring.application.name.",
                    ofThis.stream().limit(NAMES_SHOWN).toList(),
                    ofThis.size() > NAMES_SHOWN ? " and more" : "");
        }
        named = ofThis;
        if (!ofBoth.equals(hidden)) {
            hide(ofBoth);
        } else if (ofBoth.isEmpty()) {
            compared.countDown();
        }
    }

    private void hide(Set<String> caches) {
        AtomicBoolean former = isHiding;
        isHiding = new AtomicBoolean(true);
        hidden = caches;
        if (!caches.isEmpty()) {
            hiding.hideWhile(caches, isHiding::get).whenComplete((nothing, failure) -> compared.countDown());
        }
        former.set(false);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        isHiding.set(false);
        if (all != null) {
            all.close();
        }
        if (element != null) {
            element.close();
        }
    }
}
