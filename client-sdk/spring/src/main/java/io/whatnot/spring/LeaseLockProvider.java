package io.whatnot.spring;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Locks of the cluster for ShedLock. The lock of a job is at {@code /shedlock/NAME}. It ends with the job, after {@code lockAtMostFor}, or when the
 * session of a process that died has ended: after 10 seconds by default, so another process needn't wait for {@code lockAtMostFor}.
 * After a job that took less than {@code lockAtLeastFor} an element at the same path keeps others out for the rest of that time.
 */
public final class LeaseLockProvider implements LockProvider {
    private static final Duration LONGEST = Duration.ofMillis(LeaseCommand.TTL_MILLIS_MAX);
    private static final Duration SHORTEST = Duration.ofMillis(LeaseCommand.TTL_MILLIS_MIN);

    private final Namespace namespace;

    /** Locks in that namespace. */
    public LeaseLockProvider(Namespace namespace) {
        this.namespace = namespace;
    }

    /**
     * Takes the lock if nobody has it. To unlock throws a {@link LockException} if no node answers while {@code lockAtLeastFor} is not over.
     *
     * @throws IllegalArgumentException if the lock is to last longer than a day
     * @throws LockException if the thread is interrupted
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration job) {
        Duration atMost = job.getLockAtMostFor();
        if (atMost.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    "lockAtMostFor of \"" + job.getName() + "\" is " + atMost
                            + ", but must be a day at most; a lock ends by itself when its process dies, so a shorter time does no harm");
        }
        String path = KeyPath.below("/shedlock", job.getName());
        try {
            Optional<LeaseContext> lease = namespace
                    .lease(path)
                    .ttl(longer(atMost, SHORTEST))
                    .owner("shedlock " + UUID.randomUUID()) // the same job in the same thread is kept out too
                    .label("ShedLock")
                    .tryAcquire();
            return lease.isPresent() && ranJustNow(path, lease.get())
                    ? Optional.empty()
                    : lease.map(held -> () -> unlock(path, job, held));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LockException("interrupted while locking \"" + job.getName() + "\"", e);
        }
    }

    /** Whether the job ran less than {@code lockAtLeastFor} ago; then it gives the lock back. */
    private boolean ranJustNow(String path, LeaseContext lease) throws InterruptedException {
        boolean free = false;
        try {
            free = !namespace.exists(path);
            return !free;
        } finally {
            if (!free) {
                lease.close();
            }
        }
    }

    private void unlock(String path, LockConfiguration job, LeaseContext lease) {
        Duration rest = Duration.between(ClockProvider.now(), job.getLockAtLeastUntil());
        if (rest.compareTo(Duration.ZERO) > 0 && lease.isHeld()) {
            Put forTheRest = Put.with().lease(lease).ttl(longer(rest, SHORTEST));
            try {
                namespace
                        .putAsync(path, Value.of("ran"), forTheRest)
                        .whenComplete((written, failure) -> lease.releaseAsync())
                        .join();
            } catch (CompletionException e) {
                Throwable why = Objects.requireNonNullElse(e.getCause(), e);
                throw new LockException(
                        "the lock of \"" + job.getName()
                                + "\" could not be kept for the rest of lockAtLeastFor, so the job"
                                + " may run again earlier: " + why.getMessage(),
                        why);
            }
        } else {
            lease.close();
        }
    }

    private static Duration longer(Duration a, Duration b) {
        return a.compareTo(b) > 0 ? a : b;
    }
}
