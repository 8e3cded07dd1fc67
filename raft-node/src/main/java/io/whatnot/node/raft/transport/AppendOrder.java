package io.whatnot.node.raft.transport;

import io.whatnot.core.time.SerialExecutor;
import java.util.concurrent.Executor;

/**
 * Passes appends to JRaft, which numbers them on arrival and needs one thread at a time. A reopened stream may run on
 * another event loop while the old stream is still being read.
 */
final class AppendOrder {
    private final Executor aside;
    private int waitingAside;

    /** @param blocking threads that may block */
    AppendOrder(Executor blocking) {
        this.aside = new SerialExecutor(blocking);
    }

    /** Runs an append on the calling thread, unless it may wait, or an earlier one still does. */
    synchronized void run(Runnable append, boolean mayWait) {
        if (waitingAside == 0 && !mayWait) {
            append.run();
            return;
        }
        waitingAside++;
        aside.execute(() -> {
            try {
                append.run();
            } finally {
                done();
            }
        });
    }

    private synchronized void done() {
        waitingAside--;
    }
}
