package io.whatnot.core.engine.observe;

import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.state.State;
import io.whatnot.core.time.SerialExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows how far a recovery is. The node's log says when it begins, reminds of it every minute, and says when it has
 * ended.
 */
public final class RecoveryProgress {
    private static final long REMINDER_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final long TICK_MILLIS_MIN = TimeUnit.SECONDS.toMillis(1);
    private static final int TICKS_IN_TIME_LEFT = 100;

    private static final String END = "The recovery has ended. The cluster accepts writes and grants locks.";

    private final Consumer<String> log;
    /** The epoch whose recovery the log has announced; 0 if none is under way. */
    private long announcedEpoch;

    private long nextReminderMillis;

    RecoveryProgress(Consumer<String> log) {
        this.log = log;
    }

    /** Writes to the node's log on the executor, because the apply thread does no I/O. */
    public static RecoveryProgress loggedOn(Executor executor) {
        Logger logger = LoggerFactory.getLogger(RecoveryProgress.class);
        Executor inOrder = new SerialExecutor(executor);
        return new RecoveryProgress(line -> inOrder.execute(() -> {
            if (line.equals(END)) {
                logger.info(line);
            } else {
                logger.warn(line);
            }
        }));
    }

    /** The time left at the given cluster time: at least 1 during a recovery, and 0 otherwise. */
    public static long leftMillis(State state, long nowMillis) {
        return state.isRecovering() ? Math.max(1, state.recoveringUntilMillis() - nowMillis) : 0;
    }

    /**
     * The cluster time by which the leader must append an entry. Followers learn the time only from entries, and a new
     * leader goes on from the last one. So a recovery needs entries now and then, even if no client is connected.
     */
    public static long nextTickMillis(State state) {
        if (!state.isRecovering()) {
            return state.nextDeadlineMillis();
        }
        long step = leftMillis(state, state.timeMillis()) / TICKS_IN_TIME_LEFT;
        long tick = state.timeMillis() + Math.clamp(step, TICK_MILLIS_MIN, REMINDER_MILLIS);
        return Math.min(tick, state.nextDeadlineMillis());
    }

    /** Called with each new state, once the node has caught up: a recovery in its old entries is no news. */
    public void applied(State state) {
        if (!state.isRecovering()) {
            if (announcedEpoch != 0) {
                announcedEpoch = 0;
                log.accept(END);
            }
            return;
        }
        boolean isNew = announcedEpoch != state.epoch();
        if (isNew || state.timeMillis() >= nextReminderMillis) {
            announcedEpoch = state.epoch();
            nextReminderMillis = state.timeMillis() + REMINDER_MILLIS;
            String left = ReadableDuration.ofMillis(leftMillis(state, state.timeMillis()));
            log.accept(isNew ? beginning(state.epoch(), left) : reminder(left));
        }
    }

    private static String beginning(long epoch, String left) {
        return "A recovery is under way in epoch " + epoch + ", and lasts " + left + " more. The cluster has lost its"
                + " memory, or is new and can't prove it. So clients may still count on locks that it does not know. It refuses writes and new locks"
                + " until the longest session that they may have had has run out.";
    }

    private static String reminder(String left) {
        return "The recovery lasts " + left + " more. If no client still works under an old lock, end it with: whatnot"
                + " admin end-recovery --accept-overlapping-locks";
    }
}
