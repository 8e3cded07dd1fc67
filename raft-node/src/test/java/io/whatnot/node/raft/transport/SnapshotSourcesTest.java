package io.whatnot.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import org.junit.jupiter.api.Test;

class SnapshotSourcesTest {
    /** What JRaft's RemoteFileCopier makes of the URI. */
    private static Endpoint asJRaftReadsIt(String uri) {
        String[] parts = uri.substring("remote://".length()).split("/", -1)[0].split(":", -1);
        return new Endpoint(parts[0], Integer.parseInt(parts[1]));
    }

    private static String sourceOf(String leader) {
        InstallSnapshotRequest offer = InstallSnapshotRequest.newBuilder()
                .setGroupId("g")
                .setServerId(leader)
                .setPeerId("n2:1")
                .setTerm(1)
                .setMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(1).setLastIncludedTerm(1))
                .setUri("remote://" + leader + "/17")
                .build();
        return SnapshotSources.endpoint(
                asJRaftReadsIt(SnapshotSources.withoutColons(offer).getUri()));
    }

    @Test
    void aFollowerGetsTheSnapshotFromTheLeaderWhateverKindOfAddressThatHas() {
        assertThat(sourceOf("[2001:db8::5]:7401")).isEqualTo("[2001:db8::5]:7401");
        assertThat(sourceOf("10.0.0.5:7401")).isEqualTo("10.0.0.5:7401");
        assertThat(sourceOf("node-1.example.com:7401")).isEqualTo("node-1.example.com:7401");
    }
}
