package io.whatnot.client;

import static io.whatnot.client.ConnectionState.CONNECTED;
import static io.whatnot.client.ConnectionState.LOST;
import static io.whatnot.client.ConnectionState.SUSPENDED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a client says of its connection. */
final class ConnectionStateTest {
    private final FakeCluster cluster = new FakeCluster("a:1");
    private final FakeNode node = cluster.node("a:1");
    private final NamespaceManager client = cluster.client();
    private final List<ConnectionState> states = new ArrayList<>();

    @Test
    void aShortOutageSuspendsAndALongOneLosesTheSession() {
        client.onConnection(states::add);
        cluster.clock.passMillis(1_000);
        assertThat(states).containsExactly(CONNECTED);

        outage(1_000);
        assertThat(states).containsExactly(CONNECTED, SUSPENDED, CONNECTED);

        states.clear();
        outage(30_000);
        assertThat(states).containsExactly(SUSPENDED, LOST, CONNECTED);
    }

    private void outage(long millis) {
        node.cannotBeReached().breakLines();
        cluster.clock.passMillis(millis);
        node.comesBack();
        cluster.clock.passMillis(6_000);
    }

    @Test
    void aRemovedListenerHearsNothing() {
        NamespaceManager.Registration registration = client.onConnection(states::add);
        cluster.clock.passMillis(1_000);

        registration.close();
        outage(30_000);

        assertThat(states).containsExactly(CONNECTED);
    }

    @Test
    void aClientIsReadyFromItsFirstSessionOn() {
        node.refusesClients();
        assertThat(client.readiness().isReady()).isFalse();
        cluster.clock.passMillis(5_000);
        assertThat(client.readiness().isReady()).isFalse();

        node.comesBack();
        cluster.clock.passMillis(6_000);
        var _ = client.readiness();
        cluster.clock.passMillis(6_000);
        assertThat(client.readiness().isReady()).isTrue();

        node.cannotBeReached().breakLines();
        cluster.clock.passMillis(30_000);
        assertThat(client.readiness().isReady()).isTrue();
    }
}
