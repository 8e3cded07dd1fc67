package io.whatnot.node.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.google.protobuf.ByteString;
import io.whatnot.core.engine.base.ReplicatedLog.ReadIndexCallback;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.raft.jraft.ReadIndexCall;
import io.whatnot.node.raft.jraft.ReadIndexProcessor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The read indexes of one replica, for itself and for its followers. Each covers the {@link EarlyCommits}.
 *
 * <p>A follower names its term when it asks. If that is the leader's, and the two are a majority, no later term had begun to commit when
 * the read arrived. The leader then answers without a round of heartbeats.
 */
final class ReadIndexes implements ReadIndexProcessor.Leader {
    /** A change of the voters usually takes a few milliseconds. A read waits for it for half a second. */
    private static final int TRIES = 100;

    private static final long PAUSE_MILLIS = 5;

    private record Waiting(long index, Runnable then) {}

    private final Supplier<@Nullable Node> node;
    private final BooleanSupplier serves;
    private final ReplicaRules rules;
    private final EarlyCommits early;
    private final RaftPort port;
    private final Scheduler timers;

    /** The leader's own reads that wait for a promised entry. Each has passed a round of heartbeats, so they are few. */
    private final Queue<Waiting> waiting = new PriorityQueue<>(Comparator.comparingLong(Waiting::index));

    private long appliedIndex;

    /** @param node null while JRaft is not running */
    ReadIndexes(
            Supplier<@Nullable Node> node,
            BooleanSupplier serves,
            ReplicaRules rules,
            EarlyCommits early,
            RaftPort port,
            Scheduler timers) {
        this.node = node;
        this.serves = serves;
        this.rules = rules;
        this.early = early;
        this.port = port;
        this.timers = timers;
    }

    // ---- for this member

    void ask(ReadIndexCallback callback) {
        ask(callback, TRIES);
    }

    private void ask(ReadIndexCallback callback, int triesLeft) {
        Node running = node.get();
        if (running == null) {
            callback.failed("the node is not running");
            return;
        }
        boolean leads = running.isLeader();
        if (leads && !serves.getAsBoolean()) {
            callback.failed("this node is the leader, but has not begun its epoch yet");
            return;
        }
        long term = rules.term();
        long promised = early.promised(term);
        ReadIndexCall call = new ReadIndexCall(
                checked(callback, running, leads, triesLeft), then -> whenApplied(promised, then), timers);
        try {
            running.readIndex(bytesOf(term), call);
        } catch (IllegalStateException e) {
            call.fail(String.valueOf(e.getMessage()));
        }
    }

    /** Asks again if the rules don't trust the leader's answer. */
    private ReadIndexCallback checked(ReadIndexCallback callback, Node running, boolean led, int triesLeft) {
        return new ReadIndexCallback() {
            @Override
            public void caughtUp() {
                boolean leads = led || running.isLeader();
                String fenced = leads ? rules.whyFenced() : "";
                if (!fenced.isEmpty()) {
                    callback.failed(fenced);
                } else if (!leads || rules.trustsReadIndex(running)) {
                    callback.caughtUp();
                } else if (triesLeft > 1) {
                    port.runAfter(PAUSE_MILLIS, () -> ask(callback, triesLeft - 1));
                } else {
                    callback.failed("a change of the voters is not committed yet");
                }
            }

            @Override
            public void failed(String why) {
                callback.failed(why);
            }
        };
    }

    private void whenApplied(long index, Runnable then) {
        synchronized (this) {
            if (index > appliedIndex) {
                waiting.add(new Waiting(index, then));
                return;
            }
        }
        then.run();
    }

    /** The engine has all entries up to this one. */
    void applied(long index) {
        List<Runnable> due = new ArrayList<>(0);
        synchronized (this) {
            appliedIndex = index;
            while (!waiting.isEmpty() && waiting.element().index <= index) {
                due.add(waiting.remove().then);
            }
        }
        due.forEach(Runnable::run);
    }

    // ---- for its followers

    @Override
    public boolean mayAnswer() {
        Node running = node.get();
        return serves.getAsBoolean()
                && rules.whyFenced().isEmpty()
                && (running == null || rules.trustsReadIndex(running));
    }

    @Override
    public boolean isConfirmedBy(ReadIndexRequest request) {
        long term = rules.term();
        return request.getEntriesCount() > 0
                && request.getEntriesList().stream().allMatch(ByteString.copyFrom(bytesOf(term))::equals)
                && early.isMajorityWith(request.getServerId(), term);
    }

    @Override
    public long promised() {
        return early.promised(rules.term());
    }

    private static byte[] bytesOf(long term) {
        return ByteBuffer.allocate(Long.BYTES).putLong(term).array();
    }
}
