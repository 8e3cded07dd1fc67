package io.whatnot.core.engine.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Target;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.rules.Trees;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** I32: a crowd of watches falls behind on its own. It delays no other watcher, gives none a gap, and takes bounded memory. */
final class WatchCrowdTest {
    private static final HeapBudget HEAP = new HeapBudget(256 << 20);
    private static final String LARGE = "x".repeat(60_000);

    private final HubNode node = new HubNode(Histories.Bounds.of(HEAP), HEAP);
    private final WatchClient bystander = node.connect();

    @BeforeEach
    void bystanderWatches() {
        bystander.start(1, WatchClient.watching("/beat").setNamespace("other"));
        node.settle();
    }

    private List<WatchClient> crowd(int clients, int watchesEach, V1.StartWatch.Builder watch) {
        List<WatchClient> crowd = Stream.generate(node::connect).limit(clients).toList();
        crowd.forEach(client -> IntStream.range(0, watchesEach).forEach(id -> client.start(id, watch)));
        return crowd;
    }

    private static long deliveries(List<WatchClient> crowd) {
        return crowd.stream()
                .flatMap(client -> client.stream.frames.stream())
                .mapToLong(reply -> (long) reply.getEvents().getWatchesCount()
                        * reply.getEvents().getEventsCount())
                .sum();
    }

    /** Makes each client stop reading after a frame, until {@link #readAgain}. */
    private static void slowDown(List<WatchClient> crowd) {
        crowd.forEach(
                client -> client.stream.onSend = reply -> client.stream.ready = reply.getSerializedSize() < 1_000);
    }

    private void readAgain(List<WatchClient> crowd) {
        crowd.forEach(client -> client.stream.readAgain());
        node.scheduler.pass(5);
        node.settle();
    }

    @Test
    void aBystanderGetsItsEventInTheFirstTurnAndTheCrowdAllOfItsOwnLater() {
        node.put("/prices/tea", "0");
        List<WatchClient> crowd = crowd(10, 1_000, WatchClient.watching("/prices"));
        WatchClient neighbour = crowd(1, 1, WatchClient.watching("/news")).getFirst();
        node.settle();
        for (int i = 0; i < 500; i++) {
            node.put("/prices/tea", "" + i);
        }
        node.put("other", "/beat", "1");
        node.put("/news", "1");

        node.executor.runOne();
        assertThat(bystander.events(1)).hasSize(1);
        assertThat(neighbour.events(0)).hasSize(1);
        assertThat(deliveries(crowd)).isLessThan(300_000);

        node.settle();
        assertThat(deliveries(crowd)).isEqualTo(5_000_000);
    }

    @Test
    void aWatchThatCatchesUpDoesNotWaitForAllConnectionsOfACrowd() {
        long first = node.put("other", "/beat", "1");
        node.put("other", "/beat", "2");
        List<WatchClient> crowd = crowd(200, 1, WatchClient.watching("/prices"));
        node.settle();
        for (int i = 0; i < 1_000; i++) {
            node.put("/prices/tea", "" + i);
        }
        node.executor.runOne();

        bystander.start(2, WatchClient.watching("/beat").setNamespace("other").setAfter(first));
        while (bystander.events(2).isEmpty()) {
            assertThat(node.executor.runOne()).isTrue();
        }

        assertThat(deliveries(crowd)).isLessThan(10_000);
    }

    @Test
    void watchesWithTheSameSelectionShareTheEventsOfALargeDelete() {
        for (int i = 0; i < 9_999; i++) {
            node.put("/carts/old/" + i, "x");
        }
        List<WatchClient> crowd = crowd(1, 5_000, WatchClient.watching("/carts"));
        node.settle();

        node.delete("/carts/old", true);
        node.settle();

        assertThat(deliveries(crowd)).isEqualTo(50_000_000);
        assertThat(crowd.getFirst().stream.frames.stream().filter(V1.WatchReply::hasEvents))
                .hasSize(1);
    }

    @Test
    void aNamespaceThatOverrunsTheHubLosesOnlyItsOwnEvents() {
        WatchClient near = crowd(1, 1, WatchClient.watching("/large")).getFirst();
        node.settle();
        for (int i = 0; i < 1_000; i++) {
            node.put("/large", LARGE);
            node.put("other", "/beat", "" + i / 100);
            if (i % 500 == 499) {
                node.settle();
            }
        }

        assertThat(near.endCode(0)).isEqualTo(ErrorCode.COMPACTED);
        assertThat(bystander.isEnded(1)).isFalse();
        assertThat(bystander.events(1)).hasSize(1_000);
    }

    @Test
    void manyClientsLoadDifferentStatesAtOnceWithinTheWindow() {
        for (int i = 0; i < 10; i++) {
            node.put("/config/" + i, LARGE);
        }
        List<WatchClient> crowd = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            node.put("/counter", "" + i);
            crowd.addAll(crowd(1, 1, WatchClient.watching("/config").setInitialState(true)));
            slowDown(List.of(crowd.getLast()));
            node.settle();
        }
        assertThat(crowd.stream().filter(client -> client.state(0).size() > 1).count())
                .isLessThan(HEAP.unreadEventBytes() / LARGE.length());

        for (int i = 0; i < 1_000 && !crowd.stream().allMatch(client -> client.isStateWhole(0)); i++) {
            readAgain(crowd);
        }

        assertThat(crowd).allMatch(client -> client.isStateWhole(0) && !client.isEnded(0) && client.stream.end == null);
    }

    @Test
    void largeStatesWaitForTheirTurnButNotForClientsThatStall() {
        for (int i = 0; i < 10; i++) {
            node.put("/config/" + i, LARGE);
        }
        crowd(
                1,
                StateQueue.PLACES,
                WatchClient.watching("/config").setInitialState(true).setCredit(200_000));
        node.settle();
        WatchClient large = crowd(1, 1, WatchClient.watching("/config").setInitialState(true))
                .getFirst();
        WatchClient small = crowd(1, 1, WatchClient.watching("/config/1").setInitialState(true))
                .getFirst();
        node.settle();
        assertThat(small.isStateWhole(0)).isTrue();
        assertThat(large.isStateWhole(0)).isFalse();

        node.scheduler.pass(500);
        node.settle();

        assertThat(large.isStateWhole(0)).isTrue();
    }

    @Test
    void manyClientsOfLargeValuesWaitAndAreNotCutOff() {
        List<WatchClient> crowd = crowd(1_000, 1, WatchClient.watching("/values"));
        node.put("/values", "");
        node.settle();
        slowDown(crowd);
        for (int i = 0; i < 10; i++) {
            node.put("/values/" + i, LARGE);
        }
        node.settle();

        node.put("other", "/beat", "1");
        node.settle();
        assertThat(bystander.events(1)).as("small events pass a full window").hasSize(1);

        for (int i = 0; i < 1_000 && deliveries(crowd) < 10_000; i++) {
            readAgain(crowd);
        }
        assertThat(deliveries(crowd)).isEqualTo(10_000);
        assertThat(crowd).allMatch(client -> client.stream.end == null);
    }

    @Test
    void clientsThatFillTheWindowAndReadNothingAreCutOff() {
        List<WatchClient> stalled = crowd(20, 1, WatchClient.watching("/values"));
        node.settle();
        stalled.forEach(client -> client.stream.ready = false);
        for (int i = 0; i < 20; i++) {
            node.put("/values/" + i, LARGE);
        }
        node.put("other", "/beat", LARGE);

        for (int i = 0; i < 1_500 && bystander.events(1).isEmpty(); i++) {
            node.scheduler.pass(5);
            node.settle();
        }

        assertThat(bystander.events(1)).hasSize(1);
        assertThat(stalled).anyMatch(client -> client.stream.end != null);
    }

    @Test
    void aStateThatTheHistoryHasLeftBehindExpiresSoonIfNobodyReadsIt() {
        for (int i = 0; i < 10; i++) {
            node.put("/config/" + i, LARGE);
        }
        WatchClient idle = crowd(
                        1,
                        1,
                        WatchClient.watching("/config").setInitialState(true).setCredit(1))
                .getFirst();
        node.settle();
        node.scheduler.pass(10_000);
        assertThat(node.settle().hub.watchCount()).isEqualTo(2);

        for (int i = 0; i < 300; i++) {
            node.put("/config/0", LARGE);
            node.settle();
        }
        node.scheduler.pass(500);
        node.settle();

        assertThat(idle.endCode(0)).isEqualTo(ErrorCode.VIEW_EXPIRED);
    }

    @Test
    void aStateWithLocksLeftKeepsNoValuesOfOtherNamespacesAndExpiresSoon() {
        IntStream.range(0, 2_000).forEach(i -> node.lock(Target.element("/a/" + i)));
        node.put("busy", "/v", LARGE);
        WeakReference<Object> old =
                new WeakReference<>(Trees.get(node.machine.state(), "busy", AbsolutePath.parse("/v")));
        WatchClient idle = crowd(
                        1, 1, WatchClient.watching("/a").setInitialState(true).setCredit(1))
                .getFirst();
        node.settle();

        node.put("busy", "/v", "new");
        await().until(() -> {
            System.gc();
            return old.refersTo(null);
        });

        node.scheduler.pass(2_000);
        node.settle();
        assertThat(idle.endCode(0)).isEqualTo(ErrorCode.VIEW_EXPIRED);
    }

    @Test
    void theWatchesOfANodeAreBoundedAndACrowdLeavesRoomForOthers() {
        List<WatchClient> crowd = crowd(4, 9_000, WatchClient.watching("/a/b"));
        node.settle();
        assertThat(node.hub.watchCount()).isBetween(10_000, 30_000);
        assertThat(crowd.getLast().end(8_999).message()).contains("share of its heap", "recursive");

        bystander.start(2);
        node.settle();
        assertThat(bystander.isEnded(2)).isFalse();

        crowd.forEach(WatchClient::disconnect);
        WatchClient next = crowd(1, 9_000, WatchClient.watching("/a/b")).getFirst();
        node.settle();
        assertThat(next.isEnded(8_999)).isFalse();
    }
}
