package io.whatnot.compare.clients;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Whatnot with its defaults: clients follow the leader. All watchers at a node share a client. */
public final class WhatnotClients implements Clients {
    private static final String NAMESPACE = "compare";
    private static final Value VALUE = Value.of(new byte[VALUE_BYTES], "application/octet-stream");

    private final Connections connections;
    private final List<NamespaceManager> managers = new ArrayList<>();
    private final List<Namespace> clients = new ArrayList<>();
    private final List<Namespace> watchers = new ArrayList<>();

    public WhatnotClients(List<String> addresses, int count, Connections connections) {
        this.connections = connections;
        for (int i = 0; i < count; i++) {
            managers.add(connections.add(NamespaceManager.connect(String.join(",", addresses))));
            clients.add(managers.get(i).namespace(NAMESPACE));
        }
    }

    /** All clients are this one, which stays open. */
    public static WhatnotClients sharing(NamespaceManager manager, Connections connections) {
        WhatnotClients shared = new WhatnotClients(List.of(), 0, connections);
        shared.clients.addAll(Collections.nCopies(NODES, manager.namespace(NAMESPACE)));
        shared.watchers.addAll(shared.clients);
        return shared;
    }

    public Namespace namespace(int client) {
        return clients.get(client);
    }

    public SharedCache.Factory sharedCaches(String path, int entries) {
        return (client, loader) -> {
            CoherentCache<Integer, Long> cache = CoherentCache.in(namespace(client), path)
                    .maximumSize(entries)
                    .build(loader::applyAsLong);
            return new SharedCache(cache::get, cache::invalidate);
        };
    }

    @Override
    public Mutex mutex(int client, String path) {
        Namespace namespace = namespace(client);
        return new Mutex() {
            @Override
            public CompletableFuture<?> withLock(int worker, Runnable body) {
                return namespace.lease(path).composeAsync(_ -> {
                    body.run();
                    return DONE;
                });
            }

            @Override
            public void awaitReleases() throws InterruptedException {
                WhatnotClients.awaitReleases(namespace);
            }
        };
    }

    public Mutex.Blocking blockingMutex(int client, String path) {
        Namespace namespace = namespace(client);
        return new Mutex.Blocking() {
            @Override
            @SuppressWarnings("try")
            public void run(Runnable body) throws InterruptedException {
                try (LeaseContext lease = namespace.lease(path).acquire()) {
                    body.run();
                }
            }

            @Override
            public void awaitReleases() throws InterruptedException {
                WhatnotClients.awaitReleases(namespace);
            }
        };
    }

    /** A listing of locks takes effect after its client's releases. */
    private static void awaitReleases(Namespace namespace) throws InterruptedException {
        namespace.locks("/", Scope.ELEMENT);
    }

    @SuppressWarnings("try")
    public Mutex.Blocking cachedMutex(int client, String path) {
        Namespace namespace = namespace(client);
        return body -> {
            try (LeaseContext lease = namespace.lease(path).cached().acquire()) {
                body.run();
            }
        };
    }

    @Override
    public CompletableFuture<?> create(int client, String path) {
        return namespace(client).putAsync(path, VALUE, Put.with());
    }

    @Override
    public CompletableFuture<Integer> read(int client, String path) {
        return namespace(client)
                .getAsync(path, Consistency.LINEARIZABLE)
                .thenApply(element -> element.orElseThrow().value().size());
    }

    @Override
    public synchronized void watch(int watcher, String folder, Consumer<String> onPath) throws InterruptedException {
        if (watchers.isEmpty()) {
            managers.get(0).nodes().stream()
                    .sorted(Comparator.comparing(node -> node.role().equals("leader")))
                    .map(node -> NamespaceManager.builder().followLeader(false).connect(node.endpoint()))
                    .forEach(client -> watchers.add(connections.add(client).namespace(NAMESPACE)));
        }
        watchers.get(watcher % NODES)
                .watch(folder)
                .recursive()
                .start((revision, events) ->
                        events.forEach(event -> onPath.accept(event.path().toString())))
                .started()
                .join();
    }
}
