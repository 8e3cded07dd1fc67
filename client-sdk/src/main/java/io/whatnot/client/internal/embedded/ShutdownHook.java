package io.whatnot.client.internal.embedded;

/** A thread that runs when the JVM shuts down, unless it was removed. It may be added and removed during a shutdown. */
final class ShutdownHook {
    private final Thread thread;

    ShutdownHook(Thread thread) {
        this.thread = thread;
        try {
            Runtime.getRuntime().addShutdownHook(thread);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, and starts no further hook.
        }
    }

    /** Removes the hook, which would keep the application's class loader. */
    void remove() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, and has started the hook.
        }
    }
}
