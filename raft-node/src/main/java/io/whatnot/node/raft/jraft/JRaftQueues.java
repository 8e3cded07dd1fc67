package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.lmax.disruptor.EventHandler;
import com.lmax.disruptor.ExceptionHandler;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.dsl.Disruptor;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.net.GrowingPool;
import io.whatnot.node.net.LogLoop;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the four queues of one JRaft node on the {@link LogLoop}: proposals, appends to the log, commits and read indexes.
 * JRaft gives each a thread, and has no way to change that. So this class replaces each ring, before its first event, by
 * a {@link LoopQueue} with the same handler. That needs reflection, and is done only for the version of JRaft whose source
 * was read for it. Otherwise JRaft keeps its threads, and the node is only slower.
 *
 * <p>Nothing static changes, except the pool for the node's own group.
 */
public final class JRaftQueues implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JRaftQueues.class);

    /** A longer backlog, or a larger one, is applied on a thread that may block. */
    private static final int QUICK_ENTRIES_MAX = 64;

    public static final int QUICK_BYTES_MAX = 128 << 10;

    private final LogLoop loop;
    private final BooleanSupplier isWritingMetadata;
    private final ExecutorService blocking = new GrowingPool("whatnot-log-slow", 1, 4);
    private @Nullable Node node;
    private boolean hasFailed;

    /** Starts the thread for slow events. While the metadata is written, JRaft may hold its lock, so all events are slow. */
    public JRaftQueues(LogLoop loop, BooleanSupplier isWritingMetadata) {
        this.loop = loop;
        this.isWritingMetadata = isWritingMetadata;
    }

    /** Call before the node is initialized. */
    void attach(Node made, String group) {
        node = made;
        if (!JRaftVersion.isKnown()) {
            giveUp("it is not version " + JRaftVersion.KNOWN);
            return;
        }
        try {
            ThreadPoolsFactory.registerThreadPool(group, new WakeUps());
        } catch (IllegalArgumentException registered) {
            // by an earlier node of this group. JRaft never forgets a pool, so this one knows no node
        }
    }

    /** Call while JRaft creates its storage of snapshots. By then it has made three queues, and has not used them. */
    void moveWrites() {
        Node made = Objects.requireNonNull(node);
        unlessFailed(() -> {
            Object log = field(made.getClass(), "logManager").get(made);
            Object caller = field(made.getClass(), "fsmCaller").get(made);
            Queue proposals = new Queue(made, "applyDisruptor", "applyQueue");
            Queue appends = new Queue(log, "disruptor", "diskQueue");
            Queue commits = new Queue(caller, "disruptor", "taskQueue");
            Predicate<Object> isQuickAppend = quickAppends(appends.eventClass());
            Predicate<Object> isQuickCommit = quickCommits(commits.eventClass(), (LogManager) log, (FSMCaller) caller);
            proposals.move(event -> true, false);
            appends.move(isQuickAppend, true); // a vote waits until the log has all entries
            commits.move(isQuickCommit, false);
        });
    }

    /** Call after the node is initialized, and before its first read. The scheduler takes over the scan for reads that still wait. */
    void moveReads(Scheduler scheduler) {
        Node made = Objects.requireNonNull(node);
        unlessFailed(() -> {
            Object reads = field(made.getClass(), "readOnlyService").get(made);
            new Queue(reads, "readIndexDisruptor", "readIndexQueue").move(event -> true, false);
            FSMCaller caller = (FSMCaller) field(made.getClass(), "fsmCaller").get(made);
            ExecutorService scanner = (ExecutorService)
                    field(reads.getClass(), "scheduledExecutorService").get(reads);
            scheduler.repeat(
                    made.getRaftOptions().getMaxElectionDelayMs(),
                    () -> ((FSMCaller.LastAppliedLogIndexListener) reads).onApplied(caller.getLastAppliedIndex()));
            scanner.shutdown();
        });
    }

    private interface Step {
        void run() throws ReflectiveOperationException;
    }

    private void unlessFailed(Step step) {
        try {
            if (!hasFailed) {
                step.run();
            }
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            giveUp(e.toString());
        }
    }

    private void giveUp(String why) {
        hasFailed = true;
        LOG.warn(
                "JRaft keeps its own threads, so commands take longer: {}. For the full speed, use jraft-core {}",
                why,
                JRaftVersion.KNOWN);
    }

    /** A configuration is saved to the disk before it is appended. Cutting the log takes as long as the log is. */
    private static Predicate<Object> quickAppends(Class<?> event) throws NoSuchFieldException {
        Field done = field(event, "done");
        return each -> {
            List<LogEntry> entries =
                    read(done, each) instanceof LogManager.StableClosure closure ? closure.getEntries() : null;
            if (entries == null || entries.isEmpty()) {
                return false;
            }
            for (LogEntry entry : entries) {
                if (entry.getType() != EntryType.ENTRY_TYPE_DATA) {
                    return false;
                }
            }
            return true;
        };
    }

    /** The queue's other events are snapshots and changes of the leader. */
    private static Predicate<Object> quickCommits(Class<?> event, LogManager log, FSMCaller caller)
            throws NoSuchFieldException {
        Field type = field(event, "type");
        Field committedIndex = field(event, "committedIndex");
        return each -> read(type, each) instanceof Enum<?> kind
                && kind.name().equals("COMMITTED")
                && read(committedIndex, each) instanceof Long last
                && areQuick(log, caller.getLastAppliedIndex() + 1, last);
    }

    private static boolean areQuick(LogManager log, long first, long last) {
        if (last - first >= QUICK_ENTRIES_MAX) {
            return false;
        }
        int bytes = 0;
        for (long index = first; index <= last; index++) {
            LogEntry entry = log.getEntry(index);
            if (entry == null || entry.getType() != EntryType.ENTRY_TYPE_DATA) {
                return false;
            }
            bytes += entry.getData().remaining();
        }
        return bytes <= QUICK_BYTES_MAX;
    }

    /** Call after JRaft has stopped. */
    @Override
    public void close() {
        blocking.shutdown();
    }

    private static Field field(Class<?> of, String name) throws NoSuchFieldException {
        Field found = of.getDeclaredField(name);
        found.setAccessible(true);
        return found;
    }

    private static @Nullable Object read(Field field, Object of) {
        try {
            return field.get(of);
        } catch (IllegalAccessException e) {
            throw new LinkageError("the field was accessible", e);
        }
    }

    /** One of JRaft's queues. The constructor finds all that {@link #move} needs, and changes nothing. */
    private final class Queue {
        private final Object owner;
        private final Field ring;
        private final Disruptor<Object> disruptor;
        private final EventHandler<Object> handler;
        private final ExceptionHandler<Object> failures;

        @SuppressWarnings("unchecked") // the classes of the events are private
        Queue(Object owner, String disruptorField, String ringField) throws ReflectiveOperationException {
            this.owner = owner;
            this.ring = field(owner.getClass(), ringField);
            this.disruptor =
                    (Disruptor<Object>) field(owner.getClass(), disruptorField).get(owner);
            this.failures = (ExceptionHandler<Object>)
                    field(Disruptor.class, "exceptionHandler").get(disruptor);
            Object consumers = field(Disruptor.class, "consumerRepository").get(disruptor);
            Map<EventHandler<Object>, ?> handlers =
                    (Map<EventHandler<Object>, ?>) field(consumers.getClass(), "eventProcessorInfoByEventHandler")
                            .get(consumers);
            if (handlers.size() != 1 || disruptor.getCursor() >= 0) {
                throw new IllegalStateException(ringField + " is in use already");
            }
            this.handler = handlers.keySet().iterator().next();
        }

        Class<?> eventClass() {
            return disruptor.get(0).getClass();
        }

        void move(Predicate<Object> isQuick, boolean othersWait) throws IllegalAccessException {
            RingBuffer<Object> old = disruptor.getRingBuffer();
            AtomicLong next = new AtomicLong();
            LoopQueue.Rules<Object> rules = new LoopQueue.Rules<>(
                    handler,
                    event -> !isWritingMetadata.getAsBoolean() && isQuick.test(event),
                    othersWait,
                    failures::handleEventException);
            ring.set(
                    owner,
                    new LoopQueue<>(() -> old.get(next.getAndIncrement()), old.getBufferSize(), rules, loop, blocking)
                            .ring());
            disruptor.halt();
        }
    }

    /**
     * The pool of a group, which has no threads. What JRaft starts from the loop is short, and stays there: it wakes a
     * replicator, or refuses a proposal. All else goes to JRaft's default pool.
     */
    private static final class WakeUps extends ThreadPoolExecutor {
        private static final String GROUP_WITHOUT_POOL = "";

        WakeUps() {
            super(0, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>());
        }

        @Override
        public void execute(Runnable task) {
            LogLoop loop = LogLoop.current();
            if (loop == null) {
                ThreadPoolsFactory.runInThread(GROUP_WITHOUT_POOL, task);
            } else {
                loop.execute(task);
            }
        }
    }
}
