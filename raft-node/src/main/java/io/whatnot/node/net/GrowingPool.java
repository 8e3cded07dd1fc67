package io.whatnot.node.net;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the work that event loops pass on, in the order of arrival. It starts another thread only while all are busy,
 * and ends it when it is idle. The JDK's pools can't do that with a queue: they either grow with each task, or never.
 *
 * <p>The least number of threads start at once, and survive failed tasks. So the pool still works when the machine has
 * run out of threads.
 */
public final class GrowingPool extends AbstractExecutorService {
    private static final Logger LOG = LoggerFactory.getLogger(GrowingPool.class);

    private static final Duration IDLE = Duration.ofSeconds(20);
    /** The pause after a thread could not start. The JVM logs each failure. */
    private static final long SHORTAGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ThreadFactory factory;
    private final int least;
    private final int most;
    private final long idleNanos;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ended = lock.newCondition();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Set<Thread> threads = new HashSet<>();
    /** What the idle threads wait for. The latest gets the next task, so that the others stay idle and end. */
    private final Deque<Condition> idle = new ArrayDeque<>();

    private long mayGrowNanos = System.nanoTime();
    private volatile boolean shutdown;

    /** Starts {@code least} daemon threads, which must be at least one. */
    public GrowingPool(String name, int least, int most) {
        this(new DefaultThreadFactory(name, true), least, most, IDLE);
    }

    GrowingPool(ThreadFactory factory, int least, int most, Duration idleTime) {
        this.factory = factory;
        this.least = least;
        this.most = most;
        this.idleNanos = idleTime.toNanos();
        lock.lock();
        try {
            while (threads.size() < least) {
                startThread();
            }
        } catch (OutOfMemoryError e) {
            shutdown();
            throw e;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void execute(Runnable task) {
        lock.lock();
        try {
            if (shutdown) {
                throw new RejectedExecutionException("the node is stopping");
            }
            tasks.add(task);
            if (!idle.isEmpty()) {
                idle.pop().signal();
            } else if (threads.size() < most && System.nanoTime() - mayGrowNanos >= 0) {
                grow();
            }
        } finally {
            lock.unlock();
        }
    }

    private void grow() {
        try {
            startThread();
        } catch (OutOfMemoryError noThread) { // the task waits for a thread that runs already
            mayGrowNanos = System.nanoTime() + SHORTAGE_NANOS;
        }
    }

    private void startThread() {
        Thread thread = factory.newThread(this::work);
        thread.start();
        threads.add(thread);
    }

    private void work() {
        Condition wakeUp = lock.newCondition();
        while (runNext(wakeUp)) {}
    }

    /** A method of its own, so that an idle thread does not keep its last task in a variable. */
    private boolean runNext(Condition wakeUp) {
        Runnable task = next(wakeUp);
        if (task == null) {
            return false;
        }
        try {
            task.run();
        } catch (Throwable e) {
            LOG.error("a task of {} failed", Thread.currentThread().getName(), e);
        }
        return true;
    }

    /** Waits for a task. Returns null if this thread must end. */
    private @Nullable Runnable next(Condition wakeUp) {
        lock.lock();
        try {
            Thread.interrupted(); // it was meant for the last task
            boolean isSpare = false;
            while (tasks.isEmpty()) {
                if (shutdown || (isSpare && threads.size() > least)) {
                    threads.remove(Thread.currentThread());
                    ended.signalAll();
                    return null;
                }
                isSpare = !awaitTask(wakeUp);
            }
            return tasks.remove();
        } finally {
            lock.unlock();
        }
    }

    /** Returns false if nobody has needed this thread for the idle time. */
    @SuppressWarnings("WaitNotInLoop") // the caller has the loop
    private boolean awaitTask(Condition wakeUp) {
        idle.push(wakeUp);
        try {
            if (threads.size() > least) {
                return wakeUp.awaitNanos(idleNanos) > 0;
            }
            wakeUp.await();
            return true;
        } catch (InterruptedException e) {
            return true;
        } finally {
            idle.remove(wakeUp);
        }
    }

    @Override
    public void shutdown() {
        lock.lock();
        try {
            shutdown = true;
            idle.forEach(Condition::signal);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public List<Runnable> shutdownNow() {
        lock.lock();
        try {
            List<Runnable> waiting = new ArrayList<>(tasks);
            tasks.clear();
            shutdown();
            threads.forEach(Thread::interrupt);
            return waiting;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        lock.lock();
        try {
            return threads.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        lock.lock();
        try {
            for (long left = unit.toNanos(timeout); !threads.isEmpty() && left > 0; ) {
                left = ended.awaitNanos(left);
            }
            return threads.isEmpty();
        } finally {
            lock.unlock();
        }
    }
}
