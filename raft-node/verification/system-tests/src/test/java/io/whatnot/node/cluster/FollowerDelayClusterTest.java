package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Admin;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.proxy.FaultyProxy;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How soon followers, and so their watchers, have a change that no other follows. */
@Timeout(120)
final class FollowerDelayClusterTest {
    private static final int CHANGES = 15;

    /** A leader sends ten heartbeats in this time, so this test sees none. */
    private static final int ELECTION_MILLIS = 3_600_000;

    @Test
    void followersApplyASingleChangeLongBeforeTheNextHeartbeat(@TempDir Path folder) throws Exception {
        // A single founder leads at once. Three would wait for the election time-out.
        try (TestCluster cluster = TestCluster.at(folder, 1, FreePorts.endpoints(6))) {
            cluster.electionTimeout(ELECTION_MILLIS);
            cluster.startAll();
            // The heartbeats of a session are entries, and each entry tells followers about the one before.
            try (NamespaceManager client =
                    NamespaceManager.builder().sessionTtl(Duration.ofMinutes(5)).connect(cluster.endpoint(0))) {
                client.admin().addMember(cluster.raft(1));
                client.admin().addMember(cluster.raft(2));
                Namespace namespace = client.namespace("shop");
                for (int i = 0; i < CHANGES; i++) {
                    long revision =
                            namespace.put("/a", Value.of("x" + i)).revision().value();

                    await().until(() -> cluster.running().stream()
                            .allMatch(node -> node.engine().state().revision() >= revision));
                }
            }
        }
    }

    /** The other voter is slow, so the learner gets the change of members before that is committed. */
    @Test
    void aNewMemberCatchesUpWithoutAHeartbeat(@TempDir Path folder) throws Exception {
        try (FaultyProxy proxy = new FaultyProxy();
                TestCluster cluster = TestCluster.at(folder, 1, FreePorts.endpoints(6))) {
            cluster.electionTimeout(ELECTION_MILLIS);
            cluster.behind(proxy);
            cluster.startAll();
            try (NamespaceManager client =
                    NamespaceManager.builder().sessionTtl(Duration.ofMinutes(5)).connect(cluster.endpoint(0))) {
                client.admin().addMember(cluster.raft(1));
                proxy.impose((from, to, link) -> link.delay(to.equals(cluster.raft(1)) ? 400 : 0));
                client.admin().addMember(cluster.raft(2));
                assertThat(client.admin().members())
                        .extracting(Admin.Member::role)
                        .containsExactly("voter", "voter", "voter");
            }
        }
    }
}
