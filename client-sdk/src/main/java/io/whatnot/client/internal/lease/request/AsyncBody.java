package io.whatnot.client.internal.lease.request;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LeaseRequest.LeaseBody;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Owners;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A body that runs under a lease on a user's executor. The body runs at most once, even if the executor rejects the
 * task, discards it, runs it twice, or runs it after cancellation.
 */
final class AsyncBody<T extends @Nullable Object> {
    /** How often the client checks whether the executor has discarded the task. */
    private static final long CHECK_MILLIS = 1_000;

    private final ClientContext context;
    private final LeaseBody<T> body;
    private final String owner;
    private final CompletableFuture<T> ended = new CompletableFuture<>();
    /** Whether the body runs or has run, or must not run any more. */
    private boolean settled;
    /** The thread that runs the body. */
    private @Nullable Thread running;

    private boolean abandoned;

    /** @param owner the lease's owner; the body runs as this owner, so the lease does not block its writes */
    AsyncBody(ClientContext context, LeaseBody<T> body, String owner) {
        this.context = context;
        this.body = body;
        this.owner = owner;
    }

    /**
     * Gives the body to the executor, and keeps no reference to the executor or the task: see {@link #checkLater}. Returns a future that
     * completes when the body has ended or can't begin any more.
     */
    CompletableFuture<T> begin(LeaseContext lease, Executor executor) {
        Task task = new Task(lease);
        try {
            executor.execute(task);
        } catch (Throwable e) { // not only RejectedExecutionException: the task may be lost in any case
            refuse(e);
        }
        if (!isSettled()) {
            checkLater(new WeakReference<>(task));
            // The periodic check stops when the client closes, so also react to the loss of the lease.
            lease.lost()
                    .thenAccept(why -> refuse(new LeaseLostException(why, "the lease was lost before the body began")));
        }
        return ended;
    }

    /** Cancels the body: prevents it from starting, or interrupts it if it is running. */
    void abandon() {
        synchronized (this) {
            abandoned = true;
            if (running != null) {
                running.interrupt();
            }
        }
        refuse(new CancellationException("the future was completed before the body began"));
    }

    /** Prevents the body from running and fails the future, unless the body has already started. */
    private void refuse(Throwable why) {
        if (settle()) {
            ended.completeExceptionally(why);
        }
    }

    private synchronized boolean isSettled() {
        return settled;
    }

    /** Returns whether this is the first call. */
    private synchronized boolean settle() {
        boolean first = !settled;
        settled = true;
        return first;
    }

    /**
     * Detects a task that the executor has silently discarded, for example at shutdown. Such a task is unreachable, so
     * the garbage collector clears the weak reference.
     */
    private void checkLater(WeakReference<Task> task) {
        context.scheduler().schedule(CHECK_MILLIS, () -> {
            if (isSettled()) {
                return;
            }
            if (task.refersTo(null)) {
                RejectedExecutionException why =
                        new RejectedExecutionException("the executor has discarded the body without running it");
                context.callbacks().execute(() -> refuse(why));
            } else {
                checkLater(task);
            }
        });
    }

    private final class Task implements Runnable {
        private final LeaseContext lease;

        Task(LeaseContext lease) {
            this.lease = lease;
        }

        @Override
        public void run() {
            try {
                if (start()) {
                    runBody(lease);
                }
            } finally {
                Reference.reachabilityFence(this); // or it might count as discarded before it starts
            }
        }
    }

    private synchronized boolean start() {
        if (abandoned || !settle()) {
            return false;
        }
        running = Thread.currentThread();
        return true;
    }

    @SuppressWarnings("try") // the turn is used through its thread
    private void runBody(LeaseContext lease) {
        T value = null;
        Throwable thrown = null;
        try (Owners.Turn turn = Owners.actFor(owner)) {
            value = lease.call(body.under(lease));
        } catch (Throwable e) { // the lease must be released after any failure
            thrown = e;
        }
        stop();
        if (thrown == null) {
            ended.complete(value);
        } else {
            ended.completeExceptionally(thrown);
        }
    }

    /** Clears the interrupt from {@link #abandon}, so that it does not affect the thread's next task. */
    private synchronized void stop() {
        running = null;
        if (abandoned) {
            Thread.interrupted();
        }
    }
}
