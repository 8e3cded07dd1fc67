package io.whatnot.cli.locks;

/**
 * Work that has to be done when a command ends, whether it ends by itself or this process gets a signal. It is done once; who
 * comes second waits until it is done.
 */
final class EndOnce implements AutoCloseable {
    private final Runnable work;
    private final Thread hook = new Thread(this::run, "end-of-command");
    private boolean done;

    /** From now on the work is done when the process gets a signal. */
    EndOnce(Runnable work) {
        this.work = work;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    synchronized boolean isDone() {
        return done;
    }

    private synchronized void run() {
        if (!done) {
            done = true;
            work.run();
        }
    }

    @Override
    public void close() {
        run();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The process is ending already. The hook finds the work done.
        }
    }
}
