package io.whatnot.core.engine.keys;

import io.whatnot.core.time.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Ends calls that take too long. All calls have the same time, so one list in order of arrival and one timer suffice. */
final class CallDeadlines {
    /** A call, which is its own link in the list. */
    abstract static class Call {
        private long untilNanos;
        private @Nullable Call before;
        private @Nullable Call after;
        private volatile boolean isOpen;

        /** The time is over. Runs at most once, and only if no {@link CallDeadlines#end} has returned true. */
        abstract void timedOut();

        final boolean isOpen() {
            return isOpen;
        }
    }

    private final Scheduler scheduler;
    private final long millis;
    private @Nullable Call oldest;
    private @Nullable Call newest;
    private boolean hasTimer;

    CallDeadlines(Scheduler scheduler, long millis) {
        this.scheduler = scheduler;
        this.millis = millis;
    }

    synchronized void begin(Call call) {
        call.untilNanos = scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        call.isOpen = true;
        call.before = newest;
        if (newest == null) {
            oldest = call;
        } else {
            newest.after = call;
        }
        newest = call;
        if (!hasTimer) {
            hasTimer = true;
            scheduler.schedule(millis, this::expire);
        }
    }

    /** Takes a call off the list. Returns false if it has ended already. */
    synchronized boolean end(Call call) {
        if (!call.isOpen) {
            return false;
        }
        call.isOpen = false;
        if (call.before == null) {
            oldest = call.after;
        } else {
            call.before.after = call.after;
        }
        if (call.after == null) {
            newest = call.before;
        } else {
            call.after.before = call.before;
        }
        call.before = null;
        call.after = null;
        return true;
    }

    private void expire() {
        List<Call> late = new ArrayList<>();
        synchronized (this) {
            long now = scheduler.nanoTime();
            for (Call call = oldest; call != null && call.untilNanos - now <= 0; call = oldest) {
                end(call);
                late.add(call);
            }
            hasTimer = oldest != null;
            if (oldest != null) {
                scheduler.schedule(TimeUnit.NANOSECONDS.toMillis(oldest.untilNanos - now) + 1, this::expire);
            }
        }
        late.forEach(Call::timedOut);
    }
}
