package io.whatnot.client.internal.base;

/** A thread that runs when the JVM shuts down, unless it was removed. It may be added and removed during a shutdown. */
public final class ShutdownHook {
    private final Thread thread;

    public ShutdownHook(Thread thread) {
        this.thread = thread;
    }

    /** Returns false if the JVM is shutting down already, and starts no further hook. */
    public boolean add() {
        try {
            Runtime.getRuntime().addShutdownHook(thread);
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }

    /** Removes the hook, which would keep the application's class loader. */
    public void remove() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, and has started the hook.
        }
    }
}
