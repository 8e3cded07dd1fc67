package io.whatnot.cli.locks;

import io.whatnot.client.LeaseContext;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A program that runs while a lease is held. Nothing of it may run when another client can have the lease: all of its processes
 * get SIGTERM when the lease can be proven for no longer than the grace, and SIGKILL when it is lost.
 */
final class CommandUnderLease {
    /** The exit code when the lease was not granted in time. */
    static final int NOT_GRANTED = 75;

    private static final String LEFT = " could not be killed and may still run without the lock";

    private static final int LOST = 76;
    private static final int NOT_RUNNABLE = 127; // as in shells

    private final List<String> command;
    private final Duration grace;
    private final PrintWriter err;
    private @Nullable ProcessTree processes;
    private boolean stopped;

    /** Starts nothing yet. */
    CommandUnderLease(List<String> command, Duration grace, PrintWriter err) {
        this.command = command;
        this.grace = grace;
        this.err = err;
    }

    /**
     * Runs the program to its end and returns the exit code. The lease's token is in the program's environment.
     *
     * @param what the lease in words, such as: the lock on /a
     */
    int run(LeaseContext lease, String what) throws InterruptedException {
        ProcessTree started;
        try {
            started = start(lease);
        } catch (IOException e) {
            err.println(e.getMessage());
            return NOT_RUNNABLE;
        }
        if (started == null) {
            return LOST;
        }
        boolean asked = !awaitEnd(started, lease);
        if (asked) {
            err.println("the cluster does not answer; stopping the command before " + what + " can be lost");
            started.terminate();
            started.await(grace, lease.lost());
        }
        if (asked || lease.lost().isDone()) {
            List<ProcessHandle> left = started.kill();
            err.println(what + " is lost"
                    + (lease.lost().isDone() ? " (" + lease.lost().join() + ")" : "") + "; the command was stopped");
            printLeft(left, LEFT);
            return LOST;
        }
        int code = started.root().waitFor();
        printLeft(letGo(), " was started by the command and still runs, from now on without the lock");
        return code;
    }

    /** Ends the program, if it runs, and keeps it from starting. Returns when none of its processes runs. */
    synchronized void stop() {
        stopped = true;
        if (processes != null) {
            try {
                processes.terminate();
                processes.await(grace, new CompletableFuture<>());
                printLeft(processes.kill(), LEFT);
            } catch (InterruptedException e) {
                processes.running().forEach(ProcessHandle::destroyForcibly);
                Thread.currentThread().interrupt();
            } catch (IllegalStateException e) {
                processes.root().destroyForcibly();
                err.println(e.getMessage() + "; what the command has started may still run without the lock");
            }
        }
    }

    /** The program has ended by itself: what it left in the background goes on, and is returned. */
    private synchronized List<ProcessHandle> letGo() {
        List<ProcessHandle> left = processes == null ? List.of() : processes.running();
        processes = null;
        return left;
    }

    private synchronized @Nullable ProcessTree start(LeaseContext lease) throws IOException {
        if (!stopped) {
            processes = ProcessTree.start(
                    command, Map.of("WHATNOT_TOKEN", lease.token().toString()));
        }
        return processes;
    }

    /** Waits until the program has ended or the lease is lost; false if the lease comes too close to its end before. */
    private boolean awaitEnd(ProcessTree started, LeaseContext lease) throws InterruptedException {
        CompletableFuture<?> over = CompletableFuture.anyOf(started.root().onExit(), lease.lost());
        while (true) {
            long left = lease.remaining().minus(grace).toMillis();
            if (left <= 0 && !over.isDone()) {
                return false;
            }
            try {
                over.get(left, TimeUnit.MILLISECONDS);
                return true;
            } catch (TimeoutException e) {
                // a heartbeat may have prolonged the lease meanwhile
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            }
        }
    }

    private void printLeft(List<ProcessHandle> left, String what) {
        if (!left.isEmpty()) {
            err.println(
                    left.stream().map(process -> "process " + process.pid()).collect(Collectors.joining(", ")) + what);
        }
    }
}
