package io.whatnot.client.internal.base;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LossReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The user's functions that run under a lease. A function is interrupted when its lease is lost, and when the client
 * begins to close. The client then keeps its session until the functions have ended, so that the next holder of a lease
 * does not start too early.
 */
public final class RunningBodies {
    /** Limits the wait of a client whose session has a long ttl. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    /**
     * The functions for which a closing client waits.
     *
     * @param ended completes when all of them have ended
     * @param atMost how long their leases can last
     */
    public record Finishing(CompletableFuture<Void> ended, Duration atMost) {}

    private static final class Body {
        final Thread thread = Thread.currentThread();
        final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
        /** Why the function was interrupted; null if it was not. */
        @Nullable
        LossReason interrupted;
    }

    private final ClientLock lock;
    private final Map<LeaseContext, List<Body>> bodies = new LinkedHashMap<>();
    /** Null until the client begins to close. */
    private @Nullable Finishing finishing;

    RunningBodies(ClientLock lock) {
        this.lock = lock;
    }

    /**
     * Implements {@link LeaseContext#call}.
     *
     * @param loss makes the exception for a function that was interrupted
     */
    public <T extends @Nullable Object> T call(
            LeaseContext lease, Callable<T> function, Function<LossReason, LeaseLostException> loss) throws Exception {
        Body body = new Body();
        lock.run(() -> {
            lease.ensureHeld(Duration.ZERO);
            requireOpen();
            bodies.computeIfAbsent(lease, first -> new ArrayList<>()).add(body);
        });
        T result;
        try {
            result = function.call();
        } catch (Throwable thrown) {
            end(lease, body, thrown, loss);
            throw thrown;
        }
        end(lease, body, null, loss);
        return result;
    }

    /** Throws if the function was interrupted, and clears that interrupt so that it does not affect later code. */
    private void end(
            LeaseContext lease, Body body, @Nullable Throwable thrown, Function<LossReason, LeaseLostException> loss) {
        LossReason why = lock.get(() -> {
            bodies.computeIfPresent(lease, (same, all) -> all.remove(body) && all.isEmpty() ? null : all);
            lock.later(() -> body.ended.complete(null));
            return body.interrupted;
        });
        if (why != null) {
            Thread.interrupted();
            LeaseLostException lost = loss.apply(why);
            if (thrown != null) {
                lost.addSuppressed(thrown);
            }
            throw lost;
        }
    }

    /** Interrupts the functions of a lease. Requires the lock. */
    public void lost(LeaseContext lease, LossReason why) {
        interrupt(bodies.getOrDefault(lease, List.of()), why);
    }

    /** Interrupts each thread once, because a second interrupt would hit the code that cleans up after the first. */
    private static void interrupt(List<Body> some, LossReason why) {
        some.forEach(body -> body.interrupted = why);
        some.stream().map(body -> body.thread).distinct().forEach(Thread::interrupt);
    }

    /**
     * Interrupts all functions, and refuses new ones. Only the first call does this. A function that closes the client
     * can't end before that call returns, so no call waits for it.
     */
    public Finishing close() {
        return lock.get(() -> {
            List<Body> others = new ArrayList<>();
            Duration longest = Duration.ZERO;
            for (Map.Entry<LeaseContext, List<Body>> entry : List.copyOf(bodies.entrySet())) {
                Duration left = entry.getKey().remaining();
                for (Body body : entry.getValue()) {
                    if (body.thread.equals(Thread.currentThread())) {
                        lock.later(() -> body.ended.complete(null));
                    } else if (!left.isZero()) {
                        others.add(body);
                        longest = left.compareTo(longest) > 0 ? left : longest;
                    }
                }
            }
            if (finishing == null) {
                interrupt(others, LossReason.SESSION_ENDED);
                finishing = new Finishing(
                        CompletableFuture.allOf(
                                others.stream().map(body -> body.ended).toArray(CompletableFuture<?>[]::new)),
                        longest.compareTo(WAIT_MAX) < 0 ? longest : WAIT_MAX);
            }
            return finishing;
        });
    }

    /** Whether the client has begun to close. */
    public boolean isClosing() {
        return lock.get(() -> finishing != null);
    }

    /** Throws {@link LeaseLostException} if the client has begun to close. */
    public void requireOpen() {
        if (isClosing()) {
            throw new LeaseLostException(LossReason.SESSION_ENDED, Errors.CLOSED);
        }
    }
}
