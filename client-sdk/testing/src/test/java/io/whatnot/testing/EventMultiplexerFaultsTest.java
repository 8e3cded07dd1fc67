package io.whatnot.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.EventMultiplexer;
import io.whatnot.client.EventMultiplexer.Subscriber;
import io.whatnot.client.EventMultiplexer.WhenFull;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** What subscribers of one watch are told when the client is cut off, and when the cluster loses its memory. */
@Timeout(60)
@ExtendWith(LocalClusterExtension.class)
final class EventMultiplexerFaultsTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

    private final Subscriber subscriber = new Subscriber() {
        @Override
        public void initialState(Revision at, List<ElementView> elements) {
            told.add(
                    elements.isEmpty()
                            ? "nothing"
                            : elements.get(elements.size() - 1).value().text());
        }

        @Override
        public void events(Revision at, List<WatchEvent> events) {
            events.forEach(event -> told.add(
                    String.valueOf(event.value() == null ? "" : event.value().text())));
        }

        @Override
        public void resynced(Revision last, Revision now) {
            told.add("resynced");
        }
    };

    private void assertTold(String... expected) throws InterruptedException {
        for (String next : expected) {
            assertThat(told.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(next);
        }
    }

    @Test
    void whoSubscribesWhileTheClientIsCutOffIsToldTheStateLater(LocalCluster cluster) throws Exception {
        NamespaceManager client = cluster.client("a");
        Namespace other = cluster.client("b").namespace("shop");
        other.put("/x", Value.of("1"));
        try (EventMultiplexer events = client.namespace("shop").watch("/x").multiplex()) {
            assertThat(events.subscribe(10, WhenFull.END, (at, all) -> {}).started())
                    .succeedsWithin(SOON);
            cluster.partition(client);
            events.subscribe(10, WhenFull.END, subscriber);
            other.put("/x", Value.of("2"));
            cluster.pass(Duration.ofMinutes(5)); // all time-outs
            other.put("/x", Value.of("3"));
            cluster.heal(client);
            cluster.pass(Duration.ofSeconds(5));
            assertTold("3");
            other.put("/x", Value.of("4"));
            assertTold("4");
        }
    }

    @Test
    void afterALossOfMemorySubscribersGetTheStateAnew(LocalCluster cluster) throws Exception {
        Namespace ns = cluster.client("a").namespace("shop");
        ns.put("/x", Value.of("1"));
        try (EventMultiplexer events = ns.watch("/x").multiplex()) {
            assertThat(events.subscribe(10, WhenFull.END, subscriber).started()).succeedsWithin(SOON);
            assertTold("1");

            cluster.loseMemory();
            cluster.pass(Duration.ofSeconds(20));

            assertTold("resynced", "nothing");
            ns.put("/x", Value.of("2"));
            assertTold("2");
        }
    }
}
