package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import io.whatnot.core.time.Scheduler;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Creates timers that sleep until a task is due. JRaft's default is several timer wheels per node, and each wakes up
 * every millisecond, even when idle. The timers that decide whether a leader or a majority is alive are
 * {@link PatientTimer}s. JRaft loads this factory as a service, for the whole process.
 */
@SPI(priority = 100)
public final class IdleRaftTimerFactory extends DefaultRaftTimerFactory {
    /**
     * How many times per election timeout a follower checks whether its leader has timed out. By default JRaft checks
     * once, so it can take two timeouts to detect a dead leader.
     */
    private static final int LOOKS_FOR_LEADER = 4;

    /** Called by JRaft's service loader. */
    public IdleRaftTimerFactory() {}

    @Override
    public Timer getElectionTimer(boolean shared, String name) {
        Timer timer = patient(name);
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

    @Override
    public Timer getStepDownTimer(boolean shared, String name) {
        return patient(name);
    }

    private static Timer patient(String name) {
        Timer thread = new TimerThread(name);
        Scheduler scheduler = new Scheduler() {
            @Override
            public long nanoTime() {
                return System.nanoTime();
            }

            @Override
            public Scheduler.Timer schedule(long delayMillis, Runnable task) {
                return thread.newTimeout(timeout -> task.run(), delayMillis, TimeUnit.MILLISECONDS)::cancel;
            }
        };
        return new PatientTimer(scheduler, thread::stop);
    }

    @Override
    public Timer createTimer(String name) {
        return new TimerThread(name);
    }
}
