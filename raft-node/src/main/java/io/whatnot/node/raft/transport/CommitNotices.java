package io.whatnot.node.raft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.whatnot.core.time.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells followers at once that entries are committed. JRaft tells them with the next entry or heartbeat, so after a single change the
 * watchers and readers of a follower would wait for up to 50 ms.
 *
 * <p>A notice is a heartbeat: an append without entries, for the last entry that the follower has acknowledged. It is sent when the leader
 * has applied that entry and sends no further ones. While entries follow each other closely they carry the news themselves, and a notice
 * for each would only cost time; then one is sent after a short pause. A notice of a leader that has been replaced harms as little as a late
 * heartbeat.
 */
public final class CommitNotices {
    /** Entries that are further apart do not expect the next one soon. */
    private static final long SPARSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long PAUSE_MILLIS = 2;

    private static final class Follower {
        private final Consumer<AppendEntriesRequest> send;
        private long sentIndex;
        private long sentNanos;
        private boolean sparse = true;
        /** What to tell it once the entry before is committed: the last that it has acknowledged. */
        private @Nullable AppendEntriesRequest notice;

        private Follower(Consumer<AppendEntriesRequest> send) {
            this.send = send;
        }
    }

    private final Scheduler scheduler;
    private final Map<String, Follower> followers = new HashMap<>();
    private long appliedIndex;
    private boolean pausing;

    CommitNotices(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * The leader sends entries to a follower.
     *
     * @param send sends a notice to it; never blocks
     */
    public synchronized void appending(
            String follower, AppendEntriesRequest request, Consumer<AppendEntriesRequest> send) {
        Follower to = followers.computeIfAbsent(follower, absent -> new Follower(send));
        long now = scheduler.nanoTime();
        to.sparse = to.sentNanos == 0 || now - to.sentNanos > SPARSE_NANOS;
        to.sentNanos = now;
        to.sentIndex = lastIndex(request);
    }

    private static long lastIndex(AppendEntriesRequest request) {
        return request.getPrevLogIndex() + request.getEntriesCount();
    }

    /** A follower has these entries, and all before. */
    public void acknowledged(String follower, AppendEntriesRequest request) {
        long index = lastIndex(request);
        synchronized (this) {
            Follower by = followers.get(follower);
            if (by == null || by.sentIndex != index) {
                return; // more is on its way
            }
            by.notice = request.toBuilder()
                    .clearEntries()
                    .clearData()
                    .setPrevLogIndex(index)
                    .setPrevLogTerm(
                            request.getEntries(request.getEntriesCount() - 1).getTerm())
                    .setCommittedIndex(index)
                    .build();
        }
        tell(false);
    }

    /** This node has applied everything up to there. */
    void applied(long index) {
        synchronized (this) {
            appliedIndex = index;
            if (followers.isEmpty()) {
                return;
            }
        }
        tell(false);
    }

    /** This node no longer leads. */
    synchronized void forget() {
        followers.clear();
    }

    private void tell(boolean paused) {
        List<Runnable> due = new ArrayList<>();
        synchronized (this) {
            pausing &= !paused;
            for (Follower follower : followers.values()) {
                AppendEntriesRequest notice = follower.notice;
                if (notice == null || follower.sentIndex != appliedIndex || notice.getPrevLogIndex() != appliedIndex) {
                    continue;
                }
                if (follower.sparse
                        || scheduler.nanoTime() - follower.sentNanos > TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS)) {
                    follower.notice = null;
                    due.add(() -> follower.send.accept(notice));
                } else if (!pausing) {
                    pausing = true;
                    scheduler.schedule(PAUSE_MILLIS, () -> tell(true));
                }
            }
        }
        due.forEach(Runnable::run);
    }
}
