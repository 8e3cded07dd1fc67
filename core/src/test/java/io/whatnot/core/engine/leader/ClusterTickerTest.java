package io.whatnot.core.engine.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.time.SerialExecutor;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ClusterTickerTest {
    private static final long NEVER = Long.MAX_VALUE;

    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final ClusterClock clock = new ClusterClock(scheduler, 500, () -> false);
    private final ScriptedLog log = new ScriptedLog();
    private final Proposer proposer = new Proposer(1, log, clock, scheduler, request -> 0);
    private final TermLoop loop = new TermLoop(1, new SerialExecutor(Runnable::run), scheduler);
    private final ClusterTicker ticker = new ClusterTicker(loop, clock, proposer, NEVER);

    private void start(long nextDeadline) {
        ticker.applied(nextDeadline);
        clock.start(0);
        ticker.start();
    }

    /** The oldest entry under way is applied, and the next deadline is then. */
    private long apply(long nextDeadline) {
        ScriptedLog.Appended entry = log.underWay.remove();
        ((Proposer.Batch) entry.context()).applied(List.of(), entry.timeMillis());
        ticker.applied(nextDeadline);
        return entry.timeMillis();
    }

    @Test
    void aDeadlineIsMetByATickWithinFiveMilliseconds() {
        Random random = new Random(1);
        start(NEVER);
        for (int i = 0; i < 500; i++) {
            long deadline = clock.now() + random.nextLong(200);
            ticker.applied(deadline);
            while (log.underWay.isEmpty()) {
                scheduler.pass(1);
                assertThat(clock.now()).isLessThanOrEqualTo(deadline + ClusterTicker.COALESCE_MILLIS);
            }
            assertThat(apply(NEVER)).isBetween(deadline, deadline + ClusterTicker.COALESCE_MILLIS);
            scheduler.pass(random.nextLong(60));
        }
    }

    @Test
    void noTickComesBeforeADeadline() {
        start(1_000);
        scheduler.pass(999);
        assertThat(log.all).isEmpty();
        scheduler.pass(5);
        assertThat(log.all).hasSize(1);
    }

    @Test
    void withoutADeadlineThereIsNoTick() {
        start(NEVER);
        scheduler.pass(60_000);
        assertThat(log.all).isEmpty();
    }

    @Test
    void deadlinesCloseTogetherAreMetByOneTick() {
        start(1_000);
        scheduler.pass(997);
        ticker.applied(998);
        scheduler.pass(5);
        assertThat(log.all)
                .singleElement()
                .satisfies(tick -> assertThat(tick.timeMillis()).isGreaterThanOrEqualTo(1_000));
    }

    @Test
    void aDeadlineThatComesSoonerThanTheOneBeforeIsMetInTime() {
        start(40);
        ticker.applied(20);
        scheduler.pass(20);
        assertThat(log.all).hasSize(1);
    }

    @Test
    void theClockIsSampledOftenEnoughThatNothingPassesForAStall() {
        start(NEVER);
        scheduler.pass(60_000);
        assertThat(clock.now()).isEqualTo(60_000);
    }

    @Test
    void whatPassedInAPauseDoesNotExpireAnybody() {
        start(5_000);
        scheduler.pass(1_000);
        scheduler.stall(30_000);
        scheduler.pass(3_400);
        assertThat(clock.now()).isLessThanOrEqualTo(4_900);
        assertThat(log.all).isEmpty();
        scheduler.pass(200);
        assertThat(log.all).isNotEmpty();
    }

    @Test
    void aNodeThatDoesNotLeadProposesNothing() {
        ticker.applied(10);
        scheduler.pass(1_000);
        start(100);
        loop.end(ticker::stop);
        ticker.applied(10);
        scheduler.pass(1_000);
        assertThat(log.all).isEmpty();
        assertThat(scheduler.pending()).isZero();
    }

    @Test
    void aTickThatIsLongUnderWayBringsNoFloodOfOthers() {
        start(10);
        scheduler.pass(60_000);
        assertThat(log.all).hasSizeLessThanOrEqualTo(Proposer.ENTRIES_MAX);
    }

    @Test
    void aTimerThatCouldNotBeCancelledAnyMoreDoesNotStartASecondOne() {
        // As when it has just begun to run on the timer's thread.
        VirtualScheduler uncancellable = scheduler;
        Scheduler late = new Scheduler() {
            @Override
            public long nanoTime() {
                return uncancellable.nanoTime();
            }

            @Override
            public Timer schedule(long delayMillis, Runnable task) {
                uncancellable.schedule(delayMillis, task);
                return () -> {};
            }
        };
        TermLoop lateLoop = new TermLoop(1, new SerialExecutor(Runnable::run), late);
        ClusterTicker racing = new ClusterTicker(lateLoop, clock, proposer, NEVER);
        clock.start(0);
        racing.start();
        for (int i = 0; i < 10; i++) {
            racing.applied(clock.now() + 30 - i);
        }
        racing.applied(NEVER);
        scheduler.pass(1_000);
        assertThat(scheduler.pending()).isEqualTo(1);
        lateLoop.end(racing::stop);
        scheduler.pass(1_000);
        assertThat(scheduler.pending()).isZero();
    }
}
