package io.whatnot.node.faults.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class UnheardGrantsTest {
    private final UnheardGrants grants = new UnheardGrants();

    private boolean isUnheard(long seconds, boolean byUs) {
        return grants.isUnheard(TimeUnit.SECONDS.toNanos(seconds), byUs);
    }

    @Test
    void aClientThatGoesOnWaitingForWhatItHoldsIsFound() {
        assertThat(isUnheard(1, true)).isFalse();
        assertThat(isUnheard(3, true)).isFalse();
        assertThat(isUnheard(6, true)).isTrue();
    }

    @Test
    void aGrantThatMayBeOnItsWayIsNone() {
        assertThat(isUnheard(1, true)).isFalse();
        assertThat(isUnheard(2, true)).isFalse();
        assertThat(isUnheard(3, true)).isFalse();
    }

    @Test
    void aClientThatWasPausedHasTimeToReadWhatHasCome() {
        assertThat(isUnheard(1, true)).isFalse();
        assertThat(isUnheard(31, true)).isFalse();
    }

    @Test
    void whoeverWaitsForSomebodyElseIsNotFound() {
        for (int second = 1; second < 20; second++) {
            assertThat(isUnheard(second, false)).isFalse();
        }
        assertThat(isUnheard(20, true)).isFalse();
    }
}
