package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.BytesValue;
import com.google.protobuf.TextFormat;
import io.whatnot.cache.CoherentCache;
import io.whatnot.client.Credentials;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.client.Peers;
import io.whatnot.client.Put;
import io.whatnot.client.Tls;
import io.whatnot.client.internal.peers.JdbcDirectory;
import io.whatnot.client.internal.peers.JdbcPeers;
import io.whatnot.client.internal.peers.PeersContext;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ClusterCommand.ResolveWaits;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.image.ImageReader;
import io.whatnot.core.state.image.ImageWriter;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.node.WhatnotNode;
import io.whatnot.node.config.ConfigReader;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.raft.v1.ElasticMessages.StoredRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import java.util.zip.GZIPInputStream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.helpers.NOPLogger;

/** Today's code opens what each release stored, and finds what the release itself reported; see {@link ReleaseRecorder}. */
@Timeout(600)
@SuppressWarnings("NullAway.Init")
final class StoredDataTest {
    private static final String ALL = "io.whatnot.node.cluster.Release#all";
    private static final String WITH_BACKUPS = "io.whatnot.node.cluster.Release#withAccessControl";
    private static final String FROM_LEVEL_TWELVE = "io.whatnot.node.cluster.Release#fromLevelTwelve";
    private static final String FROM_LEVEL_FIFTEEN = "io.whatnot.node.cluster.Release#fromLevelFifteen";

    private static final Duration ALMOST_THE_SESSION_TTL = SampleData.SESSION_TTL.minusMinutes(5);

    @TempDir
    private static Path certificates;

    @TempDir
    private Path data;

    private final Queue<String> fatal = new ConcurrentLinkedQueue<>();
    private StoredNode settings;

    @BeforeAll
    static void issueCertificates() throws IOException {
        StoredNode.issueCertificates(certificates);
    }

    @AfterEach
    void noNodeHasStopped() {
        assertThat(fatal).isEmpty();
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void aFolderWithASnapshotAndALogOpensWhole(Release release) throws Exception {
        List<String> then = Files.readAllLines(release.recorded("rocksdb.report"));
        copy(release.recorded("rocksdb"));

        try (WhatnotNode node = start(release, "rocksdb");
                NamespaceManager client = connect()) {
            awaitRaise(node);
            List<String> now = StateReport.of(client, release.hasAccessControl());

            assertSameFacts(withoutTermAndSettings(now), withoutTermAndSettings(raised(then)));
            assertThat(now).containsAll(StateReport.only(then, "setting"));
            assertThat(node.status().getTerm()).isGreaterThan(StateReport.number(then, "term"));
            assertThat(client.namespace(SampleData.IN_LOG)
                            .put("/config/mode", Value.of("third"))
                            .version())
                    .isEqualTo(3);
            assertThatThePasswordWorks(release);
            if (release.hasLevelFifteen()) {
                for (String namespace : List.of(SampleData.IN_SNAPSHOT, SampleData.IN_LOG)) {
                    assertThat(client.namespace(namespace).children("/unique"))
                            .extracting(child -> child.ttlMillis() != 0, child -> child.ephemeralSession() != 0)
                            .containsExactly(tuple(true, false), tuple(false, true));
                }
            }
        }
    }

    /** This covers what no read shows: deadlines, tokens, secrets and kept answers. */
    @ParameterizedTest
    @MethodSource(ALL)
    void theImageOfASnapshotKeepsEveryByte(Release release) throws IOException {
        assertThat(readAndWriteImage(release.recorded("rocksdb")).elements().namespaces())
                .containsExactly(SampleData.IN_SNAPSHOT);
        if (release.hasLevelTwelve()) {
            assertThat(readAndWriteImage(release.recorded("keys")).keys().space("etcd"))
                    .isNotNull();
        }
    }

    private static State readAndWriteImage(Path folder) throws IOException {
        List<Path> images;
        try (Stream<Path> files = Files.walk(folder)) {
            images = files.filter(file -> file.endsWith("image")).toList();
        }
        assertThat(images).hasSize(1);
        byte[] image = Files.readAllBytes(images.get(0));

        State state = ImageReader.read(new ByteArrayInputStream(image));

        assertThat(imageOf(state))
                .withFailMessage("today's code reads and writes %s, and the bytes change", images.get(0))
                .isEqualTo(image);
        return state;
    }

    private static byte[] imageOf(State state) throws IOException {
        ByteArrayOutputStream image = new ByteArrayOutputStream();
        ImageWriter.write(state, image);
        return image.toByteArray();
    }

    @ParameterizedTest
    @MethodSource(FROM_LEVEL_FIFTEEN)
    void theBacklogOfAnImageAndTheEntriesAfterItGiveTheSameState(Release release) throws IOException {
        byte[] first = ofBacklog(release, SampleBacklog.FIRST_IMAGE);
        State state = ImageReader.read(new ByteArrayInputStream(first));
        assertThat(state.locks().backlog().progress()).isPositive();
        assertThat(state.elements().countBelow("shop", AbsolutePath.parse("/kept")))
                .as("the ephemeral elements whose session has ended")
                .isPositive();
        assertThat(Arrays.mismatch(imageOf(state), first)).isEqualTo(-1);

        NamespaceStateMachine machine = new NamespaceStateMachine();
        machine.restore(state);
        List<Command> commands = new ArrayList<>();
        InputStream entries = new ByteArrayInputStream(ofBacklog(release, SampleBacklog.ENTRIES));
        while (entries.available() > 0) {
            Entry entry =
                    EntryCodec.decode(BytesValue.parseDelimitedFrom(entries).getValue());
            machine.apply(entry);
            entry.requests().forEach(request -> commands.add(request.command()));
        }

        assertThat(commands)
                .anyMatch(it ->
                        it instanceof ResolveWaits found && !found.deadlocks().isEmpty())
                .anyMatch(it ->
                        it instanceof ResolveWaits found && !found.overtakers().isEmpty())
                .anyMatch(it -> it instanceof AdminCommand.Revoke revoke && revoke.onlyWaiting());
        assertThat(Arrays.mismatch(imageOf(machine.state()), ofBacklog(release, SampleBacklog.LAST_IMAGE)))
                .as("the first byte in which today's image differs from that of the release")
                .isEqualTo(-1);
    }

    private static byte[] ofBacklog(Release release, String file) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(release.recorded("backlog/" + file)))) {
            return in.readAllBytes();
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void aFolderOfALogInMemoryKeepsTermEpochLongestTtlAndUsers(Release release) throws Exception {
        List<String> then = Files.readAllLines(release.recorded("memory.report"));
        copy(release.recorded("memory"));

        try (WhatnotNode node = start(release, "memory");
                NamespaceManager client = connect()) {
            List<String> now = StateReport.of(client, release.hasAccessControl());

            assertThat(StateReport.number(now, "term")).isGreaterThan(StateReport.number(then, "term"));
            assertThat(StateReport.number(now, "epoch")).isGreaterThan(StateReport.number(then, "epoch"));
            assertThat(Duration.ofMillis(node.engine().state().recoveringUntilMillis()))
                    .as("the node grants no lock while a lost session may still hold it")
                    .isGreaterThanOrEqualTo(SampleData.SESSION_TTL);
            assertSameFacts(
                    StateReport.only(now, "role", "user", "password"),
                    StateReport.only(then, "role", "user", "password"));
            assertThatThePasswordWorks(release);
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void anExportImportsWhole(Release release) throws Exception {
        List<String> then = Files.readAllLines(release.recorded("rocksdb.report"));

        try (NamespaceManager client = NamespaceManager.local();
                InputStream export = Files.newInputStream(release.recorded("export.jsonl"))) {
            client.namespace(SampleData.IN_LOG).importFrom(export);

            List<String> exported = then.stream()
                    .filter(line -> line.startsWith("element " + SampleData.IN_LOG + ":"))
                    .toList();
            assertThat(exported).isNotEmpty();
            assertSameFacts(StateReport.only(StateReport.of(client, false), "element"), exported);
        }
    }

    @ParameterizedTest
    @MethodSource(WITH_BACKUPS)
    @SuppressWarnings("try") // the client uses the node
    void aBackupRestoresWhole(Release release) throws Exception {
        List<String> then = Files.readAllLines(release.recorded("rocksdb.report"));
        String[] inABackup = {"namespace", "element", "policy", "pool", "role", "user"};

        try (WhatnotNode node = start(release, "memory");
                NamespaceManager client = connect()) {
            client.admin().restore(release.recorded("backup.jsonl"));

            List<String> now = StateReport.of(client, true);
            assertSameFacts(StateReport.only(now, inABackup), StateReport.only(then, inABackup));
            assertThat(now).containsAll(StateReport.only(then, "setting"));
        }
    }

    @ParameterizedTest
    @MethodSource(FROM_LEVEL_TWELVE)
    @SuppressWarnings("try") // the clients use the node
    void keysTheirHistoryCachedLeasesAndTheNotesOfCachesOpenWhole(Release release) throws Exception {
        List<String> then = Files.readAllLines(release.recorded("keys.report"));
        assertThat(StateReport.only(then, "caching")).anyMatch(line -> line.endsWith(" CACHED"));
        assertThat(StateReport.only(then, "element")).anyMatch(line -> line.contains("coherent-cache/"));
        if (release.hasLevelThirteen()) {
            assertThat(StateReport.only(then, "ephemeral"))
                    .as("the cache's writer")
                    .anyMatch(line -> line.contains("/rows/"));
        }
        copy(release.recorded("keys"));

        try (WhatnotNode node = start(StoredNode.withKeys(data));
                NamespaceManager client = connect();
                EtcdCaller etcd = settings.etcdCaller()) {
            awaitRaise(node);
            assertSameFacts(
                    withoutTermAndSettings(StateReport.withKeys(client, new SampleKeys(etcd))),
                    withoutTermAndSettings(raised(then)));
        }
    }

    /** The test above opens these elements. This one checks that they mean the same to today's code. */
    @ParameterizedTest
    @MethodSource("io.whatnot.node.cluster.Release#withAllInOne")
    void theSubscriptionsHashesAndMarksOfCachesKeepTheirMeaning(Release release) throws Exception {
        List<String> then = Files.readAllLines(release.recorded("keys.report"));
        assertThat(then).anyMatch(line -> line.contains("label=" + CachePaths.subscriberLabel(2_500)));
        assertThat(then.stream().anyMatch(line -> line.startsWith("element shop:/news ")))
                .as("the parent of a message that has expired")
                .isEqualTo(!release.hasLevelFourteen());
        byte[] mark = valueIn(then, CachePaths.of("shop", "/hibernate").resolve(CachePaths.MARKS));
        assertThat(CacheKeys.decode(ByteBuffer.wrap(mark)).encode())
                .isEqualTo(mark)
                .isNotEqualTo(CacheKeys.ALL.encode());

        AbsolutePath writers = CachePaths.of("shop", "/rows").resolve(CachePaths.WRITERS);
        try (NamespaceManager client = NamespaceManager.local()) {
            CoherentCache<Integer, String> cache =
                    CoherentCache.in(client.namespace("shop"), "/rows").build();
            try (CoherentCache.Change change = cache.announceChange()) {
                change.known().get();
                cache.invalidate(1);

                assertThat(valueIn(StateReport.of(client, false), writers)).isEqualTo(valueIn(then, writers));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("io.whatnot.node.cluster.Release#fromLevelFourteen")
    @SuppressWarnings("try") // the client uses the node
    void theTemporaryParentsOfAMessageStillEndWithIt(Release release) throws Exception {
        copy(release.recorded("keys"));

        try (WhatnotNode node = start(StoredNode.withKeys(data));
                NamespaceManager client = connect()) {
            Namespace shop = client.namespace("shop");
            for (String parent : List.of("/in-snapshot", "/in-log")) {
                assertThat(shop.exists(parent)).isTrue();
                shop.put(
                        parent + "/topic/topic-message",
                        Value.of("last"),
                        Put.with().ttl(Duration.ofMillis(100)));

                await().atMost(Duration.ofMinutes(2)).until(() -> !shop.exists(parent));
            }
        }
    }

    /** The value of the only child that a report has below that path. Stored data of 0.6 also has a standing mark, which only expires. */
    private static byte[] valueIn(List<String> report, AbsolutePath parent) {
        List<String> children = StateReport.only(report, "element", "ephemeral").stream()
                .filter(line -> line.contains(" shop:" + parent + "/") && !line.contains("/marks/standing "))
                .toList();
        assertThat(children).hasSize(1);
        return HexFormat.of().parseHex(children.get(0).replaceAll(".* value=(\\w+) .*", "$1"));
    }

    @ParameterizedTest
    @MethodSource(FROM_LEVEL_TWELVE)
    @SuppressWarnings("try") // the clients use the node
    void aBackupRestoresAllKeysWithoutALease(Release release) throws Exception {
        List<String> then = Files.readAllLines(release.recorded("keys.report"));

        try (WhatnotNode node = start(StoredNode.withKeys(data));
                NamespaceManager client = connect();
                EtcdCaller etcd = settings.etcdCaller()) {
            client.admin().restore(release.recorded("keys-backup.jsonl"));

            assertSameFacts(
                    new SampleKeys(etcd).keys().stream().map(SampleKeys::line).toList(), StateReport.only(then, "key"));
        }
    }

    @ParameterizedTest
    @MethodSource(FROM_LEVEL_TWELVE)
    void theRecordOfAnElasticClusterKeepsItsIdItsTokensAndTheLongestTtl(Release release) throws Exception {
        List<String> then = Files.readAllLines(release.recorded("elastic.report"));
        String record = Files.readString(release.recorded("elastic.record"));
        assertThatCode(() -> TextFormat.parse(record, StoredRecord.class))
                .as("an unknown field would cause a warning at each read")
                .doesNotThrowAnyException();
        MemoryPlatform platform = new MemoryPlatform();
        platform.create(record);
        platform.provesAllDeaths = true;

        try (NamespaceManager heir =
                NamespaceManager.elastic("shop", platform.add(FreePorts.pairs(1).get(0)))) {
            assertThat(recoveryAfterTakeover(heir, then)).isGreaterThan(ALMOST_THE_SESSION_TTL);
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @MethodSource("io.whatnot.node.cluster.Release#fromLevelThirteen")
    void aTableOfPeersKeepsItsRecordAndItsFence(Release release) throws Exception {
        try (PeersDatabase database = new PeersDatabase()) {
            database.restore(release.recorded("peers.sql"));
            JdbcDataSource source = new JdbcDataSource();
            source.setURL(database.url());
            String endpoint = FreePorts.pairs(1).get(0);
            long began = System.nanoTime();

            try (NamespaceManager heir = NamespaceManager.builder()
                    .cluster("shop")
                    .withPeers(Peers.jdbc(source).fenceAfter(Duration.ofSeconds(5)))
                    .withAddress(endpoint)
                    .build()) {
                Duration recovery = recoveryAfterTakeover(heir, Files.readAllLines(release.recorded("peers.report")));

                if (release.hasLevelFifteen()) {
                    assertThat(recovery)
                            .as("the fence has held for the clients too")
                            .isZero();
                } else {
                    assertThat(recovery).isGreaterThan(ALMOST_THE_SESSION_TTL);
                }
                assertThat(Duration.ofNanos(System.nanoTime() - began))
                        .as("the record's fence counts, and not the heir's")
                        .isGreaterThanOrEqualTo(Duration.ofSeconds(12));
                assertThat(heir.admin().members()).hasSize(1);
            }
        }
    }

    @ParameterizedTest
    @MethodSource(FROM_LEVEL_FIFTEEN)
    void aTableOfPeersKeepsTheKeyOfItsInstanceAndTheStampAndTimeOfItsRecord(Release release) throws Exception {
        String dump = Files.readString(release.recorded("peers.sql"));
        assertThat(dump).contains("# written in H2 0").doesNotContain("PRIVATE KEY");
        byte[] encoded = Base64.getMimeDecoder().decode(dump.split("-----(BEGIN|END) CERTIFICATE-----", -1)[1]);
        X509Certificate[] ofInstance = {
            (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded))
        };
        PeersContext context = new PeersContext(
                task -> new Thread(task).start(), new SecureRandom(), System::nanoTime, NOPLogger.NOP_LOGGER, data);

        try (PeersDatabase database = new PeersDatabase()) {
            database.restore(release.recorded("peers.sql"));
            JdbcDataSource source = new JdbcDataSource();
            source.setURL(database.url());
            try (JdbcDirectory directory = ((JdbcPeers) Peers.jdbc(source))
                    .open("shop", FreePorts.pairs(1).get(0), 0, ClusterSecret.create("shop"), context)) {
                String text = directory
                        .recordOf("shop")
                        .orElseThrow()
                        .read()
                        .orElseThrow()
                        .text();
                ClusterRecord record = ClusterRecord.parse(text);
                assertThat(text).as("the record without its stamp").doesNotContain("#");
                assertThat(dump).contains("written_millis: " + record.writtenMillis());
                assertThat(directory.endpoints())
                        .contains(record.voters().getFirst().id().endpoint());

                Objects.requireNonNull(directory.secret()).forPeers().trust().checkClientTrusted(ofInstance, "EC");
            }
        }
    }

    /** Waits until the heir has the cluster's id and higher tokens. Returns for how long it still grants no locks. */
    private static Duration recoveryAfterTakeover(NamespaceManager heir, List<String> then)
            throws InterruptedException {
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            NodeStatus status = heir.nodes().get(0);
            assertThat(then).contains("clusterId " + status.clusterId());
            assertThat(status.revision().value()).isGreaterThan(StateReport.number(then, "token"));
        });
        return Duration.ofMillis(heir.nodes().get(0).recoveryLeftMillis());
    }

    private void copy(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                Path target = data.resolve(folder.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }
    }

    private WhatnotNode start(Release release, String log) throws Exception {
        return start(StoredNode.atFreePorts(data, log, release.hasAccessControl() ? certificates : null));
    }

    private WhatnotNode start(StoredNode node) throws Exception {
        settings = node;
        return WhatnotNode.start(ConfigReader.read(settings.arguments(), Map.of()), fatal::add);
    }

    private NamespaceManager connect() {
        return SampleData.client(settings.certificates()).connect(settings.endpoint());
    }

    /** Each start begins a new term, and a later version may add settings. */
    private static List<String> withoutTermAndSettings(List<String> report) {
        return report.stream()
                .filter(line -> !line.startsWith("term ") && !line.startsWith("setting "))
                .toList();
    }

    private static void awaitRaise(WhatnotNode node) {
        await().until(() -> node.engine().state().level() >= FeatureLevel.PREVIOUS);
        await().until(() -> StreamSupport.stream(
                        node.engine().state().sessions().all().spliterator(), false)
                .noneMatch(session -> session.value().name().equals("the leader")));
    }

    /** The report after the leader has opened a session, raised the level and closed the session, in a revision each. */
    private static List<String> raised(List<String> report) {
        long level = StateReport.number(report, "level");
        long revision = StateReport.number(report, "revision");
        List<String> after = new ArrayList<>(report);
        if (level < FeatureLevel.PREVIOUS) {
            Collections.replaceAll(after, "level " + level, "level " + FeatureLevel.PREVIOUS);
            Collections.replaceAll(after, "revision " + revision, "revision " + (revision + 3));
        }
        return after;
    }

    private static void assertSameFacts(List<String> now, List<String> then) {
        assertThat(now)
                .withFailMessage(
                        "only the release reported:%n%s%nonly today's code reports:%n%s",
                        without(then, now), without(now, then))
                .containsExactlyInAnyOrderElementsOf(then);
    }

    private static String without(List<String> lines, List<String> others) {
        return lines.stream().filter(line -> !others.contains(line)).collect(Collectors.joining("\n"));
    }

    private void assertThatThePasswordWorks(Release release) throws InterruptedException {
        if (release.hasAccessControl()) {
            try (NamespaceManager user = SampleData.client(null)
                    .tls(Tls.trusting(certificates.resolve("ca.pem")))
                    .requestTimeout(Duration.ofMinutes(3))
                    .credentials(Credentials.password(SampleData.USER, SampleData.PASSWORD))
                    .connect(settings.endpoint())) {
                assertThat(user.access().whoAmI().user()).isEqualTo(SampleData.USER);
            }
        }
    }
}
