package io.whatnot.core.engine.base;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.security.SecureRandom;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A single-process log. The appending thread applies the entry, unless another thread is already applying. Nothing is
 * stored, so the state lives only as long as the process.
 */
public final class DirectLog implements ReplicatedLog {
    private record Appended(ByteString entry, Context context) {}

    private final Queue<Appended> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger rounds = new AtomicInteger();
    private final AtomicLong storedTtlMillis = new AtomicLong();
    private final long clusterId;
    private final long term;
    private final @Nullable Reforming reforming;
    private volatile @Nullable Listener listener;
    private volatile boolean closed;
    private long index;

    /** The log of a new cluster. */
    public DirectLog() {
        this(new SecureRandom().nextLong() | 1, 1, null); // 0 stands for no id
    }

    private DirectLog(long clusterId, long term, @Nullable Reforming reforming) {
        this.clusterId = clusterId;
        this.term = term;
        this.reforming = reforming;
    }

    /** The log of the same cluster after it has lost its state: empty, and the next term begins a new epoch. */
    public DirectLog afterLossOfMemory() {
        return new DirectLog(clusterId, term + 1, new Reforming(storedTtlMillis()));
    }

    @Override
    public void start(Listener listener) {
        this.listener = listener;
        listener.leading(term, reforming);
    }

    /** Whether everything that was appended so far has been applied. */
    public boolean isIdle() {
        return rounds.get() == 0;
    }

    @Override
    public void append(long term, byte[] entry, Context context) {
        queue.add(new Appended(UnsafeByteOperations.unsafeWrap(entry), context));
        if (rounds.getAndIncrement() != 0) {
            return;
        }
        int seen = 1;
        do {
            for (Appended next = queue.poll(); next != null; next = queue.poll()) {
                apply(next);
            }
            seen = rounds.addAndGet(-seen);
        } while (seen != 0);
    }

    private void apply(Appended next) {
        Listener told = listener;
        if (closed || told == null) {
            next.context.failed();
        } else {
            told.applied(++index, next.entry, next.context);
        }
    }

    @Override
    public void readIndex(ReadIndexCallback callback) {
        if (closed) {
            callback.failed("the log is closed");
        } else {
            callback.caughtUp();
        }
    }

    @Override
    public long clusterId() {
        return clusterId;
    }

    @Override
    public boolean hasRoom() {
        return true;
    }

    /** There is no disk; this is remembered for {@link #afterLossOfMemory}. */
    @Override
    public long storedTtlMillis() {
        return storedTtlMillis.get();
    }

    @Override
    public void raiseStoredTtl(long millis, Runnable then) {
        storedTtlMillis.accumulateAndGet(millis, Math::max);
        then.run();
    }

    @Override
    public void lowerStoredTtl(long millis, Runnable then) {
        storedTtlMillis.accumulateAndGet(millis, Math::min);
        then.run();
    }

    @Override
    public void askLevels(Consumer<List<NodeLevel>> told) {
        told.accept(List.of()); // there are no other nodes
    }

    @Override
    public void changeMembers(MemberChange change, Consumer<MemberOutcome> told) {
        told.accept(new MemberOutcome(
                MemberOutcome.Kind.WRONG, "a single-process cluster has no members to change: " + change));
    }

    @Override
    public void close() {
        closed = true;
    }
}
