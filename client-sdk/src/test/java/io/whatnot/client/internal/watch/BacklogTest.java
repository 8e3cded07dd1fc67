package io.whatnot.client.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.FakeCluster;
import io.whatnot.client.FakeNode;
import io.whatnot.client.FakeWatch;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.connection.ClusterView;
import io.whatnot.core.protocol.v1.V1;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** All watches of a client share one bound for the events that wait for their listeners. */
final class BacklogTest {
    private static final int EVENT_BYTES = 10_000;

    private final FakeCluster cluster = new FakeCluster("a:1");
    private final FakeNode node = cluster.node("a:1");
    private final ClientContext context =
            new ClientContext(cluster.options(), cluster.clock, Runnable::run, new Random(1));
    private final List<Runnable> listenerSteps = new ArrayList<>();
    private final WatchStream stream = new WatchStream(
            context,
            cluster,
            new ClusterView(context, 0),
            listenerSteps::add,
            10 * EVENT_BYTES,
            () -> 0,
            Runnable::run);
    private final List<Long> revisions = new ArrayList<>();

    private FakeWatch start() {
        V1.StartWatch spec = V1.StartWatch.newBuilder().setPath("/").build();
        Position first = new Position.After(1);
        context.lock().run(() -> {
            WatchSink sink = new ListenerSubscription(
                    stream, spec, "the watch", first, (at, events) -> revisions.add(at.value()));
            stream.start(new ClientSubscription(stream, spec, first, "the watch", false, sink));
        });
        return node.watch();
    }

    private void runListeners() {
        while (!listenerSteps.isEmpty()) {
            listenerSteps.remove(0).run();
        }
    }

    @Test
    void aBlockedWatchPausesAtTheBoundAndThenMissesNothing() {
        FakeWatch first = start();
        LongStream.rangeClosed(2, 50).forEach(revision -> first.largeEvent(revision, "/a", EVENT_BYTES));
        assertThat(first.isOver()).isTrue();

        runListeners();

        assertThat(revisions).isEqualTo(LongStream.rangeClosed(2, 11).boxed().toList());
        assertThat(node.watch().start().getAfter()).isEqualTo(11);
        node.watch().largeEvent(12, "/a", EVENT_BYTES);
        runListeners();
        assertThat(revisions).endsWith(11L, 12L);
    }

    @Test
    void aWatchThatKeepsUpGoesOnBesideABlockedOne() {
        FakeWatch blocked = start();
        LongStream.rangeClosed(2, 50).forEach(revision -> blocked.largeEvent(revision, "/a", EVENT_BYTES));
        listenerSteps.clear();
        FakeWatch quick = start();

        for (long revision = 2; revision <= 50; revision++) {
            quick.largeEvent(revision, "/b", EVENT_BYTES);
            runListeners();
        }

        assertThat(quick.isOver()).isFalse();
        assertThat(revisions).hasSize(49);
    }
}
