package io.whatnot.node.config;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's configuration, whole and checked.
 *
 * @param cluster see {@link Setting}, as for the others
 * @param node the node's name
 * @param data its folder
 * @param listenClient where it listens for clients
 * @param listenRaft where it listens for other nodes
 * @param listenHttp where it serves health, metrics and the console; null: nowhere
 * @param nodes the founding nodes
 * @param tls how connections are encrypted; null: not at all
 * @param access who may do what; null: everybody may do everything
 * @param connectionsMax how many clients' connections there may be
 * @param queueLog whether every step of every queue is written to the log
 * @param electionTimeoutMillis as JRaft means it
 * @param electionDelayMillisMax as JRaft means it
 * @param snapshotEntries when a snapshot is due
 * @param snapshotBytes when a snapshot is due
 * @param logBytesMax when requests are refused
 * @param logOnDisk whether log and snapshots outlive the process
 * @param digestEntries when states are compared
 * @param autopilotDeadMillis when a learner takes the place of a voter; 0: never
 * @param gossip by whom the node finds the others; null: {@code nodes} names them
 * @param fresh whether the node is to forget what is in its folder
 * @param join whether it comes to a cluster that is there, as a new node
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
        boolean join) {
    /** Makes the list its own. */
    public NodeConfig {
        nodes = List.copyOf(nodes);
    }

    /** This node as the others know it, which is not always where it listens. */
    public Member self() {
        return nodes.stream()
                .filter(member -> member.id().equals(node))
                .findFirst()
                .orElseThrow();
    }

    /**
     * How the node finds others that it is not told of.
     *
     * @param seeds where nodes reach some of them; the first one founds the cluster
     * @param voters how many found it, and vote later
     */
    public record Gossip(List<String> seeds, int voters) {
        /** Makes the list its own. */
        public Gossip {
            seeds = List.copyOf(seeds);
        }
    }

    /**
     * The PEM files for TLS.
     *
     * @param certificate the node's own certificate
     * @param key its key
     * @param authorities the certificates of those who issue certificates of nodes and clients
     * @param clientsShow whether clients have to show a certificate
     */
    public record Tls(Path certificate, Path key, Path authorities, boolean clientsShow) {}

    /**
     * Access control.
     *
     * @param administrators the first users
     * @param passwordFile a file with their first password; null: they have certificates or tokens
     * @param jwt whose JSON Web Tokens are accepted; null: nobody's
     * @param auditLog where to write who does what; null: nowhere
     */
    public record Access(
            List<String> administrators,
            @Nullable Path passwordFile,
            @Nullable Jwt jwt,
            @Nullable Path auditLog) {
        /** Makes the list its own. */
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
