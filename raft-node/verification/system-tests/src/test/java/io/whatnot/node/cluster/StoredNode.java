package io.whatnot.node.cluster;

import io.grpc.InsecureChannelCredentials;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.TrialAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a single node whose data folder is a test resource. A release and today's code both start with them.
 *
 * @param log memory or rocksdb
 * @param certificates the folder from {@link #issueCertificates}; null for a node without access control
 * @param endpoint for clients
 * @param etcd the port for etcd's clients; null for none
 */
record StoredNode(
        Path data,
        String log,
        @Nullable Path certificates,
        String endpoint,
        String listenRaft,
        @Nullable String etcd) {
    /** The data folder names the node by this endpoint. A single node never connects to it, so it listens elsewhere. */
    private static final String RAFT_ENDPOINT = "127.0.0.1:1";

    static StoredNode atFreePorts(Path data, String log, @Nullable Path certificates) throws IOException {
        List<String> free = FreePorts.endpoints(2);
        return new StoredNode(data, log, certificates, free.get(0), free.get(1), null);
    }

    /** A node with its log on disk, without access control, and with the port for etcd's clients. */
    static StoredNode withKeys(Path data) throws IOException {
        List<String> free = FreePorts.endpoints(3);
        return new StoredNode(data, "rocksdb", null, free.get(0), free.get(1), free.get(2));
    }

    EtcdCaller etcdCaller() {
        return new EtcdCaller(Objects.requireNonNull(etcd), InsecureChannelCredentials.create());
    }

    /** Certificates expire, so they are no test resources. */
    static void issueCertificates(Path folder) throws IOException {
        TrialAuthority authority = TrialAuthority.in(folder);
        authority.issueForNodes("node", "stored", List.of("127.0.0.1"), Duration.ofDays(1));
        authority.issueForClient(SampleData.ADMINISTRATOR, Duration.ofDays(1));
    }

    List<String> arguments() {
        List<String> arguments = new ArrayList<>(List.of(
                "--cluster=stored",
                "--node=n1",
                "--data=" + data,
                "--nodes=n1=" + endpoint + "/" + RAFT_ENDPOINT,
                "--listen.raft=" + listenRaft,
                "--raft.log=" + log,
                "--raft.electionTimeoutMillis=200",
                "--raft.snapshotEntries=" + SampleData.SNAPSHOT_ENTRIES));
        if (etcd != null) {
            arguments.add("--listen.etcd=" + etcd);
        }
        if (certificates != null) {
            arguments.addAll(List.of(
                    "--tls.certificate=" + certificates.resolve("node.pem"),
                    "--tls.key=" + certificates.resolve("node.key"),
                    "--tls.authorities=" + certificates.resolve("ca.pem"),
                    "--access.administrators=" + SampleData.ADMINISTRATOR));
        }
        return arguments;
    }
}
