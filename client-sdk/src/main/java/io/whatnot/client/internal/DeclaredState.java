package io.whatnot.client.internal;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Prune;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Brings the cluster to what the builder's options say of it: in the background, with a client of its own that is closed afterwards. What fails is tried again
 * until it is done, for the cluster may have no leader yet, or not know yet what its nodes support. All of it may be done twice.
 */
final class DeclaredState implements AutoCloseable {
    /** Stands for the cluster itself among its namespaces. */
    private static final String CLUSTER = "";
    /** When the application uses more namespaces than that, some are brought to the declared state again. */
    private static final int NAMESPACES_MAX = 10_000;

    private static final long PAUSE_MILLIS_MIN = 500;
    private static final long PAUSE_MILLIS_MAX = 10_000;
    /** So many failures in a row are usual while a cluster starts. */
    private static final int FAILURES_USUAL = 3;

    /**
     * What the options say.
     *
     * @param settings of the cluster, by name
     * @param deadlockBreak whether deadlocks are cut in the namespaces that are used; null: as it is
     * @param pruning policies of these namespaces, by path
     */
    record Declared(Map<String, Long> settings, @Nullable Boolean deadlockBreak, Map<String, Prune> pruning) {}

    private final Logger log;
    private final Declared declared;
    private final Supplier<NamespaceManager> administrator;
    private final Executor threads;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    private final ReentrantLock lock = new ReentrantLock();
    // Guarded.
    private final Set<String> used = new LinkedHashSet<>();
    /** Those of them that are not as declared. */
    private final Set<String> waiting = new LinkedHashSet<>();

    private boolean working;

    /**
     * Does nothing yet.
     *
     * @param administrator makes a client that may administer the cluster
     * @param threads runs each task on a thread of its own
     */
    DeclaredState(Logger log, Declared declared, Supplier<NamespaceManager> administrator, Executor threads) {
        this.log = log;
        this.declared = declared;
        this.administrator = administrator;
        this.threads = threads;
    }

    /** The node runs. */
    void start() {
        if (!declared.settings.isEmpty()) {
            add(CLUSTER);
        }
    }

    /** The application uses that namespace. */
    void use(String namespace) {
        if (declared.deadlockBreak != null || !declared.pruning.isEmpty()) {
            add(namespace);
        }
    }

    private void add(String name) {
        lock.lock();
        try {
            if (used.size() >= NAMESPACES_MAX) {
                used.retainAll(Set.of(CLUSTER));
            }
            if (used.add(name)) {
                waiting.add(name);
                startWorking();
            }
        } finally {
            lock.unlock();
        }
    }

    /** The cluster has lost its memory. */
    void restore() {
        lock.lock();
        try {
            waiting.addAll(used);
            startWorking();
        } finally {
            lock.unlock();
        }
    }

    private void startWorking() {
        if (!working && !waiting.isEmpty()) {
            working = true;
            threads.execute(this::work);
        }
    }

    private void work() {
        try (NamespaceManager client = administrator.get()) {
            int failures = 0;
            for (String next = next(); next != null; next = next()) {
                try {
                    bringToState(next, client);
                    failures = 0;
                } catch (WhatnotException e) {
                    if (++failures == FAILURES_USUAL) {
                        log.warn(
                                "the options of this client could not be applied to {}; the client keeps trying: {}",
                                next.equals(CLUSTER) ? "the cluster" : "namespace " + next,
                                e.getMessage());
                    }
                    tryAgain(next);
                    pause(Math.min(PAUSE_MILLIS_MAX, PAUSE_MILLIS_MIN << Math.min(failures, 10)));
                }
            }
        } catch (InterruptedException | RuntimeException e) {
            log.error("the options of this client may not be applied to the cluster", e);
        }
    }

    /** Null if everything is as declared; then the thread ends. */
    private @Nullable String next() {
        lock.lock();
        try {
            working = !waiting.isEmpty() && !closed.isDone();
            if (!working) {
                return null;
            }
            String next = waiting.iterator().next();
            waiting.remove(next);
            return next;
        } finally {
            lock.unlock();
        }
    }

    private void tryAgain(String name) {
        lock.lock();
        try {
            waiting.add(name);
        } finally {
            lock.unlock();
        }
    }

    private void pause(long millis) throws InterruptedException {
        try {
            closed.get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            // it is over
        } catch (ExecutionException e) {
            throw new AssertionError(e);
        }
    }

    private void bringToState(String name, NamespaceManager client) throws InterruptedException {
        if (name.equals(CLUSTER)) {
            client.admin().changeSettings(declared.settings);
            return;
        }
        if (declared.deadlockBreak != null) {
            createIfAbsent(name, client);
            client.admin().deadlockBreak(name, declared.deadlockBreak);
        }
        for (Map.Entry<String, Prune> policy : declared.pruning.entrySet()) {
            client.namespace(name).prunePolicy(policy.getKey(), policy.getValue());
        }
    }

    private static void createIfAbsent(String name, NamespaceManager client) throws InterruptedException {
        try {
            client.createNamespace(name);
        } catch (WhatnotException e) {
            if (e.code() != ErrorCode.NAMESPACE_EXISTS) {
                throw e;
            }
        }
    }

    /** Stops trying. */
    @Override
    public void close() {
        closed.complete(true);
    }
}
