package io.whatnot.core.engine.keys;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One stream: the calls that any thread queues, and the watches, which belong to the hub's thread. */
final class KeyWatcher implements KeyWatchStream {
    /** A call of the client, which waits until the hub has dispatched {@code revision}. */
    sealed interface Call {
        long revision();
    }

    record Create(long revision, KeyWatchRequest request) implements Call {}

    record Cancel(long revision, long id) implements Call {}

    record AskProgress(long revision) implements Call {}

    final KeyCaller caller;
    final KeyWatchSink sink;

    final Map<Long, KeyWatch> watches = new HashMap<>();
    final NavigableSet<KeyWatch> behind = new TreeSet<>(KeyWatch.BY_POSITION);
    /** The watches that want progress, in the order in which they are due. */
    final Set<KeyWatch> wantingProgress = new LinkedHashSet<>();
    /** How many of them are due. */
    int progressDue;
    /** Whether the client has asked for progress and has no answer yet. */
    boolean isProgressAsked;
    /** The watches whose start is, or was, in the future. */
    final NavigableSet<KeyWatch> early =
            new TreeSet<>(Comparator.<KeyWatch>comparingLong(watch -> watch.request.startRevision())
                    .thenComparingLong(KeyWatch::serial));

    int compactedCount;
    long nextId;
    /** Whether the next turn of catching up goes to the watches that are least behind. */
    boolean servesNearest;
    /** For how many of the hub's ticks the first call has waited for this node. */
    int ticksWaited;

    /** Whether the hub has been told to look at this stream, and has not done so yet. */
    final AtomicBoolean isAnnounced = new AtomicBoolean();

    private final KeyWatchQuota quota;
    private final LongSupplier revisionKnown;
    private final Consumer<KeyWatcher> announce;
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final AtomicLong callBytes = new AtomicLong();
    private final AtomicReference<@Nullable Runnable> gone = new AtomicReference<>();
    private volatile boolean isClosed;
    private volatile @Nullable Refused refusal;

    /**
     * A stream without watches.
     *
     * @param revisionKnown the highest revision that a client may have learned from this node
     * @param announce asks the hub to look at a stream
     */
    KeyWatcher(
            KeyCaller caller,
            KeyWatchSink sink,
            KeyWatchQuota quota,
            LongSupplier revisionKnown,
            Consumer<KeyWatcher> announce) {
        this.caller = caller;
        this.sink = sink;
        this.quota = quota;
        this.revisionKnown = revisionKnown;
        this.announce = announce;
    }

    @Override
    public void create(KeyWatchRequest request) {
        add(new Create(revisionKnown.getAsLong(), request));
    }

    @Override
    public void cancel(long id) {
        add(new Cancel(revisionKnown.getAsLong(), id));
    }

    @Override
    public void requestProgress() {
        add(new AskProgress(revisionKnown.getAsLong()));
    }

    @Override
    public void resume() {
        announce.accept(this);
    }

    @Override
    public void close(Runnable whenGone) {
        gone.set(whenGone);
        isClosed = true;
        announce.accept(this);
    }

    private void add(Call call) {
        if (isClosed || refusal != null) {
            return;
        }
        long before = callBytes.getAndAdd(bytes(call));
        if (!quota.queue(before, bytes(call))) {
            refuse(new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "the watch stream has " + before + " bytes of requests that wait, which is too much for this"
                            + " node; read the answers before you send more requests"));
        }
        calls.add(call);
        announce.accept(this); // the hub also discards the calls of a stream that has ended meanwhile
    }

    /** Takes no more calls. The hub ends the stream when it is announced. */
    void refuse(Refused why) {
        refusal = why;
    }

    private static long bytes(Call call) {
        return call instanceof Create create ? KeyWatchQuota.bytes(create.request) : KeyWatchQuota.CALL_BYTES;
    }

    // ---- on the hub's thread

    boolean isClosed() {
        return isClosed;
    }

    /** Why the hub must end the stream; null if it need not. */
    @Nullable
    Refused refusal() {
        return refusal;
    }

    @Nullable
    Call firstCall() {
        return calls.peek();
    }

    void removeFirstCall() {
        long bytes = bytes(calls.remove());
        callBytes.addAndGet(-bytes);
        quota.dequeue(bytes);
        ticksWaited = 0;
    }

    void reportGone() {
        Runnable task = gone.getAndSet(null);
        if (task != null) {
            task.run();
        }
    }

    /** Discards all calls, also those that come later. */
    void shut() {
        isClosed = true;
        while (!calls.isEmpty()) {
            removeFirstCall();
        }
    }
}
