package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Writes the test resources of a release with the release's own jars: data folders, reports, an export, backups, the record of an
 * elastic cluster, and the output of its program and script. {@code scripts/checks/compatibility --record} runs it.
 */
final class ReleaseRecorder {
    private final Release release;
    private final Path work;
    private final Path recorded;

    private ReleaseRecorder(Release release, Path work) {
        this.release = release;
        this.work = work;
        this.recorded = release.recorded("");
    }

    /** The only argument is the commit of the release. */
    public static void main(String[] arguments) throws Exception {
        Path work = Files.createTempDirectory("whatnot-record");
        ReleaseRecorder recorder = new ReleaseRecorder(new Release(arguments[0]), work);
        delete(recorder.recorded);
        Files.createDirectories(recorder.recorded);
        StoredNode.issueCertificates(work);
        recorder.recordData("memory");
        recorder.recordData("rocksdb");
        recorder.recordBacklog();
        recorder.recordPrograms();
        Path service = new UserPrograms(recorder.release, work).compileService();
        recorder.recordKeysAndCaches();
        recorder.recordElasticRecord(service);
        recorder.recordTableOfPeers(service);
        delete(work);
        System.out.println(
                "Wrote " + recorder.recorded + ". Read the files *.out and *.report before you commit them.");
    }

    private void recordData(String log) throws Exception {
        Path certificates = work;
        Path data = work.resolve(log);
        // After a start that loses its log, neither the term nor the epoch has the value of a new folder.
        StoredNode earlier = StoredNode.atFreePorts(data, "memory", certificates);
        try (NodeProcess process = start(earlier);
                NamespaceManager client = SampleData.client(certificates).connect(earlier.endpoint())) {
            client.namespaces();
            assertThat(process.terminate()).isZero();
        }
        StoredNode node = StoredNode.atFreePorts(data, log, certificates);
        try (NodeProcess process = start(node)) {
            List<String> command = new ArrayList<>(UserPrograms.java(
                    release.jars().clientClassPath() + File.pathSeparator + Jars.TEST_CLASSES,
                    SampleData.class.getName()));
            command.addAll(List.of(node.endpoint(), log, data.toString(), recorded.toString()));
            if (certificates != null) {
                command.add(certificates.toString());
            }
            assertThat(new UserPrograms(release, work).run(command, Map.of())).isEqualTo("exit code 0\n");
            assertThat(process.terminate()).isZero();
        }
        keep(data, recorded.resolve(log));
    }

    private void recordBacklog() throws Exception {
        List<String> command = UserPrograms.java(
                release.jars().clientClassPath() + File.pathSeparator + Jars.TEST_CLASSES,
                SampleBacklog.class.getName(),
                recorded.resolve("backlog").toString());
        assertThat(new UserPrograms(release, work).run(command, Map.of())).isEqualTo("exit code 0\n");
    }

    /** Keys, cached leases and the elements of a cache, each in the snapshot and in the log. */
    private void recordKeysAndCaches() throws Exception {
        Path data = work.resolve("keys");
        StoredNode node = StoredNode.withKeys(data);
        try (NodeProcess process = start(node);
                EtcdCaller etcd = node.etcdCaller();
                ServiceProcess caching = startCachingClient(node);
                NamespaceManager client =
                        SampleData.client(null).name("recorder").connect(node.endpoint())) {
            SampleKeys keys = new SampleKeys(etcd);
            await().atMost(Duration.ofMinutes(2)).ignoreExceptions().untilAsserted(keys::compact);
            keys.store("/in-snapshot/");
            caching.ask("invalidate 0");
            publish(caching, client);
            putLastingMessage(client, "/in-snapshot/topic");
            caching.ask("write 0 first");
            caching.ask("read 3");
            while (client.nodes().get(0).appliedIndex() < SampleData.SNAPSHOT_ENTRIES) {
                client.admin().deadlockBreak("shop", false);
            }
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> SampleData.hasSnapshot(data.resolve("raft-log/snapshots")));
            caching.ask("write 1 second");
            caching.ask("count");
            keys.store("in-log/");
            putLastingMessage(client, "/in-log/topic");
            publish(caching, client);
            caching.ask("invalidate 1");
            caching.ask("create");
            caching.ask("add 1 code");
            caching.ask("raise-and-stall 1"); // leaves a mark

            List<String> backup = UserPrograms.java(
                    release.jars().clientClassPath(),
                    "io.whatnot.cli.Whatnot",
                    "-c",
                    node.endpoint(),
                    "backup",
                    "--file",
                    recorded.resolve("keys-backup.jsonl").toString());
            assertThat(new UserPrograms(release, work).run(backup, Map.of())).endsWith("exit code 0\n");
            Files.write(recorded.resolve("keys.report"), StateReport.withKeys(client, keys));
            assertThat(process.terminate()).isZero();
        }
        keep(data, recorded.resolve("keys"));
    }

    private ServiceProcess startCachingClient(StoredNode node) throws IOException {
        Path classes = new UserPrograms(release, work).compileAllInOneService();
        return ServiceProcess.allInOneClient(release.jars(), classes, node.endpoint(), work, SampleData.SESSION_TTL);
    }

    /** Waits until the message has expired, so that the report does not depend on the time. The log keeps it. */
    private static void publish(ServiceProcess publisher, NamespaceManager client) throws IOException {
        publisher.ask("publish message");
        await().atMost(Duration.ofMinutes(2))
                .until(() -> client.namespace("shop").get("/news/topic-message").isEmpty());
    }

    /** A message that outlasts the recording, and so do its temporary parents. */
    private void putLastingMessage(NamespaceManager client, String topic) throws InterruptedException {
        client.namespace("shop")
                .put(topic + "/topic-message", Value.of("lasting"), Put.with().ttl(Duration.ofDays(1)));
    }

    /** The record that a crashed instance leaves. Its tokens are far ahead of the clock, so only the record knows them. */
    private void recordElasticRecord(Path service) throws Exception {
        Path folder = Files.createDirectories(work.resolve("elastic"));
        try (ServiceProcess instance =
                ServiceProcess.elastic(release.jars(), service, folder, SampleData.SESSION_TTL)) {
            report(instance, "elastic.report");
        }
        String withTag = Files.readString(folder.resolve("shop.record"));
        Files.writeString(recorded.resolve("elastic.record"), withTag.substring(withTag.indexOf('\n') + 1));
    }

    /** The same in a database, with a fence, the record's stamp, and the instance's row with its certificate. */
    private void recordTableOfPeers(Path service) throws Exception {
        try (PeersDatabase database = new PeersDatabase()) {
            try (ServiceProcess instance =
                    ServiceProcess.withDatabase(release.jars(), service, database, work, SampleData.SESSION_TTL)) {
                report(instance, "peers.report");
            }
            Files.write(recorded.resolve("peers.sql"), database.dump());
        }
    }

    private void report(ServiceProcess instance, String file) throws IOException {
        instance.ask("tokens " + Revision.startOf(400_000));
        String token = instance.ask("count").get(1);
        Files.write(
                recorded.resolve(file),
                List.of("token " + token, "clusterId " + instance.ask("status").get(0)));
    }

    private NodeProcess start(StoredNode node) throws IOException {
        Path log = Files.createTempFile(work, "node", ".log");
        NodeProcess process =
                NodeProcess.start(log, NodeProcess.class, release.jars().nodeFlags(), node.arguments());
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(process.output()).contains("serves clients at"));
        return process;
    }

    /** Copies a data folder without RocksDB's diagnostic log, which names this machine. */
    private void keep(Path data, Path copy) throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                String name = file.getFileName().toString();
                if (!name.startsWith("LOG")) {
                    assertThat(name)
                            .as("a table of RocksDB has the host's name")
                            .doesNotEndWith(".sst");
                    assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .as(name)
                            .doesNotContain(work.toString());
                    Path target = copy.resolve(data.relativize(file));
                    Files.createDirectories(target.getParent());
                    Files.copy(file, target);
                }
            }
        }
    }

    private void recordPrograms() throws Exception {
        Jars jars = release.jars();
        Path forProgram = work.resolve("program");
        try (ProcessCluster node = ProcessCluster.start(forProgram, 1, jars.nodeFlags())) {
            String output = new UserPrograms(release, forProgram).runProgram(jars, node.endpoint(0));
            Files.writeString(release.recorded("program.out"), output);
            assertThat(output).endsWith("exit code 0\n");
        }
        Path forScript = work.resolve("script");
        try (ProcessCluster node = ProcessCluster.start(forScript, 1, jars.nodeFlags())) {
            String output = new UserPrograms(release, forScript).runScript(jars, node.endpoint(0));
            Files.writeString(release.recorded("script.out"), output);
            assertThat(output).endsWith("exit code 0\n");
        }
    }

    private static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> all = Files.walk(folder)) {
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }
}
