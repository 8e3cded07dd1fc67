package io.whatnot.client.internal.recipe;

import io.whatnot.client.Leadership.Candidacy;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.LeaseRequest.LeaseTask;
import io.whatnot.client.LossReason;
import io.whatnot.client.Namespace;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.ClientLock;
import io.whatnot.client.internal.lease.request.ClientLeaseRequest;
import io.whatnot.core.model.AbsolutePath;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Requests the lease of an election, runs the body under it, and starts again, until the candidacy or the client is
 * closed. Guarded by the client lock.
 */
final class Candidate implements Candidacy {
    /**
     * The pause after a term. It gives other candidates a turn, and keeps a body that fails at once from loading the
     * cluster.
     */
    private static final long PAUSE_MILLIS = 1_000;

    private enum State {
        /** The lease is requested. */
        STANDING,
        /** The body runs, or has ended and its lease is being released. */
        LEADING,
        /** A timer starts the next request. */
        PAUSED,
        CLOSED
    }

    /** A body that runs. */
    private record Term(LeaseContext lease, Thread thread, CountDownLatch ended) {}

    private final ClientContext context;
    private final ClientLock lock;
    private final Logger log;
    private final Executor threads;
    private final AbsolutePath path;
    private final LeaseRequest request;
    private final LeaseTask body;
    private final Retries retries;

    private State state = State.PAUSED;
    /** The last request with its term. Cancelling it withdraws the request, or interrupts the body. */
    private CompletableFuture<?> attempt = new CompletableFuture<>();
    /** Null unless the body runs, which it may still do in the state CLOSED. */
    private @Nullable Term term;

    private Candidate(RecipeContext recipes, Namespace namespace, AbsolutePath path, String label, LeaseTask body) {
        this.context = recipes.client;
        this.lock = context.lock();
        this.log = context.logger(Election.class);
        this.threads = recipes.threads;
        this.path = path;
        this.request = ClientLeaseRequest.awaitingRelease(namespace.lease(path.toString()))
                .label(label);
        this.body = body;
        this.retries = new Retries(context, log, "the candidacy at " + path + " in " + namespace.name(), this::stand);
    }

    static Candidate start(
            RecipeContext recipes, Namespace namespace, AbsolutePath path, String label, LeaseTask body) {
        return recipes.client.lock().get(() -> {
            Candidate candidate = new Candidate(recipes, namespace, path, label, body);
            candidate.stand();
            return candidate;
        });
    }

    private void stand() {
        state = State.STANDING;
        attempt = request.onQueued(position -> lock.run(this::queued)).callAsync(threads, lease -> {
            lead(new Term(lease, Thread.currentThread(), new CountDownLatch(1)));
            return true;
        });
        attempt.whenComplete((done, failure) -> lock.run(() -> ended(failure)));
    }

    private void queued() {
        if (state == State.STANDING) {
            retries.succeeded();
        }
    }

    /** Runs on the thread of the term, without the lock. */
    private void lead(Term next) {
        if (!lock.get(() -> begin(next))) {
            return;
        }
        next.lease.lost().thenAccept(why -> lock.run(() -> lost(next, why)));
        try {
            log.info("this client is the leader at {}", path);
            body.run(next.lease);
        } catch (Throwable e) { // after any failure, the client rejoins the election
            if (next.lease.isHeld()
                    && lock.get(() -> state != State.CLOSED && !context.bodies().isClosing())) {
                log.error(
                        "the function of the leader at {} failed; the client gives up leadership, and joins the"
                                + " election again",
                        path,
                        e);
            }
        } finally {
            lock.run(() -> term = null);
            next.ended.countDown();
        }
    }

    private boolean begin(Term next) {
        if (state == State.CLOSED) {
            return false;
        }
        state = State.LEADING;
        term = next;
        retries.succeeded();
        return true;
    }

    private void lost(Term of, LossReason why) {
        if (state == State.LEADING && of.equals(term) && !context.bodies().isClosing()) {
            retries.hindered("its lease was lost (" + why + "), but its function still runs on the thread "
                    + of.thread.getName() + "; the function must end when it is interrupted");
        }
    }

    private void ended(@Nullable Throwable failure) {
        switch (state) {
            case STANDING -> {
                state = State.PAUSED;
                retries.failed(failure == null ? "" : failure.getMessage());
            }
            case LEADING -> {
                if (failure instanceof LeaseLostException lost
                        && !context.bodies().isClosing()) {
                    lock.later(
                            () -> log.info("this client is no longer the leader at {}: {}", path, lost.explanation()));
                }
                state = State.PAUSED;
                retries.succeeded();
                retries.after(PAUSE_MILLIS);
            }
            case PAUSED, CLOSED -> {}
        }
    }

    @Override
    public boolean isLeading() {
        Term now = lock.get(() -> term);
        return now != null && now.lease.isHeld();
    }

    @Override
    public void close() {
        Term now = lock.get(() -> {
            state = State.CLOSED;
            retries.stop();
            // A closing client has interrupted the body already.
            if (term == null
                    || !(term.thread.equals(Thread.currentThread())
                            || context.bodies().isClosing())) {
                attempt.cancel(true);
            }
            return term;
        });
        if (now == null || now.thread.equals(Thread.currentThread())) {
            return;
        }
        try {
            if (!now.ended.await(now.lease.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
                log.warn("a leader's function still runs after it was interrupted, on thread {}", now.thread.getName());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return "candidacy at " + path;
    }
}
