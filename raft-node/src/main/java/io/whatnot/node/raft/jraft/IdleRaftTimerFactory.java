package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.DefaultTimer;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Creates timers that sleep until a task is due. JRaft's default is several timer wheels per node, and each wakes up
 * every millisecond, even when idle. These are {@link PatientTimer}s, on a thread that the node has anyway.
 * JRaft loads this factory as a service, for the whole process.
 */
@SPI(priority = 100)
public final class IdleRaftTimerFactory extends DefaultRaftTimerFactory {
    /**
     * How many times per election timeout a follower checks whether its leader has timed out. By default JRaft checks
     * once, so it can take two timeouts to detect a dead leader.
     */
    private static final int LOOKS_FOR_LEADER = 4;

    private static final ThreadLocal<@Nullable Scheduler> OF_STARTING_NODE = new ThreadLocal<>();

    /** Called by JRaft's service loader. */
    public IdleRaftTimerFactory() {}

    /** Initializes a node, which then asks for its timers, but does not pass its options. */
    static boolean init(Node node, RaftNodeOptions options) {
        OF_STARTING_NODE.set(options.scheduler());
        try {
            return node.init(options);
        } finally {
            OF_STARTING_NODE.remove();
        }
    }

    @Override
    public Timer getElectionTimer(boolean shared, String name) {
        Timer timer = createTimer(name);
        return new Timer() {
            @Override
            public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
                return timer.newTimeout(task, delay / LOOKS_FOR_LEADER, unit);
            }

            @Override
            public Set<Timeout> stop() {
                return timer.stop();
            }
        };
    }

    /** JRaft cancels a timer's task before it stops the timer. */
    @Override
    public Timer createTimer(String name) {
        Scheduler scheduler = OF_STARTING_NODE.get();
        return scheduler == null ? new DefaultTimer(1, name) : new PatientTimer(scheduler);
    }
}
