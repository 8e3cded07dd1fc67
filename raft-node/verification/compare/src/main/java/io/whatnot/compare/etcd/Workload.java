package io.whatnot.compare.etcd;

/** What callers do on one cluster. Each caller begins its next operation when its last has ended. */
interface Workload {
    int CALLERS_MAX = 256;

    /** Begins an operation, on the event loop. */
    void operate(int caller, Runnable done);

    /** How much an operation adds to the rate. */
    default int units() {
        return 1;
    }

    default void close() throws InterruptedException {}
}
