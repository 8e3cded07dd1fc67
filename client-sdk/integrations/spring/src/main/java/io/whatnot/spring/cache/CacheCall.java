package io.whatnot.spring.cache;

import io.whatnot.cache.CoherentCache.Lookup;
import io.whatnot.cache.internal.CacheScope;
import io.whatnot.cache.internal.CacheTransaction;
import io.whatnot.cache.internal.Evictions;
import io.whatnot.cache.internal.UnknownOutcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.Joinpoint;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheErrorHandler;

/**
 * One call of an annotated method that changes data or returns a publisher. It learns its caches while Spring resolves them, and takes
 * over the evictions that no transaction takes. A publisher goes through {@link #begin} and {@link #end} for each subscription.
 */
final class CacheCall {
    private static final ThreadLocal<@Nullable CacheCall> RESOLVING = new ThreadLocal<>();

    /** Those whose methods the thread is in, the outermost first. Null for none. */
    private static final ThreadLocal<@Nullable List<CacheCall>> RUNNING = new ThreadLocal<>();

    /** An eviction before the method, which is repeated after it. A null key stands for all. */
    private record Early(NamedCache cache, @Nullable Object key) {}

    private final Supplier<CacheErrorHandler> handler;
    private final @Nullable FailureReport refusal;

    /** Null if the call goes on in other threads. */
    private final @Nullable Thread thread;

    /** With whether a transaction of the thread will check them. */
    private final Map<NamedCache, Boolean> caches = new LinkedHashMap<>();

    private final Evictions evictions = new Evictions();
    private final List<Early> repeats = new ArrayList<>();
    private final List<CompletableFuture<Runnable>> running = new ArrayList<>();
    private boolean isOver;
    private volatile boolean hasRun;
    private volatile boolean hasCommitted;
    private volatile boolean mayCommitLater;
    private volatile boolean isReplayed;
    private volatile @Nullable Lookup<?> hit;
    private volatile boolean isInReactiveTransaction;

    /** @param refusal tells that the method should not run; null if it changes nothing */
    CacheCall(Supplier<CacheErrorHandler> handler, @Nullable FailureReport refusal, boolean isAsynchronous) {
        this.handler = handler;
        this.refusal = refusal;
        this.thread = isAsynchronous ? null : Thread.currentThread();
    }

    /** Makes it the call for which this thread resolves caches; null for none. */
    static void resolveFor(@Nullable CacheCall call) {
        if (call == null) {
            RESOLVING.remove();
        } else {
            RESOLVING.set(call);
        }
    }

    static @Nullable CacheCall resolving() {
        return RESOLVING.get();
    }

    /** The calls that a transaction of this thread is part of. */
    static List<CacheCall> running() {
        List<CacheCall> calls = RUNNING.get();
        return calls == null ? List.of() : calls;
    }

    /** Runs the method. */
    @Nullable
    Object run(Joinpoint method) throws Throwable {
        hasRun = true;
        List<CacheCall> outer = running();
        RUNNING.set(Stream.concat(outer.stream(), Stream.of(this)).toList());
        try {
            return method.proceed();
        } finally {
            if (outer.isEmpty()) {
                RUNNING.remove();
            } else {
                RUNNING.set(outer);
            }
        }
    }

    /** Whether the method was called. */
    boolean hasRun() {
        return hasRun;
    }

    /** A transaction inside the method has committed, or may have. */
    void committed() {
        hasCommitted = true;
    }

    boolean hasCommitted() {
        return hasCommitted;
    }

    /** That of the current thread. Null also if the call changes no coherent cache. */
    @Nullable
    CacheScope scope() {
        List<NamedCache> changed = caches();
        return changed.isEmpty() ? null : changed.get(0).scope();
    }

    Supplier<CacheErrorHandler> handler() {
        return handler;
    }

    synchronized void uses(NamedCache cache) {
        if (refusal != null) {
            caches.put(cache, cache.scope() instanceof CacheTransaction);
        }
    }

    /** The coherent caches whose data it changes. */
    synchronized List<NamedCache> caches() {
        return List.copyOf(caches.keySet());
    }

    void hit(Lookup<?> lookup) {
        hit = lookup;
    }

    /** Whether its result came from a coherent cache, which has dropped it since. */
    boolean isOutdated() {
        Lookup<?> lookup = hit;
        return lookup != null && !lookup.isCurrent();
    }

    /** True while Spring runs without the method, only to name the keys. */
    void isReplayed(boolean replayed) {
        isReplayed = replayed;
    }

    boolean isReplayed() {
        return isReplayed;
    }

    boolean changesData() {
        return refusal != null;
    }

    boolean isInReactiveTransaction() {
        return isInReactiveTransaction;
    }

    /** From now on it stores nothing. */
    void enterReactiveTransaction() {
        isInReactiveTransaction = true;
    }

    // ---- evictions

    /** A resolver or a decorator may keep a handle, and use it for other calls. */
    private boolean isRunning() {
        return !isOver && (thread == null || thread.equals(Thread.currentThread()));
    }

    /** Returns false if the caller must evict. */
    synchronized boolean evictAtEnd(NamedCache cache, @Nullable Object key, FailureReport report) {
        if (isRunning()) {
            evictions.add(cache.core(), key, report.about(cache));
        }
        return isRunning();
    }

    /** Begins an eviction that the method waits for. Returns false if the caller must evict. */
    synchronized boolean evictFirst(NamedCache cache, @Nullable Object key, boolean repeatsIt) {
        if (!isRunning()) {
            return false;
        }
        Evictions now = new Evictions();
        now.add(cache.core(), key, FailureReport.ofEviction(handler, key).about(cache));
        running.add(now.send("the method has not run yet"));
        if (repeatsIt) {
            repeats.add(new Early(cache, key));
        }
        return true;
    }

    /** For a change whose keys nobody can tell. */
    synchronized void clearAtEnd() {
        caches.keySet()
                .forEach(cache -> evictions.add(
                        cache.core(),
                        null,
                        FailureReport.ofEviction(handler, null).about(cache)));
    }

    // ---- steps, with results as those of Evictions

    /** Before the method. In a transaction it only waits for the registration, because the commit is checked with the real keys. */
    synchronized CompletableFuture<Runnable> begin() {
        Evictions quietly = new Evictions();
        caches.forEach((cache, isInTransaction) -> {
            if (refusal != null && !isInTransaction && !isInReactiveTransaction) {
                evictions.expect(cache.core(), refusal.about(cache));
            } else {
                quietly.expect(cache.core(), failure -> {});
            }
        });
        List<CompletableFuture<Runnable>> steps = takeRunning();
        steps.add(evictions.check());
        steps.add(quietly.check());
        if (refusal != null) {
            caches.keySet()
                    .forEach(cache -> evictions.expect(
                            cache.core(), refusal.about(cache))); // for a transaction inside the method
        }
        quietly.drop();
        return Evictions.all(steps);
    }

    /** Before the commit of a transaction inside the method. */
    CompletableFuture<Runnable> check() {
        return evictions.check();
    }

    /**
     * After the method, also if it has failed.
     *
     * @param transaction gets the evictions; null to send them
     */
    synchronized CompletableFuture<Runnable> end(@Nullable Evictions transaction) {
        repeats.forEach(early -> evictions.add(
                early.cache.core(),
                early.key,
                FailureReport.ofEviction(handler, early.key).about(early.cache)));
        List<CompletableFuture<Runnable>> steps = takeRunning();
        if (transaction == null) {
            if (mayCommitLater) {
                evictions.hide();
            }
            steps.add(evictions.send(hasCommitted ? "the method has committed its change" : "the method has run"));
        } else {
            evictions.moveTo(transaction);
        }
        return Evictions.all(steps);
    }

    /** The method has ended with an {@link UnknownOutcome}. Call it before {@link #end}. */
    void mayCommitLater() {
        mayCommitLater = true;
    }

    /** Leaves all later evictions to their callers. */
    synchronized void close() {
        isOver = true;
    }

    /** Closes it without sending its evictions. */
    void discard() {
        close();
        evictions.drop();
    }

    private List<CompletableFuture<Runnable>> takeRunning() {
        List<CompletableFuture<Runnable>> steps = new ArrayList<>(running);
        running.clear();
        return steps;
    }
}
