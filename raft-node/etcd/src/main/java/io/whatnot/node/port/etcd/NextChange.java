package io.whatnot.node.port.etcd;

import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.engine.keys.KeyWatchSink;
import io.whatnot.core.engine.keys.KeyWatchStream;
import io.whatnot.core.engine.keys.SharedChange;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.node.port.etcd.call.EtcdCall;
import java.util.List;

/** Waits for one change of keys, for a call of the Lock or Election service. */
final class NextChange implements KeyWatchSink {
    /** Hears at most one thing, on the call's thread, and nothing after {@link #close}. */
    interface Listener {
        void changed(KeyChange change);

        /** A change may have been missed, so the listener must read the keys again. */
        void missed();

        void refused(Refused why);
    }

    private final EtcdCall call;
    private final Listener listener;
    private final KeyWatchStream stream;
    /** Only for the thread of the watches. */
    private boolean hasReported;
    /** Only for the call's thread. */
    private boolean isClosed;

    /** The wait ends if the node loses the leader, because a node that is cut off would wait for ever. */
    NextChange(KeyService keys, EtcdCall call, List<KeyWatchRequest> watches, Listener listener) {
        this.call = call;
        this.listener = listener;
        this.stream = keys.watch(call.caller().needingLeader(true), this);
        watches.forEach(stream::create);
    }

    void close() {
        close(() -> {});
    }

    /** Runs the task on any thread, when the node has forgotten the watches. */
    void close(Runnable gone) {
        isClosed = true;
        stream.close(gone);
    }

    private void report(Runnable news) {
        if (!hasReported) {
            hasReported = true;
            call.execute(() -> {
                if (!isClosed) {
                    close();
                    news.run();
                }
            });
        }
    }

    @Override
    public void changed(long id, KeyWatchRequest request, List<SharedChange> changes, long revision) {
        if (!changes.isEmpty()) {
            KeyChange first = changes.get(0).change();
            report(() -> listener.changed(first));
        }
    }

    @Override
    public void rejected(Rejection why, String message, long revision) {
        ErrorCode code =
                why == Rejection.PERMISSION_DENIED ? ErrorCode.PERMISSION_DENIED : ErrorCode.RESOURCE_EXHAUSTED;
        ended(new Refused(code, message));
    }

    @Override
    public void compacted(long id, long oldestRevision) {
        report(listener::missed);
    }

    @Override
    public void cancelled(long id, String reason, long revision) {
        report(listener::missed);
    }

    @Override
    public void ended(Refused why) {
        report(() -> listener.refused(why));
    }

    @Override
    public boolean hasRoom() {
        return true;
    }

    @Override
    public void created(long id, long revision) {}

    @Override
    public void progress(long id, long revision) {}

    @Override
    public void flush() {}
}
