package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LeaseRequest.LeaseBody;
import io.whatnot.client.internal.Owners;
import io.whatnot.client.internal.session.SessionKeeper;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A body that runs under a lease on a user's executor. The body runs once at most, whatever the executor does: it may refuse
 * the task, forget it, run it twice, or run it after nobody wants it any more.
 */
final class AsyncBody<T extends @Nullable Object> {
    /** How often this client checks whether the executor has forgotten the task. */
    private static final long CHECK_MILLIS = 1_000;

    private final SessionKeeper keeper;
    private final LeaseBody<T> body;
    private final String owner;
    private final CompletableFuture<T> ended = new CompletableFuture<>();
    /** Whether the body runs or has run, or must not run any more. */
    private boolean settled;
    /** The thread that runs the body. */
    private @Nullable Thread running;

    private boolean abandoned;

    /** @param owner of the lease, for whom the body works: what it writes there is not locked for it */
    AsyncBody(SessionKeeper keeper, LeaseBody<T> body, String owner) {
        this.keeper = keeper;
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
            // After the client is closed nothing is checked any more.
            lease.lost()
                    .thenAccept(why -> refuse(new LeaseLostException(why, "the lease was lost before the body began")));
        }
        return ended;
    }

    /** Nobody waits for the body any more: it never begins, or it is interrupted. */
    void abandon() {
        synchronized (this) {
            abandoned = true;
            if (running != null) {
                running.interrupt();
            }
        }
        refuse(new CancellationException("the future was completed before the body began"));
    }

    /** The body will not run, unless it has begun. */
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
     * An executor that was shut down, or one that discards tasks, tells nobody that a task will never run. But then nothing
     * refers to the task any more, and the garbage collector clears this reference.
     */
    private void checkLater(WeakReference<Task> task) {
        keeper.scheduler().schedule(CHECK_MILLIS, () -> {
            if (task.refersTo(null)) {
                RejectedExecutionException why =
                        new RejectedExecutionException("the executor has discarded the body without running it");
                keeper.callbacks().execute(() -> refuse(why));
            } else if (!isSettled()) {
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

    private void runBody(LeaseContext lease) {
        T value = null;
        Throwable thrown = null;
        try {
            value = Owners.runAs(owner, () -> lease.call(body.under(lease)));
        } catch (Throwable e) { // whatever it is, the lease must not stay behind
            thrown = e;
        }
        stop();
        if (thrown == null) {
            ended.complete(value);
        } else {
            ended.completeExceptionally(thrown);
        }
    }

    /** The interrupt of {@link #abandon} is not left to what the thread does next. */
    private synchronized void stop() {
        running = null;
        if (abandoned) {
            Thread.interrupted();
        }
    }
}
