package io.whatnot.client.internal.base;

import io.whatnot.core.time.Scheduler;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;

/**
 * What every part of one client needs.
 *
 * @param scheduler the clock and the timers
 * @param callbacks runs the user's code; accepts every task, even after the client is closed
 * @param random the source of secrets and pauses; requires the lock
 * @param problems what {@code health()} reports besides the session
 * @param bodies the user's functions that run under a lease
 */
public record ClientContext(
        ClientOptions options,
        ClientLock lock,
        Scheduler scheduler,
        GatheringExecutor callbacks,
        RandomGenerator random,
        Problems problems,
        RunningBodies bodies,
        ClusterStart start) {
    public ClientContext(
            ClientOptions options, Scheduler scheduler, GatheringExecutor callbacks, RandomGenerator random) {
        this(options, new ClientLock(options.logger(ClientLock.class), callbacks), scheduler, callbacks, random);
    }

    private ClientContext(
            ClientOptions options,
            ClientLock lock,
            Scheduler scheduler,
            GatheringExecutor callbacks,
            RandomGenerator random) {
        this(
                options,
                lock,
                scheduler,
                callbacks,
                random,
                new Problems(),
                new RunningBodies(lock),
                new ClusterStart(scheduler, options.requestMillis()));
    }

    public Logger logger(Class<?> of) {
        return new DeferredLogger(options.logger(of), lock, callbacks);
    }

    public long nanoTime() {
        return scheduler.nanoTime();
    }

    /** Returns the deadline of a request that is made now. */
    public long requestDeadline() {
        return nanoTime() + TimeUnit.MILLISECONDS.toNanos(requestMillis());
    }

    /** How long a request may go without an answer, once the {@link ClusterStart} is over. */
    public long requestMillis() {
        return options.requestMillis();
    }

    /** Returns a stopped timer whose task runs under the lock. */
    public RestartableTimer timer(Runnable task) {
        return new RestartableTimer(scheduler, lock, task);
    }

    /** Calls a listener of the user on a callback thread, and logs its failure. Requires the lock. */
    public void notifyUser(Logger log, String listener, Runnable call) {
        lock.later(() -> callbacks.execute(() -> {
            try {
                call.run();
            } catch (Throwable e) { // no failure of a listener may stop the client
                log.error("the listener {} failed", listener, e);
            }
        }));
    }
}
