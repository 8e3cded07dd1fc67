package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.wire.GrpcWire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a process that can't be a node says: which input, which rule, what to do about it; and how it ends. */
@Timeout(60)
@StartsProcesses
final class NodeStartTest {
    private static final int COULD_NOT_START = 1;
    private static final int WRONG_CONFIGURATION = 2;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final List<NodeProcess> started = new ArrayList<>();

    @SuppressWarnings("NullAway.Init")
    private String client;

    @SuppressWarnings("NullAway.Init")
    private String raft;

    @BeforeEach
    void choosePorts() throws IOException {
        List<String> endpoints = FreePorts.endpoints(2);
        client = endpoints.get(0);
        raft = endpoints.get(1);
    }

    @AfterEach
    void stop() {
        started.forEach(NodeProcess::close);
    }

    @Test
    void aTakenPortForClientsIsNamedWithTheSettingToChange() throws Exception {
        try (ServerSocket taken = listen(client)) {
            assertThat(taken.isBound()).isTrue();
            NodeProcess node = start(data("data"));
            assertThat(node.awaitExit()).isEqualTo(COULD_NOT_START);
            assertThat(node.output())
                    .contains("the node can't start: can't listen for clients at " + client, "in use")
                    .contains("Is another node running there? Set listen.client to a free address of this machine");
        }
    }

    @Test
    void aTakenPortForNodesIsNamedWithTheSettingToChange() throws Exception {
        try (ServerSocket taken = listen(raft)) {
            assertThat(taken.isBound()).isTrue();
            NodeProcess node = start(data("data"));
            assertThat(node.awaitExit()).isEqualTo(COULD_NOT_START);
            assertThat(node.output())
                    .contains("the node can't start: can't listen for other nodes at " + raft, "in use")
                    .contains("Is another node running there? Set listen.raft to a free address of this machine");
        }
    }

    @Test
    @Tag("slow")
    void aWrongLogLevelIsNamedWithItsFileAndARightOneIsUsed() throws Exception {
        Path levels = folder.resolve("log.properties");
        String config = "--config=" + Files.writeString(folder.resolve("node.yaml"), "cluster: test\n");
        Files.writeString(levels, "root=loud");
        NodeProcess wrong = start(data("data"), config);
        assertThat(wrong.awaitExit()).isEqualTo(WRONG_CONFIGURATION);
        assertThat(wrong.output()).startsWith(levels + ": the level of root is \"loud\"; write one of trace, ");

        Files.writeString(levels, "root=info\nio.whatnot.node.NodeMain=off");
        NodeProcess node = start(data("data"), config);
        awaitServing();
        assertThat(node.terminate()).isZero();
        assertThat(node.output()).contains("This node is the leader").doesNotContain("NodeMain");
    }

    @Test
    void aFileWhereTheDataFolderShouldBeIsNamedWithTheSettingToChange() throws Exception {
        Path file = Files.writeString(folder.resolve("file"), "not a folder");
        NodeProcess node = start(data("file"));
        assertThat(node.awaitExit()).isEqualTo(COULD_NOT_START);
        assertThat(node.output())
                .contains("the node can't start: the data folder " + file + " can't be created")
                .contains("Set data to a folder that this user may write to");
        assertThat(file).hasContent("not a folder");
    }

    @Test
    void aDataFolderThatCannotBeWrittenToIsNamedWithTheSettingToChange() throws Exception {
        // Nobody may write there, not even the superuser.
        NodeProcess node = start("--data=/proc/self");
        assertThat(node.awaitExit()).isEqualTo(COULD_NOT_START);
        assertThat(node.output())
                .contains("the node can't start: the data folder /proc/self is not writable")
                .contains("set data to another folder");
    }

    @Test
    void metadataThatIsNoFileIsNamedWithWhatToDo() throws Exception {
        Path metadata = Files.createDirectories(folder.resolve("data").resolve("raft-metadata"));
        NodeProcess node = start(data("data"));
        assertThat(node.awaitExit()).isEqualTo(COULD_NOT_START);
        assertThat(node.output())
                .contains("the node can't start: " + metadata + " can't be read: Is a directory")
                .contains("Make it readable for this user");
    }

    @Test
    void whatCannotBeRemovedForAFreshStartIsNamedWithWhatToDo() throws Exception {
        Path metadata = Files.createDirectories(folder.resolve("data").resolve("raft-metadata"));
        Files.writeString(metadata.resolve("file"), "so it is not empty");
        NodeProcess node = start(data("data"), "--fresh");
        assertThat(node.awaitExit()).isEqualTo(COULD_NOT_START);
        assertThat(node.output())
                .contains("the files of an earlier run can't be deleted from the data folder " + folder.resolve("data"))
                .contains(metadata.toString(), "set data to another folder");
    }

    @Test
    @Tag("slow")
    void damagedMetadataAreNamedWithWhatToDo() throws Exception {
        NodeProcess node = start(data("data"));
        awaitServing();
        node.kill();
        Path metadata = folder.resolve("data").resolve("raft-metadata");
        Files.writeString(metadata, Files.readString(metadata).replace("term=", "term=9"));

        NodeProcess again = start(data("data"));
        assertThat(again.awaitExit()).isEqualTo(COULD_NOT_START);
        assertThat(again.output())
                .contains("the node can't start: " + metadata + " is damaged: its checksum is wrong or missing")
                .contains("add it again under a new name");
    }

    @Test
    @Tag("slow")
    void aDataFolderOfAnotherClusterIsNamedWithBothAndLeftAsItIs() throws Exception {
        NodeProcess node = start(data("data"));
        awaitServing();
        node.kill();
        Path metadata = folder.resolve("data").resolve("raft-metadata");
        String before = Files.readString(metadata);

        NodeProcess again = start(data("data"), "--cluster=another");
        assertThat(again.awaitExit()).isEqualTo(COULD_NOT_START);
        assertThat(again.output())
                .contains("belongs to node n1 of cluster test, but this is node n1 of cluster another")
                .contains("Set data to this node's own folder");
        assertThat(metadata).hasContent(before);
    }

    @Test
    @Tag("slow")
    void nodesOfAnotherClusterAreNotTalkedToAndTheRefusalIsInTheLog() throws Exception {
        List<String> endpoints = FreePorts.endpoints(2);
        String nodes = "--nodes=n1=" + client + "/" + raft + ",n2=" + endpoints.get(0) + "/" + endpoints.get(1);
        NodeProcess one = start(data("one"), nodes);
        NodeProcess two = start(data("two"), nodes, "--node=n2", "--cluster=another");
        await().atMost(Duration.ofSeconds(30))
                .until(() -> (one.output() + two.output()).contains("another")
                        && (one.output() + two.output()).contains("WARN"));
        try (GrpcWire wire = Wires.plain()) {
            assertThat(wire.status(client).join().getRole()).isNotIn("leader", "follower");
            assertThat(wire.status(endpoints.get(0)).join().getRole()).isNotIn("leader", "follower");
        }
    }

    @Test
    void everythingThatIsWrongWithAConfigurationIsListedAtOnceWithWhereAndWhatToDo() throws Exception {
        Path file = folder.resolve("node.yaml");
        Files.writeString(file, """
            cluster: "my cluster"
            node: n9
            data: /nowhere
            raft:
              electionTimeoutMilis: 500
              snapshotEntries: many
            nodes:
              - {id: n1, client: "127.0.0.1:7400", raft: "127.0.0.1:7400"}
            """);
        NodeProcess node = begin("--config=" + file, "--listen.client=nowhere");
        assertThat(node.awaitExit()).isEqualTo(WRONG_CONFIGURATION);
        assertThat(node.output())
                .contains("the configuration has 6 problems:")
                .contains(file + ":1: cluster is \"my cluster\"; a name has 1 to 63 characters of")
                .contains(file + ":2: node is \"n9\", but nodes has only [n1]; use one of these names, or add the node"
                        + " there")
                .contains(file + ":5: raft.electionTimeoutMilis is an unknown setting; did you mean"
                        + " raft.electionTimeoutMillis?")
                .contains(file + ":6: raft.snapshotEntries is \"many\"; write a whole number of entries from 100 to")
                .contains(file + ":8: node n1: 127.0.0.1:7400 is already used by another endpoint under nodes")
                .contains("flag --listen.client: listen.client: \"nowhere\" is not an endpoint: write host:port");
    }

    @Test
    void withoutAnyConfigurationWhatIsMissingIsListed() throws Exception {
        NodeProcess node = begin();
        assertThat(node.awaitExit()).isEqualTo(WRONG_CONFIGURATION);
        assertThat(node.output())
                .contains("the configuration has 3 problems:")
                .contains("node is not set", "data is not set", "nodes is not set")
                .contains("Set it in the file, by --data=... or by WHATNOT_DATA");
    }

    @Test
    void aConfigurationFileThatIsNotThereIsNamed() throws Exception {
        NodeProcess node = begin("--config=" + folder.resolve("none.yaml"));
        assertThat(node.awaitExit()).isEqualTo(WRONG_CONFIGURATION);
        assertThat(node.output())
                .contains(folder.resolve("none.yaml") + " does not exist", "set the right file with --config=");
    }

    /** A hash takes over a second in a JVM that has just started. */
    @Test
    void aStartingNodeHashesNoPassword() throws Exception {
        List<String> arguments =
                List.of("--cluster=test", "--node=n1", "--nodes=n1=" + client + "/" + raft, data("data"));
        NodeProcess node =
                NodeProcess.start(folder.resolve("log"), NodeProcess.class, List.of("-verbose:class"), arguments);
        started.add(node);
        awaitServing();

        assertThat(node.output().lines().filter(line -> line.contains("PasswordHash ") || line.contains("PBKDF2")))
                .singleElement()
                .asString()
                .contains("PasswordHash");
    }

    @Test
    @Tag("slow")
    void missingFilesAreAWrongConfigurationForTheCheckAndForAStart() throws Exception {
        for (String mode : List.of("--check", "--fresh")) {
            NodeProcess node = start(
                    data("data"), mode, "--tls.certificate=no.pem", "--tls.key=no.key", "--tls.authorities=no-ca.pem");

            assertThat(node.awaitExit()).isEqualTo(WRONG_CONFIGURATION);
            assertThat(node.output()).contains("has 3 problems", "tls.key: no.key: no such file");
            assertThat(folder.resolve("data")).doesNotExist();
        }
    }

    /** Both nodes are needed for a write, and each end of each connection shows the certificate. */
    @ParameterizedTest
    @Tag("thorough")
    @Timeout(330)
    @CsvSource({"rsa.pem, rsa-pkcs1.key", "ec.pem, ec-parameters.key", "ed25519.pem, ed25519.key"})
    void nodesAndClientsWorkWithTheKeysThatOpensslWrites(String certificateName, String keyName) throws Exception {
        Path certificate = Path.of("../../../core/src/test/resources/pem", certificateName);
        Path key = certificate.resolveSibling(keyName);
        List<String> second = FreePorts.endpoints(2);
        for (String name : List.of("n1", "n2")) {
            start(
                    data(name),
                    "--node=" + name,
                    "--nodes=n1=" + client + "/" + raft + ",n2=" + second.get(0) + "/" + second.get(1),
                    "--tls.certificate=" + certificate,
                    "--tls.key=" + key,
                    "--tls.authorities=" + certificate,
                    "--tls.clients=required");
        }
        // The client has its own process, because the native TLS library of this one accepts no Ed25519 key.
        NodeProcess writer = NodeProcess.start(
                folder.resolve("writer"),
                Writer.class,
                List.of("-Dio.netty.handler.ssl.noOpenSsl=true"),
                List.of(client, certificate.toString(), key.toString()));
        started.add(writer);

        await().atMost(Duration.ofMinutes(5)).until(() -> !writer.isAlive());
        assertThat(writer.awaitExit()).as(writer.output()).isZero();
    }

    /** Writes one element. Its arguments are an endpoint, a certificate that is also the authority, and a key. */
    static final class Writer {
        private Writer() {}

        public static void main(String[] arguments) throws InterruptedException {
            Path certificate = Path.of(arguments[1]);
            try (NamespaceManager manager = NamespaceManager.builder()
                    .tls(Tls.trusting(certificate).showing(certificate, Path.of(arguments[2])))
                    .requestTimeout(Duration.ofMinutes(4))
                    .connect(arguments[0])) {
                manager.namespace("n").put("/a", Value.of("1"));
            }
        }
    }

    @Test
    void aNodeThatIsAskedToStopWhileItStartsExitsWithZero() throws Exception {
        NodeProcess node = start(data("data"));
        await().pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofSeconds(30))
                .until(() -> Files.exists(folder.resolve("data")));

        assertThat(node.terminate()).as(node.output()).isZero();
        assertThat(node.output()).contains("the node has stopped").doesNotContain("ERROR");
    }

    /** PackageTest runs it. */
    @Test
    void theServiceUnitAndThePageForOperatorsStartANodeByTheSameCommand() throws Exception {
        Path root = Path.of("../../..");
        String command = Files.readString(root.resolve("conf").resolve("whatnot.service"))
                .lines()
                .filter(line -> line.startsWith("ExecStart="))
                .map(line -> line.replace("ExecStart=", ""))
                .findFirst()
                .orElseThrow();

        assertThat(Files.readString(root.resolve("docs/servers/operations.md"))).contains("\n" + command + "\n");
    }

    // ---- words of the stories above

    private String data(String name) {
        return "--data=" + folder.resolve(name);
    }

    /** With what is needed, unless it is said otherwise. */
    private NodeProcess start(String... arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of("--cluster=test", "--node=n1", "--nodes=n1=" + client + "/" + raft));
        all.addAll(Arrays.asList(arguments));
        return begin(all.toArray(String[]::new));
    }

    private NodeProcess begin(String... arguments) throws IOException {
        NodeProcess process = NodeProcess.start(folder.resolve("log" + started.size()), Arrays.asList(arguments));
        started.add(process);
        return process;
    }

    private void awaitServing() {
        try (GrpcWire wire = Wires.plain()) {
            await().until(() -> wire.status(client)
                    .handle((status, failure) -> failure == null ? status : V1.StatusReply.getDefaultInstance())
                    .join()
                    .getRole()
                    .equals("leader"));
        }
    }

    private static ServerSocket listen(String endpoint) throws IOException {
        ServerSocket socket = new ServerSocket();
        int colon = endpoint.lastIndexOf(':');
        socket.bind(
                new InetSocketAddress(endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1))));
        return socket;
    }
}
