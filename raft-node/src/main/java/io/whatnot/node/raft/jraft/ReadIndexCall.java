package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import io.whatnot.core.engine.ReplicatedLog.ReadIndexCallback;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Passes JRaft's answer to a read index request on, once: a node that is stopping may both answer and throw.
 *
 * <p>JRaft's timer keeps this object for 2 s, even after the answer. So it drops its callback at once. Otherwise all
 * reads of the last 2 s would stay in memory, and cause long pauses of the garbage collector.
 */
public final class ReadIndexCall extends ReadIndexClosure {
    private final AtomicReference<@Nullable ReadIndexCallback> unanswered;

    public ReadIndexCall(ReadIndexCallback callback) {
        this.unanswered = new AtomicReference<>(callback);
    }

    @Override
    public void run(Status status, long index, byte[] context) {
        if (!status.isOk()) {
            fail(status.getErrorMsg());
            return;
        }
        ReadIndexCallback callback = unanswered.getAndSet(null);
        if (callback != null) {
            callback.caughtUp();
        }
    }

    public void fail(String why) {
        ReadIndexCallback callback = unanswered.getAndSet(null);
        if (callback != null) {
            callback.failed(why);
        }
    }
}
