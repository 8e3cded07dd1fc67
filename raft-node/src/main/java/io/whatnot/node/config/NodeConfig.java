package io.whatnot.node.config;

import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.Endpoints;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node's complete and validated configuration. {@link Setting} describes each setting.
 *
 * @param cluster the cluster's name
 * @param node the node's name
 * @param data its folder
 * @param listenClient where it listens for clients
 * @param listenRaft where it listens for other nodes
 * @param listenHttp where it serves health, metrics and the console; null: nowhere
 * @param nodes the founding nodes
 * @param tls the files for TLS; null if there are none
 * @param secret the secret for TLS, instead of files; null if there is none
 * @param access the access control settings; null allows every client everything
 * @param connectionsMax the maximum number of client connections
 * @param queueLog whether every step of every queue is written to the log
 * @param electionTimeoutMillis JRaft's election timeout
 * @param electionDelayMillisMax JRaft's maximum random election delay
 * @param snapshotEntries the number of entries after which a snapshot is due
 * @param snapshotBytes the size of entries after which a snapshot is due
 * @param logBytesMax the log size above which requests are refused
 * @param logOnDisk whether log and snapshots outlive the process
 * @param digestEntries the number of entries after which nodes compare their states
 * @param autopilotDeadMillis how long a voter may be silent before a learner replaces it; 0: never replace it
 * @param gossip how the node discovers other nodes; null if {@code nodes} lists them
 * @param fresh whether the node discards the data in its folder
 * @param join whether the node joins an existing cluster as a new node
 * @param etcd the port for etcd's clients; null if it is off
 */
public record NodeConfig(
        String cluster,
        String node,
        Path data,
        String listenClient,
        String listenRaft,
        @Nullable String listenHttp,
        List<Member> nodes,
        @Nullable Tls tls,
        @Nullable ClusterSecret secret,
        @Nullable Access access,
        int connectionsMax,
        boolean queueLog,
        int electionTimeoutMillis,
        int electionDelayMillisMax,
        long snapshotEntries,
        long snapshotBytes,
        long logBytesMax,
        boolean logOnDisk,
        long digestEntries,
        long autopilotDeadMillis,
        @Nullable Gossip gossip,
        boolean fresh,
        boolean join,
        @Nullable Etcd etcd) {
    /** The most voters that a cluster can have. */
    public static final int VOTERS_MAX = 9;

    /** Copies the list. */
    public NodeConfig {
        nodes = List.copyOf(nodes);
    }

    /** Returns this node with its advertised endpoints, which may differ from its listen addresses. */
    public Member self() {
        return nodes.stream()
                .filter(member -> member.id().equals(node))
                .findFirst()
                .orElseThrow();
    }

    /** Says if the other nodes can't reach this one, because its own name is a loopback address here. Resolves host names. */
    public Optional<String> loopbackWarning() {
        boolean isHidden = listenRaft.equals(self().raft())
                && Endpoints.isLoopback(listenRaft)
                && nodes.stream().map(Member::raft).anyMatch(other -> !Endpoints.isLoopback(other));
        return isHidden
                ? Optional.of(
                        "this node's endpoint " + listenRaft + " resolves to the loopback address "
                                + Endpoints.address(listenRaft).getAddress().getHostAddress()
                                + ", so other machines can't reach it. Correct the name in /etc/hosts, or set listen.client and listen.raft to 0.0.0.0:PORT")
                : Optional.empty();
    }

    /** Whether this node can be the whole cluster. Other nodes may still join it later. */
    public boolean isAlone() {
        return isAlone(nodes, gossip);
    }

    static boolean isAlone(List<Member> nodes, @Nullable Gossip gossip) {
        return nodes.size() <= 1 && (gossip == null || gossip.voters == 1);
    }

    /**
     * Settings for discovering other nodes by gossip.
     *
     * @param seeds the Raft endpoints of some nodes; the first seed bootstraps the cluster
     * @param voters the number of voters, at bootstrap and later
     */
    public record Gossip(List<String> seeds, int voters) {
        /** Copies the list. */
        public Gossip {
            seeds = List.copyOf(seeds);
        }
    }

    /**
     * The port for etcd's clients.
     *
     * @param listen where the node listens, {@code host:port}
     * @param url where clients reach it, such as {@code https://n1.example:2379}
     * @param namespace the key namespace that it serves
     */
    public record Etcd(String listen, String url, String namespace) {}

    /**
     * The PEM files for TLS.
     *
     * @param certificate the node's own certificate
     * @param key its key
     * @param authorities the certificates of the authorities for nodes and clients
     * @param clientsShow whether clients must present a certificate
     */
    public record Tls(Path certificate, Path key, Path authorities, boolean clientsShow) {}

    /**
     * Access control.
     *
     * @param administrators the first users
     * @param passwordFile a file with their first password; null: they have certificates or tokens
     * @param jwt which JSON Web Tokens are accepted; null accepts none
     * @param auditLog the audit log file; null disables it
     */
    public record Access(
            List<String> administrators,
            @Nullable Path passwordFile,
            @Nullable Jwt jwt,
            @Nullable Path auditLog) {
        /** Copies the list. */
        public Access {
            administrators = List.copyOf(administrators);
        }
    }

    /**
     * JSON Web Tokens that are accepted.
     *
     * @param keys a file with the public keys of their issuer
     * @param issuer their claim iss
     * @param audience their claim aud
     */
    public record Jwt(Path keys, String issuer, String audience) {}

    /**
     * One of the founding nodes.
     *
     * @param id its name
     * @param client where clients reach it, {@code host:port}
     * @param raft where other nodes reach it, {@code host:port}
     */
    public record Member(String id, String client, String raft) {}
}
