package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import io.whatnot.core.engine.base.ReplicatedLog.ReadIndexCallback;
import io.whatnot.core.time.Scheduler;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Passes JRaft's answer to a read index request on, once: a node that is stopping may both answer and throw.
 *
 * <p>It has its own time-out. JRaft's needs a thread, and keeps each call for the whole time, even after its answer.
 */
public final class ReadIndexCall extends ReadIndexClosure {
    /** JRaft's property, and its default. */
    private static final long TIMEOUT_MILLIS = Long.getLong("jraft.read-index.timeout", 2_000);

    private static final long NO_TIMEOUT = -1;

    private final AtomicReference<@Nullable ReadIndexCallback> unanswered;
    private final Executor afterwards;
    private final Scheduler.Timer timeout;

    /** The executor {@code afterwards} runs its task when all else is applied that the read must see. */
    public ReadIndexCall(ReadIndexCallback callback, Executor afterwards, Scheduler timers) {
        super(NO_TIMEOUT);
        this.afterwards = afterwards;
        this.unanswered = new AtomicReference<>(callback);
        this.timeout = TIMEOUT_MILLIS < 0
                ? () -> {}
                : timers.schedule(TIMEOUT_MILLIS, () -> tell("read-index request timeout"));
    }

    @Override
    public void run(Status status, long index, byte[] context) {
        if (status.isOk()) {
            afterwards.execute(this::succeed);
        } else {
            fail(status.getErrorMsg());
        }
    }

    private void succeed() {
        timeout.cancel();
        ReadIndexCallback callback = unanswered.getAndSet(null);
        if (callback != null) {
            callback.caughtUp();
        }
    }

    public void fail(String why) {
        timeout.cancel();
        tell(why);
    }

    private void tell(String why) {
        ReadIndexCallback callback = unanswered.getAndSet(null);
        if (callback != null) {
            callback.failed(why);
        }
    }
}
