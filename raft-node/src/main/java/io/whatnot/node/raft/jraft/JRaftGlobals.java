package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.util.Platform;
import com.alipay.sofa.jraft.util.Utils;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import io.whatnot.node.raft.base.Threads;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What JRaft keeps for the whole process: static thread pools, and a handler for SIGUSR2. JRaft has no API to release
 * them, and each would keep the class loader of an application that has closed its node. The Flight Recorder needs that signal, so only a
 * node with a process of its own gets the handler.
 *
 * <p>After the last node, the pools' idle threads end. No pool is shut down,
 * so a later node, or an application that uses JRaft itself, still works. The next node undoes that. This needs
 * reflection; if another version of JRaft or Java defeats it, nodes work as usual, and log a warning.
 */
public final class JRaftGlobals {
    private static final Logger LOG = LoggerFactory.getLogger(JRaftGlobals.class);

    private static final String JRAFT = "com.alipay.sofa.jraft.";
    private static final long IDLE_MILLIS = 100;

    /** JRaft keeps a thread for each core in each static pool. More than this many are started only while all are busy. */
    private static final int THREADS_KEPT_MAX = 4;

    /** @param property with which a user sets the number of threads that the pool keeps */
    private record StaticPool(String holder, String field, String property) {
        ThreadPoolExecutor find() throws ReflectiveOperationException {
            Field found = Class.forName(JRAFT + holder).getDeclaredField(field);
            found.setAccessible(true);
            return (ThreadPoolExecutor) found.get(null);
        }
    }

    private static final List<StaticPool> POOLS = List.of(
            new StaticPool("rpc.RpcUtils", "RPC_CLOSURE_EXECUTOR", "jraft.rpc.closure.threadpool.size.min"),
            new StaticPool(
                    "util.ThreadPoolsFactory$GlobalThreadPoolHolder", "INSTANCE", "jraft.closure.threadpool.size.min"),
            new StaticPool(
                    "util.ThreadPoolsFactory$InternalClosureExecutorHolder",
                    "INSTANCE",
                    "jraft.internal.closure.threadpool.size.min"));

    /** The instance for the JRaft classes of this class loader. */
    static final JRaftGlobals INSTANCE = new JRaftGlobals();

    private interface Change {
        void make() throws ReflectiveOperationException;
    }

    /** The executors for the answers to appends, one group for each running node. JRaft's default is one static group. */
    private final IdentityHashMap<NodeOptions, ExecutorService[]> senders = new IdentityHashMap<>();
    /** What the next node has to do, because the last one has released everything. */
    private final List<Change> atFirstStart = new ArrayList<>(List.of(this::loadJRaft, JRaftGlobals::keepFewThreads));
    /** Null on Windows, and if the application has used JRaft first. */
    private @Nullable Object signalHandler;

    private JRaftGlobals() {}

    /**
     * Sets the folder for the diagnostic files that JRaft writes on SIGUSR2; the default is the working directory. The
     * folder is set once, before the first node of the process starts.
     */
    public static void keepDescriptionsIn(Path folder) {
        for (String what : new String[] {"node.describe", "node.metrics", "thread.pool.metrics"}) {
            String property = "jraft.signal." + what + ".dir";
            if (System.getProperty(property) == null) {
                System.setProperty(property, folder.toAbsolutePath().toString());
            }
        }
    }

    /** Call before JRaft's node is created. Call {@link #release} with the same options after it has stopped. */
    synchronized void acquire(RaftNodeOptions options, Path descriptions, boolean ownsProcess) {
        keepDescriptionsIn(descriptions);
        // JRaft's pool keeps up to 256 buffers for each thread, also after it has ended, and they only ever get larger.
        System.getProperties().putIfAbsent("jraft.recyclers.maxCapacityPerThread", "0");
        makeAll(atFirstStart);
        atFirstStart.clear();
        Object handler = signalHandler;
        if (ownsProcess && handler != null) {
            makeAll(List.of(() -> handle(handler)));
        }
        ThreadFactory threads = Threads.named("whatnot-raft-appends-");
        // With the log in memory they handle only appends that could not be sent. More than one would leave a thread
        // for each former peer.
        ExecutorService[] own = new ExecutorService[options.logOnDisk() ? Utils.APPEND_ENTRIES_THREADS_SEND : 1];
        // JRaft picks one for each peer, and limits its appends in flight. A stopped node needs no answers.
        Arrays.setAll(
                own,
                i -> new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        threads,
                        new ThreadPoolExecutor.DiscardPolicy()));
        options.setAppendEntriesExecutors(DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(own));
        senders.put(options, own);
    }

    synchronized void release(NodeOptions options) {
        ExecutorService[] own = senders.remove(options);
        if (own != null) {
            Arrays.stream(own).forEach(ExecutorService::shutdown);
            if (senders.isEmpty() && NodeManager.getInstance().getAllNodes().isEmpty()) {
                makeAll(POOLS.stream()
                        .<Change>map(pool -> () -> letThreadsEnd(pool))
                        .toList());
            }
        }
    }

    private static void makeAll(List<Change> changes) {
        for (Change change : changes) {
            try {
                change.make();
            } catch (ReflectiveOperationException | RuntimeException e) {
                LOG.warn("a closed node may leave a thread or a signal handler of JRaft: {}", e.toString());
            }
        }
    }

    private static void keepFewThreads() throws ReflectiveOperationException {
        for (StaticPool which : POOLS) {
            if (System.getProperty(which.property()) == null) {
                ThreadPoolExecutor pool = which.find();
                pool.setCorePoolSize(Math.min(pool.getCorePoolSize(), THREADS_KEPT_MAX));
            }
        }
    }

    /** Lets the idle threads of a static pool end. A running node keeps them, because it may fail to start new ones. */
    private void letThreadsEnd(StaticPool which) throws ReflectiveOperationException {
        ThreadPoolExecutor pool = which.find();
        long usualNanos = pool.getKeepAliveTime(TimeUnit.NANOSECONDS);
        pool.setKeepAliveTime(IDLE_MILLIS, TimeUnit.MILLISECONDS);
        pool.allowCoreThreadTimeOut(true);
        atFirstStart.add(() -> {
            pool.allowCoreThreadTimeOut(false);
            pool.setKeepAliveTime(usualNanos, TimeUnit.NANOSECONDS);
        });
    }

    /** JRaft installs its handler when {@link NodeImpl} is initialized, and forgets the earlier one. */
    private void loadJRaft() throws ReflectiveOperationException {
        if (Platform.isWindows()) {
            return;
        }
        Object earlier = handle(ignoring());
        Object installed;
        try {
            Class.forName(NodeImpl.class.getName());
        } finally {
            installed = handle(earlier);
        }
        signalHandler = installed.equals(ignoring()) ? null : installed;
    }

    /** Sets the handler of SIGUSR2, and returns the previous one. The compiler warns of any direct use of these classes. */
    private static Object handle(Object handler) throws ReflectiveOperationException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        return signal.getMethod("handle", signal, Class.forName("sun.misc.SignalHandler"))
                .invoke(null, signal.getConstructor(String.class).newInstance("USR2"), handler);
    }

    private static Object ignoring() throws ReflectiveOperationException {
        return Class.forName("sun.misc.SignalHandler").getField("SIG_IGN").get(null);
    }
}
