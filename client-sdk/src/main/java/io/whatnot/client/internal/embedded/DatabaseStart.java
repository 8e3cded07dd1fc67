package io.whatnot.client.internal.embedded;

import io.whatnot.client.internal.peers.JdbcContext;
import io.whatnot.client.internal.peers.JdbcDirectory;
import io.whatnot.client.internal.peers.JdbcPeers;
import io.whatnot.core.embedded.ElasticNode;
import io.whatnot.core.embedded.NodeStarter;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * An instance whose peers are in a database, and its directory. It starts without waiting for the database. Unless its user
 * has chosen its TLS, it gets a secret that nobody else has.
 */
record DatabaseStart(ElasticNode node, JdbcDirectory directory) {
    /** Instances that start together on one machine may choose the same ports. */
    private static final int ATTEMPTS = 10;

    static DatabaseStart of(NodeStarter starter, NodeOptions.Plan plan, JdbcPeers peers, JdbcContext context)
            throws IOException {
        Map<String, String> settings = new LinkedHashMap<>(plan.settings());
        String cluster = Objects.requireNonNull(settings.get("cluster"));
        ClusterSecret own = null;
        if (ElasticSettings.saysNothingOfTls(settings)) {
            own = ClusterSecret.create(cluster);
            settings.put(ElasticSettings.SECRET, own.text());
        }
        for (int attempt = 1; ; attempt++) {
            JdbcDirectory directory = peers.open(
                    cluster,
                    Objects.requireNonNull(settings.get(ElasticSettings.ENDPOINT)),
                    Integer.parseInt(settings.getOrDefault(ElasticSettings.PEER_PORT, "0")),
                    own,
                    context);
            try {
                return new DatabaseStart(starter.startElastic(settings, directory, plan.audit()), directory);
            } catch (IOException e) {
                if (!plan.hasFreeAddress() || attempt == ATTEMPTS) {
                    throw e;
                }
                settings.put(ElasticSettings.ENDPOINT, peers.ownEndpoint());
            }
        }
    }
}
