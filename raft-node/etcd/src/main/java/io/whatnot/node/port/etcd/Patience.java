package io.whatnot.node.port.etcd;

import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.time.Scheduler;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Decides whether a waiting call tries a step again, so that it outlasts a change of the leader. Runs on the call's thread. */
final class Patience {
    /** After this time of failures, the client should try another node. */
    static final long FAILING_MILLIS_MAX = 60_000;

    private static final long PAUSE_MILLIS = 200;

    private final Scheduler scheduler;
    private final Executor call;
    private boolean isFailing;
    private long failingSinceNanos;

    Patience(Scheduler scheduler, Executor call) {
        this.scheduler = scheduler;
        this.call = call;
    }

    /** Runs the step again after a pause if that can help, and returns whether it does. */
    boolean repeats(Result failure, Runnable step) {
        if (!(failure instanceof Refused refused && isPassing(refused))) {
            return false;
        }
        long now = scheduler.nanoTime();
        if (!isFailing) {
            isFailing = true;
            failingSinceNanos = now;
        }
        if (TimeUnit.NANOSECONDS.toMillis(now - failingSinceNanos) >= FAILING_MILLIS_MAX) {
            return false;
        }
        scheduler.schedule(PAUSE_MILLIS, () -> call.execute(step));
        return true;
    }

    /** A step has succeeded, or another task begins. */
    void reset() {
        isFailing = false;
    }

    private static boolean isPassing(Refused refused) {
        return switch (refused.code()) {
            case TIMEOUT, UNAVAILABLE, RATE_LIMITED, RECOVERING -> true;
            default -> false;
        };
    }
}
