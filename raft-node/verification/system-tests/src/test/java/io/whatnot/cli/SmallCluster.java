package io.whatnot.cli;

import static org.awaitility.Awaitility.await;

import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.Patience;
import io.whatnot.core.testing.TestResources;
import io.whatnot.node.WhatnotNode;
import io.whatnot.node.cluster.FirstElection;
import io.whatnot.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Nodes in this JVM, on loopback. */
final class SmallCluster implements AutoCloseable {
    private final List<NodeConfig.Member> members = new ArrayList<>();
    private final List<NodeConfig> configs = new ArrayList<>();
    private final List<WhatnotNode> nodes = new ArrayList<>();

    SmallCluster(Path folder, int size) throws IOException {
        this(folder, size, null, null);
    }

    SmallCluster(Path folder, int size, NodeConfig.@Nullable Tls tls, NodeConfig.@Nullable Access access)
            throws IOException {
        List<String> endpoints = FreePorts.endpoints(2 * size);
        for (int i = 0; i < size; i++) {
            members.add(new NodeConfig.Member("n" + (i + 1), endpoints.get(2 * i), endpoints.get(2 * i + 1)));
        }
        TestResources.started(this);
        for (NodeConfig.Member self : members) {
            configs.add(new NodeConfig(
                    "test",
                    self.id(),
                    folder.resolve(self.id()),
                    self.client(),
                    self.raft(),
                    null,
                    members,
                    tls,
                    null,
                    access,
                    10_000,
                    false,
                    Patience.ELECTION_MILLIS,
                    200,
                    100_000,
                    64 << 20,
                    256 << 20,
                    false,
                    10_000,
                    0,
                    null,
                    false,
                    false,
                    null));
        }
        start();
    }

    /** Stops all nodes, which loses the data, and starts them again. */
    void restart() throws IOException {
        nodes.forEach(WhatnotNode::close);
        nodes.clear();
        start();
    }

    private void start() throws IOException {
        for (NodeConfig config : configs) {
            nodes.add(WhatnotNode.start(config, why -> {}));
        }
        // A new cluster serves at level 1 for a moment, where it has fewer commands and settings.
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(25)).until(() -> {
            if (FirstElection.isDue(nodes.get(0).status())) {
                FirstElection.begin(members.get(0).raft());
            }
            return nodes.stream().allMatch(node -> node.status().getFeatureLevel() == FeatureLevel.NEWEST);
        });
    }

    /** Lets the first node create a key namespace, as if it had the port for etcd's clients. */
    void serveKeys(String namespace) {
        nodes.get(0).engine().keys(namespace);
    }

    String endpoints() {
        return members.stream().map(NodeConfig.Member::client).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        nodes.forEach(WhatnotNode::close);
        nodes.clear();
        TestResources.closed(this);
    }
}
