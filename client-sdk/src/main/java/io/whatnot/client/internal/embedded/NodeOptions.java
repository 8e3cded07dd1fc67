package io.whatnot.client.internal.embedded;

import io.whatnot.client.Peers;
import io.whatnot.client.Raft;
import io.whatnot.client.Tls;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.wire.Endpoints;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects a builder's options for the node in this process, and turns them into the node's settings. */
public final class NodeOptions {
    private final Map<String, String> settings = new LinkedHashMap<>();
    private @Nullable Raft raft;
    private @Nullable Peers peers;
    private List<String> seeds = List.of();
    private @Nullable Consumer<AuditRecord> audit;
    private boolean hasAcls;

    public void raft(Raft raft) {
        this.raft = Objects.requireNonNull(raft, "raft must not be null");
    }

    public void peers(Peers peers) {
        this.peers = Objects.requireNonNull(peers, "peers must not be null");
    }

    public void seeds(String... seeds) {
        if (seeds.length == 0) {
            throw new IllegalArgumentException(
                    "there are no seeds; add at least the instance that creates the cluster");
        }
        this.seeds = Arrays.stream(seeds).map(Endpoints::checked).toList();
    }

    public void administrators(String... names) {
        set("access.administrators", String.join(",", names));
        hasAcls = true;
    }

    public void audit(Consumer<AuditRecord> listener) {
        this.audit = Objects.requireNonNull(listener, "listener must not be null");
    }

    public void address(String endpoint) {
        InstanceAddress.parse(Objects.requireNonNull(endpoint, "endpoint must not be null")); // validates both ports
        set(ElasticSettings.ENDPOINT, endpoint);
    }

    public void set(String name, String value) {
        settings.put(
                Objects.requireNonNull(name, "name must not be null"),
                Objects.requireNonNull(value, "value must not be null"));
    }

    /** Whether access control is on. Without it, only clients in a node's process may administer. */
    public boolean hasAcls() {
        return hasAcls;
    }

    /** Whether no option is set. */
    public boolean isEmpty() {
        return raft == null && peers == null && seeds.isEmpty() && audit == null && settings.isEmpty();
    }

    /**
     * Checks that the options fit together, and completes them.
     *
     * @param cluster the cluster's name; empty if the application gave none
     * @param tls the manager's own; if it has a secret, so has the node
     * @param environment has the secret, and the defaults of an elastic node
     */
    public Plan plan(String cluster, @Nullable Tls tls, Map<String, String> environment) {
        Map<String, String> all = new LinkedHashMap<>(raft == null ? Map.of() : raft.settings());
        all.putAll(settings);
        if (!cluster.isEmpty()) {
            all.put("cluster", cluster);
        }
        if (tls != null && tls.secret() != null) {
            all.putIfAbsent(ElasticSettings.SECRET, tls.secret());
        }
        if (peers != null) {
            requireOnlyPeers(cluster);
            boolean hasFreeAddress = ElasticSettings.saysNothingOfAddress(all, environment);
            return new Plan(ElasticSettings.complete(all, peers, environment), peers, hasFreeAddress, List.of(), audit);
        }
        if (raft == null) {
            throw new IllegalStateException("build() starts a node in this process, and needs withRaft(...) or"
                    + " withPeers(...). To use an existing cluster, call connect(...); for a local namespace, call"
                    + " local()");
        }
        if (settings.containsKey(ElasticSettings.ENDPOINT)) {
            throw new IllegalStateException("withAddress(...) is for withPeers(...); with withRaft(...), the address is"
                    + " the first argument of Raft.node(...). Remove withAddress(...)");
        }
        if (!seeds.isEmpty()) {
            all.put("gossip.seeds", seeds.stream().map(Raft::forNodes).collect(Collectors.joining(",")));
        }
        if (ElasticSettings.saysNothingOfTls(all)) {
            ElasticSettings.secretIn(environment).ifPresent(secret -> all.put(ElasticSettings.SECRET, secret));
        }
        return new Plan(all, null, false, seeds, audit);
    }

    private void requireOnlyPeers(String cluster) {
        if (raft != null || !seeds.isEmpty()) {
            String other = raft != null ? "withRaft(...)" : "withGossip(...)";
            throw new IllegalStateException("withPeers(...) and " + other + " are two ways to form a cluster; remove"
                    + " one of them. Use withPeers(...) if instances come and go, and withRaft(...) if each has a"
                    + " fixed address and a folder");
        }
        if (cluster.isEmpty()) {
            throw new IllegalStateException("withPeers(...) needs a name for the cluster, the same in all instances;"
                    + " also call cluster(...), as in cluster(\"shop\")");
        }
    }

    /**
     * What {@link OwnNode} starts.
     *
     * @param settings named as in a node's configuration file
     * @param peers null unless the node is elastic
     * @param hasFreeAddress whether the peers have chosen the endpoint in the settings
     * @param seeds the endpoints of other instances, for the client
     */
    public record Plan(
            Map<String, String> settings,
            @Nullable Peers peers,
            boolean hasFreeAddress,
            List<String> seeds,
            @Nullable Consumer<AuditRecord> audit) {
        /** How the manager secures its connections, unless the application says it; null if the node has no TLS. */
        public @Nullable Tls clientTls() {
            String secret = settings.get(ElasticSettings.SECRET);
            if (secret != null) {
                return Tls.secret(secret);
            }
            String authorities = settings.get("tls.authorities");
            return authorities == null ? null : Tls.trusting(Path.of(authorities));
        }

        @Override
        public String toString() {
            return "a node with the settings " + settings.keySet(); // a value may be a secret
        }
    }
}
