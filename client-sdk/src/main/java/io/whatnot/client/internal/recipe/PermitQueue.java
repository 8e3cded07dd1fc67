package io.whatnot.client.internal.recipe;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Outcome;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.ClientLock;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.lease.request.ClientLeaseRequest;
import io.whatnot.client.internal.recipe.GrantedPermits.Count;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The callers of one client who want permits of one limit, and the thread that requests the permits for all of them.
 * Both exist only while there are callers. Guarded by the client lock.
 *
 * <p>No lease is needed while permits are free and clients do not conflict. Otherwise the client takes a turn: it joins
 * the fair queue for the lease on the path. Meanwhile the servers refuse grants to other clients, so those take turns
 * too. The label of the lease shows them whether the turn ends after one request, or waits for permits.
 */
final class PermitQueue {
    private static final int CALLERS_MAX = 10_000;
    /** How long a caller whose time-out has passed still waits for the answer of the cluster. */
    private static final long ANSWER_MILLIS = 1_000;
    /** The ttl of the lease: how long other clients wait if its holder dies. */
    private static final Duration TURN = Duration.ofSeconds(3);

    private static final String LABEL_ASKING = "asks for free permits";
    private static final String LABEL_WAITING = "the next to get permits";

    private enum State {
        /** Permits may be free, so every caller waits for the answer. */
        ASKING,
        /** A request of this client or another waits for permits, so callers who do not wait are refused. */
        WAITING
    }

    private enum Attempt {
        DONE,
        /** Another client was faster, or has its turn. */
        CONFLICT,
        MUST_WAIT
    }

    /** A call of the limiter. */
    final class Caller {
        final CompletableFuture<Boolean> granted = new CompletableFuture<>();
        private final int count;
        private final RestartableTimer timer = context.timer(this::timeIsUp);
        /** Whether it waits if there are too few permits. */
        private boolean waits;

        private Caller(int count, long waitMillis) {
            this.count = count;
            this.waits = waitMillis > 0;
            if (waits) {
                timer.start(waitMillis);
            }
        }

        private void timeIsUp() {
            if (waits && state == State.ASKING) {
                waits = false;
                timer.start(ANSWER_MILLIS);
            } else {
                answer(false);
            }
        }

        /** If a request for the permits of a refused caller is in flight, they are still used up. */
        void answer(boolean yes) {
            leave(() -> granted.complete(yes));
        }

        private void fail(Throwable why) {
            leave(() -> granted.completeExceptionally(
                    why instanceof WhatnotException e // each caller gets its own stack trace
                            ? new WhatnotException(e.code(), e.outcome(), e.explanation(), e.detail())
                            : why));
        }

        private void leave(Runnable completion) {
            timer.stop();
            if (callers.remove(this) && callers.isEmpty()) {
                state = State.ASKING;
                CompletableFuture<@Nullable Void> round = deserted;
                lock.later(() -> round.complete(null));
            }
            lock.later(completion);
        }
    }

    private final RecipeContext recipes;
    private final ClientContext context;
    private final ClientLock lock;
    private final GrantedPermits permits;
    private final Set<Caller> callers = new LinkedHashSet<>();
    private State state = State.ASKING;
    /** Completes when the last caller leaves, which ends a turn. The thread replaces it in each round. */
    private CompletableFuture<@Nullable Void> deserted = new CompletableFuture<>();

    private PermitQueue(RecipeContext recipes, GrantedPermits permits) {
        this.recipes = recipes;
        this.context = recipes.client;
        this.lock = context.lock();
        this.permits = permits;
    }

    /** Returns the queue of a limit, and starts it if there is none. Requires the lock. */
    static PermitQueue of(RecipeContext recipes, GrantedPermits permits) {
        return recipes.permitQueues.computeIfAbsent(permits.key(), key -> {
            PermitQueue queue = new PermitQueue(recipes, permits);
            queue.lock.later(queue::start);
            return queue;
        });
    }

    /** Requires the lock. */
    Caller add(int count, long waitMillis) {
        Caller caller = new Caller(count, waitMillis);
        if (state == State.WAITING && !caller.waits) {
            caller.answer(false);
        } else if (callers.size() >= CALLERS_MAX) {
            caller.fail(new WhatnotException(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    Outcome.NOT_APPLIED,
                    CALLERS_MAX + " callers of this client already wait for permits of this rate limiter; wait with a"
                            + " time-out, or send fewer requests"));
        } else {
            callers.add(caller);
        }
        return caller;
    }

    private void start() {
        try {
            recipes.threads.execute(this::serve);
        } catch (RuntimeException | Error e) { // for example, no thread could be started
            lock.run(() -> {
                List.copyOf(callers).forEach(caller -> caller.fail(e));
                recipes.permitQueues.remove(permits.key());
            });
        }
    }

    // ---- the thread

    private void serve() {
        while (true) {
            List<Caller> round = lock.get(this::nextRound);
            if (round.isEmpty()) {
                return;
            }
            try {
                Attempt attempt = ask(Put.with());
                if (attempt == Attempt.CONFLICT) {
                    attempt = takeTurn(State.ASKING);
                }
                if (attempt == Attempt.MUST_WAIT && !deserted.isDone()) {
                    takeTurn(State.WAITING);
                }
            } catch (Throwable e) { // fail these callers, and keep serving later ones
                lock.run(() -> round.forEach(caller -> caller.fail(e)));
            }
        }
    }

    private List<Caller> nextRound() {
        state = State.ASKING;
        deserted = new CompletableFuture<>();
        if (callers.isEmpty()) {
            recipes.permitQueues.remove(permits.key());
        }
        return List.copyOf(callers);
    }

    /** Asks the cluster once for the permits of as many callers as the limit allows. */
    private Attempt ask(Put how) throws InterruptedException {
        List<Caller> asking = lock.get(() -> List.copyOf(callers)); // a count must be newer than the call it refuses
        Count count = permits.count();
        List<Caller> next = lock.get(() -> select(asking, count.free()));
        if (next.isEmpty()) {
            return lock.get(() -> asking.stream().anyMatch(callers::contains) ? mustWait() : Attempt.DONE);
        }
        if (!permits.grant(next.stream().mapToInt(caller -> caller.count).sum(), count, how)) {
            return Attempt.CONFLICT;
        }
        lock.run(() -> next.forEach(caller -> caller.answer(true)));
        return Attempt.DONE;
    }

    /** Refuses the callers who need more permits and do not wait. Returns the first callers that the permits cover. */
    private List<Caller> select(List<Caller> asking, long free) {
        asking.stream().filter(caller -> !caller.waits && caller.count > free).forEach(caller -> caller.answer(false));
        List<Caller> next = new ArrayList<>();
        long left = free;
        for (Caller caller : asking.stream().filter(callers::contains).toList()) {
            left -= caller.count;
            if (left < 0) {
                break;
            }
            next.add(caller);
            state = State.ASKING;
        }
        return next;
    }

    private Attempt mustWait() {
        state = callers.isEmpty() ? State.ASKING : State.WAITING;
        List.copyOf(callers).stream().filter(caller -> !caller.waits).forEach(caller -> caller.answer(false));
        return Attempt.MUST_WAIT;
    }

    /** Gets the lease, and asks under it: once, or until the first caller is served. */
    private Attempt takeTurn(State purpose) throws InterruptedException {
        boolean once = purpose == State.ASKING;
        CompletableFuture<@Nullable Void> behindWaiter = new CompletableFuture<>();
        // A position names only the first blockers, so a short turn looks again after the request time-out.
        long waitMillis = once ? context.options().requestMillis() : LeaseCommand.TTL_MILLIS_MAX;
        CompletableFuture<LeaseContext> turn = ClientLeaseRequest.awaitingRelease(
                        permits.namespace().lease(permits.path()))
                .prefix()
                .ttl(TURN)
                .waitTimeout(Duration.ofMillis(waitMillis))
                .label(once ? LABEL_ASKING : LABEL_WAITING)
                .onQueued(position -> {
                    if (once
                            && !position.blockedBy().stream()
                                    .allMatch(by -> by.label().equals(LABEL_ASKING))) {
                        behindWaiter.complete(null);
                    }
                })
                .acquireAsync();
        try {
            Errors.await(CompletableFuture.anyOf(turn, behindWaiter, deserted));
            if (turn.cancel(false)) {
                return deserted.isDone() ? Attempt.DONE : lock.get(this::mustWait);
            }
            try (LeaseContext lease = Errors.await(turn)) {
                return once ? ask(Put.with().lease(lease)) : poll(lease);
            }
        } catch (WhatnotException e) {
            if (!GrantedPermits.isConflict(e)) {
                throw e;
            }
            return Attempt.CONFLICT;
        }
    }

    private Attempt poll(LeaseContext lease) throws InterruptedException {
        CountDownLatch over = new CountDownLatch(1);
        CompletableFuture.anyOf(lease.lost(), deserted).thenRun(over::countDown);
        long pauseMillis = Math.clamp(permits.period().toMillis() / 50, 10, 1_000);
        while (ask(Put.with().lease(lease)) == Attempt.MUST_WAIT && !over.await(pauseMillis, TimeUnit.MILLISECONDS)) {
            if (lease.remaining().compareTo(TURN.dividedBy(2)) < 0) {
                lease.renew();
            }
        }
        return Attempt.DONE;
    }
}
