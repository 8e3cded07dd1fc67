package io.whatnot.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.util.timer.Timeout;
import io.whatnot.core.engine.VirtualScheduler;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PatientTimerTest {
    private final VirtualScheduler clock = new VirtualScheduler();
    private final PatientTimer timer = new PatientTimer(clock);
    private int silences;
    private boolean leaderHeard;

    /** As JRaft does: whoever hears no leader until this is due stands for election. */
    private Timeout takeSilenceForDeathAfter(long millis) {
        return timer.newTimeout(timeout -> silences += leaderHeard ? 0 : 1, millis, TimeUnit.MILLISECONDS);
    }

    @Test
    void aLeaderThatIsSilentIsGivenUpAtOnce() {
        takeSilenceForDeathAfter(800);

        clock.pass(800);
        assertThat(silences).isZero();
        clock.pass(50);
        assertThat(silences).isEqualTo(1);
    }

    @Test
    void aNodeThatWasStalledReadsItsSocketsBeforeItTakesTheLeaderForDead() {
        takeSilenceForDeathAfter(800);
        clock.pass(300);

        clock.stall(700); // the leader's heartbeats wait in the sockets
        clock.pass(1);
        assertThat(silences).isZero();
        leaderHeard = true;
        clock.pass(1_000);

        assertThat(silences).isZero();
    }

    @Test
    void aNodeThatIsStalledAllTheTimeDecidesNevertheless() {
        takeSilenceForDeathAfter(800);

        for (int i = 0; i < 6; i++) {
            clock.stall(250);
            clock.pass(1);
        }

        assertThat(silences).isEqualTo(1);
    }

    @Test
    void whatIsCancelledWhileTheNodeReadsDoesNotRun() {
        Timeout timeout = takeSilenceForDeathAfter(800);
        clock.pass(801);

        assertThat(timeout.cancel()).isTrue();
        clock.pass(5_000);

        assertThat(silences).isZero();
        assertThat(clock.pending()).isZero();
    }

    @Test
    void whatHasRunCannotBeCancelled() {
        Timeout timeout = takeSilenceForDeathAfter(800);
        clock.pass(1_000);

        assertThat(timeout.cancel()).isFalse();
        assertThat(timeout.isExpired()).isTrue();
    }
}
