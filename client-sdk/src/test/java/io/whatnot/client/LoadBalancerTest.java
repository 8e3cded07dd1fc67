package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.Simulated;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A load balancer keeps a connection at one node. So a client gets away from a node that does not serve only by a new connection. */
final class LoadBalancerTest {
    private final FakeCluster cluster = new FakeCluster("service:1");
    private final FakeNode service = cluster.node("service:1");
    private final Namespace shop = cluster.client(
                    Simulated.options(List.of("service:1"), "ann", "", 10_000, 60_000, 0.01, false))
            .namespace("shop");

    @Test
    void requestsGetANewConnectionButNotOneForEachAttempt() {
        service.every(call -> true, FakeNode.noLeader());
        CompletableFuture<?> put = shop.putAsync("/a", Value.of("1"), Put.with());

        cluster.clock.passMillis(20_000);
        assertThat(service.replacements()).isBetween(1, 10);

        service.asUsual();
        cluster.await(put);
    }

    @Test
    void aWatchGetsANewStreamOnANewConnection() {
        service.saysNothingOfWatches();
        WatchSubscription watch = shop.watch("/a").startInBackground((revision, events) -> {});

        service.watch().ended(ErrorCode.UNAVAILABLE);
        cluster.clock.passMillis(500);
        service.watch().ended(ErrorCode.UNAVAILABLE);
        cluster.clock.passMillis(500);
        service.watch().started(50);

        assertThat(service.replacements()).isEqualTo(1);
        assertThat(watch.started()).isCompleted();
    }
}
