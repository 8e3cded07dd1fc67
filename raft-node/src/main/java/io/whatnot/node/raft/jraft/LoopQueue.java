package io.whatnot.node.raft.jraft;

import com.lmax.disruptor.EventFactory;
import com.lmax.disruptor.EventHandler;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Sequence;
import com.lmax.disruptor.SequenceBarrier;
import com.lmax.disruptor.WaitStrategy;
import io.whatnot.node.net.LogLoop;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.commons.lang3.exception.ExceptionUtils;

/**
 * A ring of Disruptor's without a thread. Its events are handled one at a time and in order: quick ones on the {@link
 * LogLoop}, the others on a thread that may block. The publisher never runs the handler, because JRaft publishes while it
 * holds its locks.
 */
final class LoopQueue<T> {
    /** After this many events, the loop attends to its connections. */
    private static final int TURN = 256;

    private static final MethodHandle IS_PUBLISHED = findIsPublished();

    /** What a queue does with its events. */
    record Rules<T>(EventHandler<T> handler, Predicate<T> isQuick, boolean othersWait, Failure<T> failure) {}

    interface Failure<T> {
        void of(Throwable cause, long sequence, T event);
    }

    private final RingBuffer<T> ring;
    private final Rules<T> rules;
    private final LogLoop loop;
    private final Sequence handled = new Sequence();
    private final AtomicBoolean isHandling = new AtomicBoolean();
    private final Runner onLoop;
    private final Runner aside;

    /**
     * @param rules with {@code othersWait}, an event of another thread does not wait for the loop, which may be busy
     * @param blocking has a thread for each of its queues
     */
    LoopQueue(EventFactory<T> events, int size, Rules<T> rules, LogLoop loop, Executor blocking) {
        this.rules = rules;
        this.loop = loop;
        this.onLoop = new Runner(loop, true);
        this.aside = new Runner(blocking, false);
        this.ring = RingBuffer.createMultiProducer(events, size, new WaitStrategy() {
            @Override
            public long waitFor(long sequence, Sequence cursor, Sequence dependent, SequenceBarrier barrier) {
                throw new UnsupportedOperationException("no thread waits for this ring");
            }

            @Override
            public void signalAllWhenBlocking() {
                published();
            }
        });
        ring.addGatingSequences(handled);
    }

    RingBuffer<T> ring() {
        return ring;
    }

    private void published() {
        // A publisher waits while the ring is full. If it is the loop, another thread must make room.
        boolean isFilling = ring.getCursor() - handled.get() > ring.getBufferSize() / 2;
        (isFilling || (rules.othersWait && !loop.isCurrent()) ? aside : onLoop).ask();
    }

    private void handle(boolean onlyQuick) {
        if (!isHandling.compareAndSet(false, true)) {
            return; // the other thread looks again when it is done
        }
        boolean isNextSlow = false;
        try {
            long first = handled.get() + 1;
            long last = first - 1;
            while (!isNextSlow && last - first + 1 < TURN && isPublished(last + 1)) {
                isNextSlow = onlyQuick && !rules.isQuick.test(ring.get(last + 1));
                last += isNextSlow ? 0 : 1;
            }
            for (long sequence = first; sequence <= last; sequence++) {
                handle(sequence, sequence == last);
            }
        } finally {
            isHandling.set(false);
            if (isNextSlow) {
                aside.ask();
            } else if (isPublished(handled.get() + 1)) {
                published();
            }
        }
    }

    private void handle(long sequence, boolean endsBatch) {
        T event = ring.get(sequence);
        try {
            rules.handler.onEvent(event, sequence, endsBatch);
        } catch (Throwable e) {
            handled.set(sequence);
            rules.failure.of(e, sequence, event);
        }
        if (endsBatch) { // until then, a handler may keep the events
            handled.set(sequence);
        }
    }

    /** The answer is wrong only for sequences that the ring has passed, and the gate prevents that. */
    private boolean isPublished(long sequence) {
        try {
            return (boolean) IS_PUBLISHED.invokeExact(ring, sequence);
        } catch (Throwable e) {
            throw ExceptionUtils.asRuntimeException(e);
        }
    }

    /** Disruptor 4 has renamed the method, and an application may bring either version. */
    private static MethodHandle findIsPublished() {
        for (String name : List.of("isAvailable", "isPublished")) {
            try {
                return MethodHandles.publicLookup()
                        .findVirtual(RingBuffer.class, name, MethodType.methodType(boolean.class, long.class));
            } catch (ReflectiveOperationException ofOtherVersion) {
                // The next name may fit.
            }
        }
        throw new LinkageError("a node needs com.lmax:disruptor 3.4 or 4; set one of these versions in your build");
    }

    /** Has at most one task in its executor. */
    private final class Runner implements Runnable {
        private final Executor executor;
        private final boolean onlyQuick;
        private final AtomicBoolean isAsked = new AtomicBoolean();

        Runner(Executor executor, boolean onlyQuick) {
            this.executor = executor;
            this.onlyQuick = onlyQuick;
        }

        void ask() {
            if (isAsked.getAndSet(true)) {
                return;
            }
            boolean isQueued = false;
            try {
                executor.execute(this);
                isQueued = true;
            } catch (RejectedExecutionException stopped) {
                // The node has stopped, or has given up waiting for JRaft.
            } finally {
                if (!isQueued) {
                    isAsked.set(false);
                }
            }
        }

        @Override
        public void run() {
            isAsked.set(false);
            handle(onlyQuick);
        }
    }
}
