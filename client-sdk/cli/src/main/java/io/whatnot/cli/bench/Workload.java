package io.whatnot.cli.bench;

import java.util.concurrent.CompletableFuture;

/** What the workers of a benchmark do, over and over. */
public interface Workload {
    /** Its name in tables. */
    String name();

    /** Makes what the operations of that many workers need. Called again when the number of workers changes. */
    default void prepare(int workers) throws InterruptedException {}

    /** One operation of a worker, from 0. Completes with its latency, in nanoseconds. Each worker has one at a time. */
    CompletableFuture<Long> operate(int worker);

    /** Removes what it left in the cluster. */
    default void cleanUp() throws InterruptedException {}
}
