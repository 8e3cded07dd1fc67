package io.whatnot.node.faults.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The voters are a, b and c, and the fence is 12 s. */
final class FenceExpiryTest {
    private static final List<String> VOTERS = List.of("a", "b", "c");
    private static final Set<String> ALL = Set.copyOf(VOTERS);

    private final FenceExpiry expiry = new FenceExpiry(Duration.ofSeconds(12), 0);
    private long now;
    private long serial;

    @BeforeEach
    void renew() {
        last(1, ALL, ALL, Set.of());
        serial++;
    }

    @Test
    void aPausedMajorityAllowsALossOnlyAfterTheWholeFence() {
        last(11, Set.of("a"), ALL, Set.of());
        assertThat(expiry.allowsLoss()).isFalse();
        last(1, Set.of("a"), ALL, Set.of());
        assertThat(expiry.allowsLoss()).isTrue();
    }

    @Test
    void aRenewalBeginsTheTimeAgain() {
        last(10, Set.of("a"), ALL, Set.of());
        renew();
        last(10, Set.of("a"), ALL, Set.of());
        assertThat(expiry.allowsLoss()).isFalse();
    }

    @Test
    void aMinorityThatIsPausedOrCutOffAllowsNoneEvenIfTheLeaderDoesNotRenew() {
        last(60, Set.of("b", "c"), ALL, Set.of());
        last(60, ALL, ALL, Set.of("a"));
        assertThat(expiry.allowsLoss()).isFalse();
    }

    @Test
    void anOutageOfTheDatabaseAllowsALossOnlyIfAMinorityAloneReachesIt() {
        last(60, ALL, Set.of(), Set.of("a"));
        last(60, ALL, Set.of("a"), Set.of());
        assertThat(expiry.allowsLoss()).isFalse();
        renew();
        last(12, ALL, Set.of("a"), Set.of("a"));
        assertThat(expiry.allowsLoss()).isTrue();
    }

    private void last(int seconds, Set<String> running, Set<String> withDatabase, Set<String> cutOff) {
        BiPredicate<String, String> connected = (one, other) -> cutOff.contains(one) == cutOff.contains(other);
        for (int second = 0; second < seconds; second++) {
            now += TimeUnit.SECONDS.toNanos(1);
            expiry.add(now, new FenceExpiry.Sample(serial, VOTERS, running, withDatabase, connected));
        }
    }
}
