package io.whatnot.node.net;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of a node's log. It has the connections that carry entries. With the log in memory it also appends,
 * applies and answers, so a command wakes no other thread of the node. Heartbeats and votes have the {@link PeerLoop}, so
 * a long command costs no leadership.
 */
public final class LogLoop implements Executor, AutoCloseable {
    /** With more cores, the clients' own loops gain more by working in parallel than they lose by waking this one. */
    private static final int SHARED_UP_TO_CORES = 4;

    /** Further clients get other loops, so that an event for thousands of watchers does not hold up the log. */
    private static final int CLIENTS_MAX = 64;

    private final EventLoopGroup group;
    private final EventLoop loop;
    private final AtomicInteger placesForClients;
    private final AtomicInteger uses = new AtomicInteger();
    private final LoopScheduler own;

    /**
     * Starts the thread.
     *
     * @param logOnDisk whether the log has threads of its own, so that clients gain nothing by this loop
     */
    public LogLoop(boolean logOnDisk) {
        this(!logOnDisk && Runtime.getRuntime().availableProcessors() <= SHARED_UP_TO_CORES ? CLIENTS_MAX : 0);
    }

    LogLoop(int clientsMax) {
        this.placesForClients = new AtomicInteger(clientsMax);
        this.group = Sockets.available().group(1, new DefaultThreadFactory("whatnot-log", true) {
            @Override
            protected Thread newThread(Runnable task, String name) {
                return new OwnThread(task, name);
            }
        });
        this.loop = group.next();
        this.own = use();
        loop.execute(() -> {}); // creating a thread may fail later
    }

    private final class OwnThread extends FastThreadLocalThread {
        private final LogLoop owner = LogLoop.this;

        OwnThread(Runnable task, String name) {
            super(task, name);
        }
    }

    /** The loop on which the caller runs; null on all other threads. */
    public static @Nullable LogLoop current() {
        return Thread.currentThread() instanceof OwnThread own ? own.owner : null;
    }

    /** Whether the caller runs on this loop. */
    public boolean isCurrent() {
        return loop.inEventLoop();
    }

    /** Queues a task, also if the caller is on the loop. The task must not block. */
    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    EventLoop loop() {
        return loop;
    }

    /** Returns this loop if it has a place for another client, which the connection then keeps until it closes. */
    @Nullable
    EventLoop placeFor(Channel client) {
        if (placesForClients.getAndUpdate(places -> Math.max(0, places - 1)) == 0) {
            return null;
        }
        client.closeFuture().addListener(closed -> placesForClients.incrementAndGet());
        return loop;
    }

    /** Returns timers on this loop. They keep its thread, even after {@link #close}, until they are closed too. */
    public LoopScheduler use() {
        uses.incrementAndGet();
        return new LoopScheduler(loop, () -> {
            if (uses.decrementAndGet() == 0) {
                group.shutdownGracefully(
                        LoopScheduler.QUIET_MILLIS, LoopScheduler.SHUTDOWN_MILLIS_MAX, TimeUnit.MILLISECONDS);
            }
        });
    }

    /** Ends the creator's use. Close its channels and servers first. */
    @Override
    public void close() {
        own.close();
    }
}
