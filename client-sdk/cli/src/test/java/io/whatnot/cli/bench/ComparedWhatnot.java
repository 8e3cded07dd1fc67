package io.whatnot.cli.bench;

import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Whatnot with its defaults: the clients of workers follow the leader. All watchers at a node share a client. */
final class ComparedWhatnot implements ComparedSystem {
    private static final String NAMESPACE = "compare";
    private static final Value VALUE = Value.of(new byte[VALUE_BYTES], "application/octet-stream");

    private final List<NamespaceManager> clients = new ArrayList<>();
    private final List<Namespace> workers = new ArrayList<>();
    private final List<Namespace> watchers = new ArrayList<>();

    ComparedWhatnot(String endpoints) {
        for (int i = 0; i < NODES; i++) {
            clients.add(NamespaceManager.connect(endpoints));
            workers.add(clients.get(i).namespace(NAMESPACE));
        }
    }

    private Namespace of(int worker) {
        return workers.get(worker % NODES);
    }

    @Override
    public CompletableFuture<?> lockAndRelease(int worker, String path) {
        return of(worker).lease(path).acquireAsync().thenCompose(LeaseContext::releaseAsync);
    }

    @Override
    public CompletableFuture<?> create(int worker, String path) {
        return of(worker).putAsync(path, VALUE, Put.with());
    }

    @Override
    public CompletableFuture<?> get(int worker, String path) {
        return of(worker).getAsync(path, Consistency.LINEARIZABLE);
    }

    @Override
    public void watch(int watcher, String folder, Consumer<String> onPath) throws InterruptedException {
        if (watchers.isEmpty()) {
            clients.get(0).nodes().stream()
                    .sorted(Comparator.comparing(node -> node.role().equals("leader")))
                    .map(node -> NamespaceManager.builder().followLeader(false).connect(node.endpoint()))
                    .forEach(client -> watchers.add(client.namespace(NAMESPACE)));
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
