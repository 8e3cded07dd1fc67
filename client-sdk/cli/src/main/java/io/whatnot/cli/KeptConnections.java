package io.whatnot.cli;

import io.whatnot.client.Access;
import io.whatnot.client.Accuracy;
import io.whatnot.client.Admin;
import io.whatnot.client.ConnectionState;
import io.whatnot.client.Health;
import io.whatnot.client.Liveness;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.client.Readiness;
import io.whatnot.core.model.Result;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Clients that stay open when a command closes them, for the next command. */
final class KeptConnections implements AutoCloseable {
    private final Map<String, NamespaceManager> open = new TreeMap<>();

    /** The client of that name; the first call makes it. */
    NamespaceManager get(String name, Supplier<NamespaceManager> connect) {
        return new Kept(open.computeIfAbsent(name, first -> connect.get()));
    }

    @Override
    public void close() {
        open.values().forEach(NamespaceManager::close);
    }

    private record Kept(NamespaceManager manager) implements NamespaceManager {
        @Override
        public Namespace namespace(String name) {
            return manager.namespace(name);
        }

        @Override
        public Namespace namespace(String name, Accuracy accuracy) {
            return manager.namespace(name, accuracy);
        }

        @Override
        public List<Result.NamespaceView> namespaces() throws InterruptedException {
            return manager.namespaces();
        }

        @Override
        public List<NodeStatus> nodes(Duration wait) throws InterruptedException {
            return manager.nodes(wait);
        }

        @Override
        public Registration onConnection(Consumer<ConnectionState> listener) {
            return manager.onConnection(listener);
        }

        @Override
        public void createNamespace(String name) throws InterruptedException {
            manager.createNamespace(name);
        }

        @Override
        public void dropNamespace(String name) throws InterruptedException {
            manager.dropNamespace(name);
        }

        @Override
        public Health health() {
            return manager.health();
        }

        @Override
        public Readiness readiness() {
            return manager.readiness();
        }

        @Override
        public Liveness liveness() {
            return manager.liveness();
        }

        @Override
        public OptionalInt copies() {
            return manager.copies();
        }

        @Override
        public Admin admin() {
            return manager.admin();
        }

        @Override
        public Access access() {
            return manager.access();
        }

        @Override
        public void close() {
            // KeptConnections closes it.
        }
    }
}
