package io.whatnot.client.internal.embedded;

import io.whatnot.client.internal.peers.PeersContext;
import io.whatnot.client.internal.peers.RowDirectory;
import io.whatnot.client.internal.peers.SelfListedPeers;
import io.whatnot.core.embedded.ElasticNode;
import io.whatnot.core.embedded.NodeStarter;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * An instance whose peers list themselves, and its directory. It starts without waiting for that. Unless its user
 * has chosen its TLS, it gets a secret that nobody else has.
 */
record DirectoryStart(ElasticNode node, RowDirectory directory) {
    /** Instances that start together on one machine may choose the same ports. */
    private static final int ATTEMPTS = 10;

    static DirectoryStart of(NodeStarter starter, NodeOptions.Plan plan, SelfListedPeers peers, PeersContext context)
            throws IOException {
        Map<String, String> settings = new LinkedHashMap<>(plan.settings());
        String cluster = Objects.requireNonNull(settings.get("cluster"));
        ClusterSecret own = null;
        if (ElasticSettings.saysNothingOfTls(settings)) {
            own = ClusterSecret.create(cluster);
            settings.put(ElasticSettings.SECRET, own.text());
        }
        for (int attempt = 1; ; attempt++) {
            RowDirectory directory = peers.open(
                    cluster,
                    Objects.requireNonNull(settings.get(ElasticSettings.ENDPOINT)),
                    Integer.parseInt(settings.getOrDefault(ElasticSettings.PEER_PORT, "0")),
                    own,
                    context);
            try {
                return new DirectoryStart(starter.startElastic(settings, directory, plan.audit()), directory);
            } catch (IOException e) {
                if (!plan.hasFreeAddress() || attempt == ATTEMPTS) {
                    throw e;
                }
                settings.put(ElasticSettings.ENDPOINT, peers.ownEndpoint());
            }
        }
    }
}
