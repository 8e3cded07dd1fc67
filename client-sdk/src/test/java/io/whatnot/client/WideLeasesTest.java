package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Leases with up to 256 targets. */
@Timeout(60)
final class WideLeasesTest extends CachingClients {
    private static Target[] products(int from, int count) {
        return IntStream.range(from, from + count)
                .mapToObj(id -> Target.element("/stock/" + id))
                .toArray(Target[]::new);
    }

    @Test
    void theyAreGrantedInOneStepAndInTheirOrder() {
        LeaseContext first = granted(ns.leaseAll(products(0, 256)).owner("ann"));
        CompletableFuture<LeaseContext> second =
                others.leaseAll(products(255, 256)).acquireAsync();
        CompletableFuture<LeaseContext> third = ns.lease("/stock/510").acquireAsync();
        granted(ns.lease("/stock/7").owner("ann")).close();
        assertThat(second).isNotDone();
        assertThat(third).isNotDone();

        first.close();
        assertThat(second).isCompleted();
        assertThat(third).isNotDone();
        second.join().close();
        assertThat(third).isCompleted();
    }

    @Test
    void aDeadlockBetweenThemIsBroken() {
        granted(ns.leaseAll(products(0, 256)).owner("ann"));
        granted(others.leaseAll(products(256, 256)).owner("bob"));
        CompletableFuture<LeaseContext> ann =
                ns.leaseAll(products(511, 256)).owner("ann").acquireAsync();
        assertThat(failureOf(others.leaseAll(products(-255, 256)).owner("bob").acquireAsync()))
                .isInstanceOf(DeadlockException.class);
        assertThat(ann).isNotDone();
    }

    @Test
    void theirOwnLocksDoNotStopAWriteThatNamesThem() {
        LeaseContext lease = granted(ns.leaseAll(IntStream.range(0, 256)
                .mapToObj(id -> id == 0 ? Target.prefix("/stock") : Target.element("/stock/" + id))
                .toArray(Target[]::new)));
        assertThat(ns.putAsync("/stock/7", Value.of("x"), Put.with().lease(lease)))
                .isCompleted();
    }

    @Test
    void theLimitsNameTheRemedy() {
        assertThatThrownBy(() -> ns.leaseAll(products(0, 257)).acquire())
                .hasMessageContainingAll("257", "256", "prefix");
        Target[] longPaths = IntStream.range(0, 200)
                .mapToObj(id -> Target.element(("/" + "\u00e9".repeat(100)).repeat(2) + "/" + id))
                .toArray(Target[]::new);
        assertThatThrownBy(() -> ns.leaseAll(longPaths).acquire()).hasMessageContainingAll("65536 bytes", "prefix");
    }

    @Test
    void moreThanSixteenNeedTheFeatureLevel() {
        Namespace old =
                new FakeCluster("b:1").at(FeatureLevel.FIFTEENTH).client().namespace("shop");
        granted(old.leaseAll(products(0, 16)));
        assertThat(failureOf(old.leaseAll(products(16, 17)).acquireAsync())).hasMessageContaining("level 16");
    }
}
