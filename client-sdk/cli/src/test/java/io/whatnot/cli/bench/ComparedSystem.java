package io.whatnot.cli.bench;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A cluster of three nodes in {@link CompareMain}. It has three clients; each worker always uses the same one. */
interface ComparedSystem {
    int NODES = 3;
    int VALUE_BYTES = 128;

    /** The client of this worker is connected to the leader. */
    int WORKER_AT_LEADER = NODES - 1;

    /** Waits for the lock, and releases it at once. */
    CompletableFuture<?> lockAndRelease(int worker, String path);

    /** Writes a new element whose parent exists. */
    CompletableFuture<?> create(int worker, String path);

    /** A linearizable read. */
    CompletableFuture<?> get(int worker, String path);

    /** Reports the path of each new element in the folder. Watchers are spread over the nodes; watcher 0 is at a follower. */
    void watch(int watcher, String folder, Consumer<String> onPath) throws Exception;
}
