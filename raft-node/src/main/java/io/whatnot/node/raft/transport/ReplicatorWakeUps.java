package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets the leader send a new entry from an event loop. JRaft would wake one thread of a pool for each follower, only to
 * pass the entry to the event loop.
 *
 * <p>This class replaces that pool for a Raft group, and has no threads. The only task that JRaft's log manager submits
 * tells a waiting replicator to send the next entries. With the log in memory, the event loop already does this work
 * after each response. All other tasks go to JRaft's usual pool, and so does this one if no event loop is set.
 */
public final class ReplicatorWakeUps extends ThreadPoolExecutor {
    /** JRaft keeps one pool for each group until the JVM ends, so nodes of one cluster in one JVM share it. */
    private static final Map<String, ReplicatorWakeUps> BY_GROUP = new ConcurrentHashMap<>();

    /** No group has this name, so JRaft uses its usual pool for it. */
    private static final String NO_GROUP = "";

    private volatile @Nullable Executor eventLoop;

    private ReplicatorWakeUps() {
        super(0, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>());
    }

    /** Returns the instance for a Raft group, and registers it with JRaft the first time. */
    public static ReplicatorWakeUps of(String group) {
        return BY_GROUP.computeIfAbsent(group, absent -> {
            ReplicatorWakeUps made = new ReplicatorWakeUps();
            ThreadPoolsFactory.registerThreadPool(group, made);
            return made;
        });
    }

    /** Sets the event loop for the next wake-ups; null if reading entries may wait for a disk. */
    void runOn(@Nullable Executor loop) {
        eventLoop = loop;
    }

    @Override
    public Future<?> submit(Runnable task) {
        Executor loop = eventLoop;
        if (loop == null || task.getClass().getNestHost() != LogManagerImpl.class) {
            return ThreadPoolsFactory.runInThread(NO_GROUP, task);
        }
        FutureTask<?> future = new FutureTask<>(task, null);
        try {
            loop.execute(future);
            return future;
        } catch (RejectedExecutionException loopHasEnded) {
            return ThreadPoolsFactory.runInThread(NO_GROUP, task);
        }
    }
}
