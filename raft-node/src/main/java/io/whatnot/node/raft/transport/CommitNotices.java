package io.whatnot.node.raft.transport;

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
 * Notifies followers immediately that entries are committed. JRaft does so only with the next entry or heartbeat, so
 * after a single change a follower's watchers and readers would wait for up to 200 ms.
 *
 * <p>A notice is a heartbeat: an append without entries, for the last entry that the follower has acknowledged. The
 * leader sends it when it has applied that entry and has sent no later one. Entries in quick succession carry the
 * commit index themselves, so the leader then saves time and sends one notice after a short pause. A notice from a
 * former leader is as harmless as a late heartbeat.
 */
public final class CommitNotices {
    /** If entries are further apart than this, the next entry is not expected soon. */
    private static final long SPARSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long PAUSE_MILLIS = 2;

    /** A follower that got no entries for this long may have been removed. */
    private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final class Follower {
        private final Consumer<AppendEntriesRequest> send;
        private long sentIndex;
        private long sentNanos;
        private boolean sparse = true;
        /** The notice to send once the last entry that the follower has acknowledged is committed. */
        private @Nullable AppendEntriesRequest notice;

        private Follower(Consumer<AppendEntriesRequest> send) {
            this.send = send;
        }
    }

    private final Scheduler scheduler;
    private final Map<String, Follower> followers = new HashMap<>();
    private long appliedIndex;
    private boolean pausing;

    public CommitNotices(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Called when the leader sends entries to a follower.
     *
     * @param send sends a notice to the follower; never blocks
     */
    public synchronized void appending(
            String follower, AppendEntriesRequest request, Consumer<AppendEntriesRequest> send) {
        long now = scheduler.nanoTime();
        Follower to = followers.get(follower);
        if (to == null) {
            followers.values().removeIf(other -> now - other.sentNanos > FORGET_NANOS);
            to = new Follower(send);
            followers.put(follower, to);
        }
        to.sparse = to.sentNanos == 0 || now - to.sentNanos > SPARSE_NANOS;
        to.sentNanos = now;
        to.sentIndex = lastIndex(request);
    }

    /** Whether the request leaves its follower with entries that it can't commit yet. */
    static boolean isNeededAfter(AppendEntriesRequest request) {
        return request.getCommittedIndex() < lastIndex(request);
    }

    private static long lastIndex(AppendEntriesRequest request) {
        return request.getPrevLogIndex() + request.getEntriesCount();
    }

    /** Called when a follower has acknowledged these entries and all earlier ones. */
    public void acknowledged(String follower, AppendEntriesRequest request) {
        long index = lastIndex(request);
        synchronized (this) {
            Follower by = followers.get(follower);
            if (by == null || by.sentIndex != index) {
                return; // more entries are in flight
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

    /** Called when this node has applied all entries up to the index. */
    public void applied(long index) {
        synchronized (this) {
            appliedIndex = index;
            if (followers.isEmpty()) {
                return;
            }
        }
        tell(false);
    }

    /** Called when this node is no longer the leader. */
    public synchronized void forget() {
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
