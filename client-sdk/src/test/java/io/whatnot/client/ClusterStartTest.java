package io.whatnot.client;

import static io.whatnot.client.FakeCall.anything;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.Simulated;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.v1.V1;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** First requests, with a time-out of 5 s, while the instance in their process waits for its cluster. */
final class ClusterStartTest {
    private static final String OWN = "own:1";

    private final FakeCluster cluster = new FakeCluster(OWN);
    private final FakeNode own = cluster.node(OWN);
    private final NamespaceManager client = cluster.client();
    private final Namespace shop = client.namespace("shop");
    private long waitEndMillis;

    @BeforeEach
    void hasNoCluster() {
        Simulated.followOwnInstance(
                client,
                () -> Math.max(0, waitEndMillis - cluster.clock.elapsedMillis()),
                () -> "the voters do not answer",
                V1.StatusReply::getDefaultInstance);
        own.every(anything(), FakeNode.noLeader());
        own.saysNothingOfWatches();
        cluster.lead(null);
    }

    private CompletableFuture<?> put() {
        return shop.putAsync("/x", Value.of("1"), Put.with());
    }

    private CompletableFuture<?> watch() {
        return shop.watch("/x").startInBackground((at, events) -> {}).started();
    }

    /** The node learns of it only after the requests were made. */
    private void waitsForSeconds(long seconds) {
        cluster.clock.passMillis(1_000);
        waitEndMillis = cluster.clock.elapsedMillis() + seconds * 1_000;
    }

    private void serves() {
        own.asUsual();
        cluster.lead(OWN);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 20, 75, 150, 600})
    void theyOutlastTheFenceAndARecovery(int fenceSeconds) {
        List<CompletableFuture<?>> requests = List.of(put(), shop.lease("/job").acquireAsync());
        CompletableFuture<?> watch = watch();
        waitsForSeconds(fenceSeconds);
        cluster.clock.passMillis(fenceSeconds * 1_000L + 3_000);
        assertThat(watch).isNotDone();
        cluster.reform(2, 65_536);
        serves();
        cluster.clock.passMillis(60_000);
        assertThat(requests.get(1)).isNotDone();

        cluster.clock.passMillis(10_000);
        assertThat(requests).allSatisfy(request -> assertThat(request).isCompleted());
    }

    @Test
    void onlyTheOldestWaitSoLong() {
        List<CompletableFuture<?>> requests =
                Stream.<CompletableFuture<?>>generate(this::put).limit(2_000).toList();
        waitsForSeconds(600);

        cluster.clock.passMillis(6_000);

        assertThat(requests.subList(0, 490)).noneMatch(CompletableFuture::isDone);
        assertThat(requests.subList(500, 2_000)).allMatch(CompletableFuture::isCompletedExceptionally);
        serves();
        requests.subList(0, 490).forEach(cluster::await);
    }

    @Test
    void theyFailInTimeIfNoEndIsKnown() {
        List<CompletableFuture<?>> requests = List.of(put(), watch());
        cluster.clock.passMillis(5_200);

        assertThat(requests).allSatisfy(request -> assertThat(request).isCompletedExceptionally());
    }

    @Test
    void theyFailIfTheWaitLosesItsEnd() {
        List<CompletableFuture<?>> requests = List.of(put(), watch());
        waitsForSeconds(600);
        cluster.clock.passMillis(30_000);
        assertThat(requests).noneMatch(CompletableFuture::isDone);
        waitEndMillis = 0;
        cluster.clock.passMillis(17_000);

        assertThat(requests).allSatisfy(request -> assertThat(request).isCompletedExceptionally());
    }

    @Test
    void aLockKeepsItsOwnTimeOut() {
        CompletableFuture<?> lock =
                shop.lease("/job").waitTimeout(Duration.ofSeconds(20)).acquireAsync();
        waitsForSeconds(600);
        cluster.clock.passMillis(18_000);
        assertThat(lock).isNotDone();
        cluster.clock.passMillis(2_000);

        assertThat(lock).isCompletedExceptionally();
    }

    @Test
    void laterRequestsHaveTheirUsualTimeOut() {
        serves();
        cluster.await(put());
        own.every(anything(), FakeNode.noLeader());
        cluster.lead(null);
        CompletableFuture<?> put = put();
        waitsForSeconds(600);
        cluster.clock.passMillis(4_300);

        assertThat(put).isCompletedExceptionally();
    }
}
