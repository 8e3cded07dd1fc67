package io.whatnot.compare.clients;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Some numbered clients of one system. Where a client stays at one node, client 0 is at the leader, and the
 * next two are at its followers. So a single worker talks to the leader in all systems. A system implements only the calls that it has.
 */
public interface Clients {
    int NODES = 3;
    int AT_LEADER = 0;
    int VALUE_BYTES = 128;

    /** The system's fastest lock for a path that is mostly free. */
    Mutex mutex(int client, String path) throws Exception;

    /** Its lock for a path with many waiting workers. */
    default Mutex contendedMutex(int client, String path) throws Exception {
        return mutex(client, path);
    }

    /** Makes it possible to use the paths directly below this one. */
    default void createFolder(String path) {}

    /** Writes a new element of {@link #VALUE_BYTES}. */
    default CompletableFuture<?> create(int client, String path) {
        throw new UnsupportedOperationException("This system has no elements.");
    }

    /** Writes an element again that this client has created. */
    default CompletableFuture<?> overwrite(int client, String path) {
        return create(client, path);
    }

    /** A linearizable read by the client that wrote the element. The result is the size of the value. */
    default CompletableFuture<Integer> read(int client, String path) {
        throw new UnsupportedOperationException("This system has no elements.");
    }

    /** Reports the path of each new element in the folder. Watchers are spread over the nodes; watcher 0 is at a follower. */
    default void watch(int watcher, String folder, Consumer<String> onPath) throws Exception {
        throw new UnsupportedOperationException("This system has no watches.");
    }
}
