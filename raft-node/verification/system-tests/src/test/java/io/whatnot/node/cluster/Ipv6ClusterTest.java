package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Admin;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and clients at IPv6 addresses. Skipped on a machine that has no ::1; .ci/run takes a skipped test for a failure. */
@Timeout(120)
@StartsProcesses
final class Ipv6ClusterTest {
    private static final String LOOPBACK = "[::1]";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @BeforeEach
    void thisMachineHasIpv6() throws Exception {
        assumeThat(NetworkInterface.getByInetAddress(InetAddress.getByName(LOOPBACK)))
                .as("the network interface with the address ::1")
                .isNotNull();
    }

    @Test
    @Tag("thorough")
    void threeNodesAtIpv6AddressesGoOnWithoutTheirLeaderAndTakeItBackBySnapshot() throws Exception {
        try (ProcessCluster cluster =
                ProcessCluster.startAt(LOOPBACK, folder, 3, "--raft.log=memory", "--raft.snapshotEntries=100")) {
            int first = cluster.awaitLeader();
            try (NamespaceManager client = cluster.connect("client")) {
                Namespace ns = client.namespace("shop");
                LeaseContext lease = ns.lease("/held").acquire();
                write(ns, "before", 250);

                cluster.node(first).kill();
                write(ns, "after", 250);
                assertThat(lease.isHeld()).isTrue();

                cluster.restart(first);
                int second = cluster.awaitLeader();
                cluster.awaitCaughtUp(first, second);
                assertThat(cluster.node(first).output()).contains("Restored the state from a snapshot");
                assertThat(client.admin().members())
                        .extracting(Admin.Member::endpoint)
                        .allSatisfy(endpoint -> assertThat(endpoint).startsWith("[::1]:"));
            }
        }
    }

    private static void write(Namespace ns, String path, int count) throws Exception {
        for (int i = 0; i < count; i++) { // one after the other, so that each is an entry of the log
            ns.put("/" + path + "/" + i, Value.of("" + i));
        }
    }

    @Test
    void aNodeAtAnIpv6AddressJoinsOthersAtIpv4AddressesInWhateverSpellingItIsNamed() throws Exception {
        List<String> endpoints = new ArrayList<>(FreePorts.endpoints(4));
        endpoints.addAll(FreePorts.endpoints(LOOPBACK, 2));
        try (TestCluster cluster = TestCluster.at(folder, 2, endpoints)) {
            cluster.start(0);
            cluster.start(1);
            cluster.awaitLeader();
            cluster.start(2);
            try (NamespaceManager operator =
                    NamespaceManager.builder().cluster("test").connect(cluster.endpoint(0))) {
                String otherSpelling = cluster.raft(2).replace("::1", "0:0:0:0:0:0:0:1");

                operator.admin().addMember(otherSpelling);
                operator.admin().addMember(cluster.raft(2)); // is one already

                assertThat(operator.admin().members())
                        .extracting(Admin.Member::role)
                        .containsOnly("voter");
                operator.admin().transferLeadership(otherSpelling);
                await().atMost(Duration.ofSeconds(20)).until(() -> cluster.awaitLeader() == 2);
                operator.namespace("shop").put("/a", Value.of("by the new leader"));
            }
            try (NamespaceManager client = NamespaceManager.builder()
                    .cluster("test")
                    .connect(cluster.endpoint(2).replace("::1", "0::1") + "," + cluster.endpoint(2))) {
                assertThat(client.namespace("shop").get("/a")).isPresent();
            }
        }
    }
}
