package io.whatnot.node.members.elastic;

import io.whatnot.core.embedded.ElasticNode;
import io.whatnot.core.model.Secret;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.core.time.Waits;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.seat.Host;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One instance of an elastic cluster: a voter, a learner or a plain client, as the cluster needs it. */
public final class Instance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Instance.class);

    private static final int PLATFORM_THREADS = 4;
    private static final int PLATFORM_CALLS_MAX = 64;

    /** The time to stop a seat, after the departure. */
    private static final long STOP_MILLIS = 10_000;

    private final Host host;
    private final Loop loop;
    private final Participant participant;
    private final SystemScheduler scheduler = new SystemScheduler("whatnot-instance");
    private final SystemScheduler lookout = new SystemScheduler("whatnot-lookout");
    private final ThreadPoolExecutor platformCalls = new ThreadPoolExecutor(
            PLATFORM_THREADS,
            PLATFORM_THREADS,
            2,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(PLATFORM_CALLS_MAX),
            Thread.ofPlatform().name("whatnot-platform-", 0).daemon().factory());
    private boolean isClosed;

    /**
     * Creates an instance that owns the host from now on.
     *
     * @param endpoint where clients reach it
     * @param levelMax the newest feature level that it supports
     * @param leaveMillis its time for leaving; 0 to follow the platform
     */
    public Instance(String cluster, String endpoint, Platform platform, Host host, int levelMax, long leaveMillis) {
        this.host = host;
        platformCalls.allowCoreThreadTimeOut(true);
        this.loop = new Loop(scheduler, platformCalls, System::currentTimeMillis);
        try {
            this.participant =
                    new Participant(loop, cluster, endpoint, platform, host, levelMax, leaveMillis, new SecureRandom());
        } catch (RuntimeException e) {
            scheduler.close();
            lookout.close();
            throw e;
        }
    }

    /**
     * Opens the port for clients, and begins to look for the cluster.
     *
     * @throws IOException if the port can't be used; the caller must then close the instance
     */
    public void start() throws IOException {
        participant.start(lookout);
    }

    /** See {@link ElasticNode#condition}. */
    public ElasticNode.Condition condition() {
        return participant.vitals().condition();
    }

    /** See {@link ElasticNode#waitMillis}. */
    public long waitMillis() {
        return participant.waitMillis();
    }

    /** See {@link ElasticNode#sessionIs}. */
    public void sessionIs(Secret session) {
        participant.sessionIs(session);
    }

    /** See {@link ElasticNode#leasesAreOf}. */
    public void leasesAreOf(long epoch) {
        participant.leasesAreOf(epoch);
    }

    /** See {@link ElasticNode#watchClient}. */
    public void watchClient(BooleanSupplier isCutOff) {
        participant.vitals().watchClient(isCutOff);
    }

    /** See {@link ElasticNode#leave}. */
    public synchronized void leave() {
        if (!isClosed) {
            await(participant::leave, participant.leaveMillis() + STOP_MILLIS);
        }
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        await(participant::close, participant.leaveMillis() + Records.END_MILLIS + STOP_MILLIS);
        scheduler.close();
        lookout.close();
        platformCalls.shutdownNow();
        host.close();
    }

    /** An interrupt does not end the wait, because the cluster may depend on this instance's vote. */
    private void await(Supplier<CompletableFuture<Boolean>> onLoop, long millis) {
        CompletableFuture<Boolean> left =
                CompletableFuture.supplyAsync(onLoop, loop).thenCompose(Function.identity());
        CountDownLatch over = new CountDownLatch(1);
        var _ = left.whenComplete((_, _) -> over.countDown());
        long patience = millis;
        while (!Waits.uninterruptibly(over, Duration.ofMillis(patience)) && participant.staysLonger()) {
            patience = STOP_MILLIS;
        }
        if (left.state() != Future.State.SUCCESS) {
            LOG.warn(
                    "this instance could not leave its cluster in order",
                    left.isCompletedExceptionally() ? left.exceptionNow() : new TimeoutException());
        }
    }
}
