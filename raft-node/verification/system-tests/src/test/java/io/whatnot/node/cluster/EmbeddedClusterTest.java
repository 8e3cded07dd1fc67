package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Admin;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NamespaceManager.Builder.LeasesOfEach;
import io.whatnot.client.Prune;
import io.whatnot.client.Put;
import io.whatnot.client.Raft;
import io.whatnot.client.Tls;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.TrialAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.ResourceBundle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application's own instances are the cluster; here they share a process. */
@Timeout(120)
final class EmbeddedClusterTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private static final Duration SOON = Duration.ofSeconds(60);

    private final List<NamespaceManager> instances = new ArrayList<>();
    private String cluster = "shop";

    @AfterEach
    void stop() {
        instances.forEach(NamespaceManager::close);
    }

    private NamespaceManager start(String self, String... founders) {
        NamespaceManager instance = NamespaceManager.builder()
                .cluster("shop")
                .name(self)
                .sessionTtl(Duration.ofSeconds(4)) // who lost his memory grants nothing for so long
                .withRaft(raft(self, founders))
                .build();
        instances.add(instance);
        return instance;
    }

    private Raft raft(String self, String... founders) {
        return Raft.node(self, founders).data(folder.resolve(port(self)));
    }

    private static String port(String endpoint) {
        return endpoint.substring(endpoint.lastIndexOf(':') + 1);
    }

    private static void put(Namespace namespace, String path, String text) throws InterruptedException {
        namespace.put(path, Value.of(text));
    }

    @Test
    void threeInstancesShareLocksAndValuesAndGoOnWhenOneStopsAndComesBack() throws Exception {
        String[] all = FreePorts.pairs(3).toArray(String[]::new);
        Namespace first = start(all[0], all).namespace("orders");
        Namespace second = start(all[1], all).namespace("orders");
        Namespace third = start(all[2], all).namespace("orders");

        try (LeaseContext lease = first.lease("/invoices").acquire()) {
            assertThat(lease.isHeld()).isTrue();
            assertThat(second.lease("/invoices").tryAcquire()).isEmpty();
        }
        put(second, "/rate", "7");
        instances.remove(0).close();

        assertThat(third.get("/rate").orElseThrow().value().text()).isEqualTo("7");
        put(third, "/rate", "8");
        assertThat(start(all[0], all)
                        .namespace("orders")
                        .get("/rate")
                        .orElseThrow()
                        .value()
                        .text())
                .isEqualTo("8");
    }

    @Test
    void theNodeOfAClosingInstanceRunsUntilItsLeaderHasFinished() throws Exception {
        String self = FreePorts.pairs(1).get(0);
        NamespaceManager instance = start(self, self);
        Namespace orders = instance.namespace("orders");
        CountDownLatch leads = new CountDownLatch(1);
        CompletableFuture<Long> lastWrite = new CompletableFuture<>();
        orders.leadership("/leader").run(term -> {
            try {
                leads.countDown();
                new CountDownLatch(1).await();
            } finally {
                lastWrite.complete(
                        orders.put("/leader", Value.of("done"), Put.with().lease(term))
                                .version());
            }
        });
        leads.await();
        instance.close();
        assertThat(lastWrite).isCompletedWithValue(1L);
    }

    @Test
    @Tag("slow")
    void instancesThatKnowOneOfThemFindEachOtherAndWhoComesLaterTakesTheKilledOnesPlace() throws Exception {
        List<String> all = FreePorts.pairs(5);
        String seed = all.get(0);
        NamespaceManager second = find(all.get(1), seed);
        NamespaceManager third = find(all.get(2), seed);
        NamespaceManager first = find(seed, seed);
        put(second.namespace("orders"), "/rate", "7");
        assertThat(roles(third)).containsOnly("voter").hasSize(3);

        NamespaceManager fourth = find(all.get(3), seed);
        assertThat(fourth.namespace("orders").get("/rate").orElseThrow().value().text())
                .isEqualTo("7");
        await().atMost(Duration.ofSeconds(30)).until(() -> roles(second).contains("learner"));

        instances.remove(first);
        first.close();

        await().atMost(Duration.ofSeconds(40))
                .untilAsserted(
                        () -> assertThat(roles(second)).containsOnly("voter").hasSize(3));
        // The seed is gone, but all others are still there to be found by.
        NamespaceManager fifth = find(all.get(4), seed, all.get(3));
        put(fifth.namespace("orders"), "/rate", "8");
        assertThat(third.namespace("orders").get("/rate").orElseThrow().value().text())
                .isEqualTo("8");
    }

    @Test
    @Tag("slow")
    void instancesFindEachOtherWhateverNameTheConfigurationAllowsTheirCluster() throws Exception {
        cluster = "1.eu-"; // which neither JRaft nor the gossip library accepts
        List<String> all = FreePorts.pairs(3);
        NamespaceManager first = find(all.get(0), all.get(0));
        NamespaceManager second = find(all.get(1), all.get(0));
        find(all.get(2), all.get(0));
        put(first.namespace("orders"), "/rate", "7");

        instances.remove(first);
        first.close();

        assertThat(second.namespace("orders").get("/rate").orElseThrow().value().text())
                .isEqualTo("7");
    }

    @Test
    @Tag("slow")
    void anInstanceThatLostItsFolderGoesOnAsAClientOfTheOthers() throws Exception {
        List<String> all = FreePorts.pairs(3);
        NamespaceManager first = find(all.get(0), all.get(0));
        find(all.get(1), all.get(0));
        NamespaceManager third = find(all.get(2), all.get(0));
        put(first.namespace("orders"), "/rate", "7");
        instances.remove(third);
        third.close();
        emptyFolder(port(all.get(2)));

        NamespaceManager again = find(all.get(2), all.get(0));

        assertThat(again.namespace("orders").get("/rate").orElseThrow().value().text())
                .isEqualTo("7");
    }

    private void emptyFolder(String name) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(name))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private NamespaceManager find(String self, String... seeds) {
        NamespaceManager instance = NamespaceManager.builder()
                .cluster(cluster)
                .name(self)
                .requestTimeout(Duration.ofSeconds(60))
                .withRaft(raft(self).set("autopilot.deadAfterMillis", "3000"))
                .withGossip(seeds)
                .build();
        instances.add(instance);
        return instance;
    }

    private static List<String> roles(NamespaceManager instance) throws InterruptedException {
        return instance.admin().members().stream().map(Admin.Member::role).toList();
    }

    @Test
    void oneInstanceAloneIsAClusterToo() throws Exception {
        Namespace alone = start(FreePorts.pairs(1).get(0)).namespace("orders");

        put(alone, "/rate", "7");

        assertThat(alone.get("/rate").orElseThrow().value().text()).isEqualTo("7");
    }

    @Test
    @Tag("slow")
    void aManagerThatIsClosedHasLetGoOfItsPortsAndItsFolder() throws Exception {
        String self = FreePorts.pairs(1).get(0);
        for (int i = 0; i < 3; i++) {
            NamespaceManager instance = start(self);
            put(instance.namespace("orders"), "/round", "" + i);
            instance.close();
        }
    }

    @Test
    void aCallbackMayCloseTheManagerAndItsNode() throws Exception {
        String self = FreePorts.pairs(1).get(0);
        NamespaceManager instance = start(self);

        CompletableFuture<Void> closed = instance.namespace("orders")
                .putAsync("/rate", Value.of("7"), Put.with())
                .thenRun(instance::close);

        assertThat(closed).succeedsWithin(Duration.ofSeconds(30));
        put(start(self).namespace("orders"), "/rate", "8");
    }

    @Test
    void aSecondManagerWithTheSameFolderOrThePortsOfAnotherIsRefused() throws Exception {
        List<String> endpoints = FreePorts.pairs(2);
        start(endpoints.get(0));
        Raft sameFolder = raft(endpoints.get(1)).data(folder.resolve(port(endpoints.get(0))));
        Raft samePorts = raft(endpoints.get(0)).data(folder.resolve("other"));

        assertThatThrownBy(() -> NamespaceManager.builder().withRaft(sameFolder).build())
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining(folder.resolve(port(endpoints.get(0))).toString());
        assertThatThrownBy(() -> NamespaceManager.builder().withRaft(samePorts).build())
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("Is another node running there?");
    }

    @Test
    void wrongSettingsAreRefusedAllAtOnce() {
        Raft raft = Raft.node("10.0.0.7:7400").set("raft.log", "paper").set("raft.speed", "high");

        assertThatThrownBy(() -> NamespaceManager.builder().withRaft(raft).build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("raft.log is \"paper\"; write memory or rocksdb")
                .hasMessageContaining("setting raft.speed is unknown")
                .hasMessageContaining("data is not set")
                .hasMessageContaining("Call set(\"data\", ...)")
                .hasMessageContaining("set insecure to true");
    }

    @Test
    void withAccessControlAStrangerIsKeptOutAndTheApplicationIsToldWhoDoesWhat() throws Exception {
        Path files = Files.createDirectory(folder.resolve("certificates"));
        TrialAuthority authority = TrialAuthority.in(files);
        authority.issueForNodes("node", "shop", List.of("127.0.0.1"), Duration.ofDays(1));
        authority.issueForClient("ada", Duration.ofDays(1));
        Tls trust = Tls.trusting(files.resolve("ca.pem"));
        Queue<AuditRecord> told = new ConcurrentLinkedQueue<>();
        String self = FreePorts.pairs(1).get(0);
        NamespaceManager ada = NamespaceManager.builder()
                .cluster("shop")
                .withRaft(raft(self).tls(files.resolve("node.pem"), files.resolve("node.key"), files.resolve("ca.pem")))
                .withAcls("ada")
                .tls(trust.showing(files.resolve("ada.pem"), files.resolve("ada.key")))
                .onAudit(record -> {
                    told.add(record);
                    throw new IllegalStateException("as a careless listener does");
                })
                .build();
        instances.add(ada);

        put(ada.namespace("orders"), "/rate", "7");
        try (NamespaceManager stranger = NamespaceManager.builder().tls(trust).connect(self)) {
            assertThatThrownBy(() -> put(stranger.namespace("orders"), "/rate", "8"))
                    .isInstanceOfSatisfying(
                            WhatnotException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED));
        }

        await().untilAsserted(() -> assertThat(told)
                .anySatisfy(record -> {
                    assertThat(record.actor().user()).isEqualTo("ada");
                    assertThat(record.action()).isEqualTo("Put");
                    assertThat(record.details()).contains("/rate");
                })
                .anySatisfy(record -> assertThat(record.outcome()).isEqualTo("UNAUTHENTICATED")));
        assertThatThrownBy(() -> NamespaceManager.builder()
                        .withRaft(raft(FreePorts.pairs(1).get(0)))
                        .withAcls("ada")
                        .build())
                .hasMessageContaining("tls.certificate is not");
    }

    @Test
    void whoWasAClusterOfItsOwnDoesNotTakePartInThatOfTheOthers() throws Exception {
        List<String> all = FreePorts.pairs(2);
        start(all.get(1)).namespace("orders").put("/rate", Value.of("7"));
        instances.remove(0).close();

        assertThatThrownBy(() -> find(all.get(1), all.get(0)))
                .hasMessageContaining("belongs to a cluster with only this node")
                .hasMessageContaining("start this node with an empty folder");
    }

    // ---- options about the cluster as a whole

    private NamespaceManager.Builder instance(String self, String... founders) {
        return NamespaceManager.builder().cluster("shop").name(self).withRaft(raft(self, founders));
    }

    private NamespaceManager start(NamespaceManager.Builder described) {
        NamespaceManager instance = described.build();
        instances.add(instance);
        return instance;
    }

    private static long setting(NamespaceManager instance, String name) throws InterruptedException {
        return instance.admin().settings().stream()
                .filter(setting -> setting.name().equals(name))
                .mapToLong(Result.SettingView::value)
                .findFirst()
                .orElse(-1);
    }

    @Test
    void theClusterIsBroughtToWhatTheOptionsOfItsInstancesSay() throws Exception {
        String[] all = FreePorts.pairs(3).toArray(String[]::new);
        for (String self : all) {
            start(instance(self, all)
                    .withRateLimit(LeasesOfEach.PATH, 50, 100)
                    .withRateLimit(LeasesOfEach.CLIENT_NAME, 200, 0)
                    .withDeadlockBreak(false)
                    .withPruning("/tmp", Prune.idleAfter(Duration.ofHours(1))));
        }
        NamespaceManager first = instances.get(0);
        NamespaceManager last = instances.get(2);
        first.namespace("orders");
        last.namespace("bills");

        await().atMost(SOON).ignoreExceptions().untilAsserted(() -> {
            assertThat(setting(first, "pathRate")).isEqualTo(50);
            assertThat(setting(first, "pathBurst")).isEqualTo(100);
            assertThat(setting(first, "identityRate")).isEqualTo(200);
            assertThat(setting(first, "sessionRate")).isZero();
            assertThat(last.namespaces())
                    .extracting(Result.NamespaceView::name, Result.NamespaceView::deadlockBreak)
                    .containsExactly(tuple("bills", false), tuple("orders", false));
            assertThat(first.namespace("bills").prunePolicies())
                    .containsExactly(new Result.PolicyView(AbsolutePath.parse("/tmp"), 3_600_000, false));
        });
    }

    @Test
    void ofContradictingOptionsThoseOfTheLastInstanceHoldAlsoAfterALossOfMemory() throws Exception {
        String self = FreePorts.pairs(1).get(0);
        NamespaceManager first = start(instance(self).withRateLimit(LeasesOfEach.SESSION, 10, 0));
        await().atMost(SOON).ignoreExceptions().until(() -> setting(first, "sessionRate") == 10);
        instances.remove(first);
        first.close(); // and with it all that the cluster knew

        NamespaceManager second = start(instance(self).withRateLimit(LeasesOfEach.SESSION, 20, 0));

        await().atMost(SOON).ignoreExceptions().until(() -> setting(second, "sessionRate") == 20);
    }

    private static final class Messages implements System.Logger {
        private final Queue<String> all = new ConcurrentLinkedQueue<>();

        @Override
        public String getName() {
            return "test";
        }

        @Override
        public boolean isLoggable(Level level) {
            return true;
        }

        @Override
        public void log(Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {
            all.add(message);
        }

        @Override
        public void log(Level level, @Nullable ResourceBundle bundle, String format, Object... parameters) {
            all.add(format);
        }
    }

    @Test
    void whatTheClusterRefusesIsTriedUntilItIsDone() throws Exception {
        String self = FreePorts.pairs(1).get(0);
        Messages log = new Messages();
        NamespaceManager instance = start(instance(self)
                .withLogger(log)
                .withPruning("/tmp", Prune.never())
                .withDeadlockBreak(false));
        try (NamespaceManager other = NamespaceManager.connect(self)) {
            Namespace orders = other.namespace("orders");
            LeaseContext lease = orders.lease("/tmp/1").acquire();
            instance.namespace("orders");
            await().atMost(SOON)
                    .until(() -> other.namespaces().stream().noneMatch(Result.NamespaceView::deadlockBreak));
            assertThat(orders.prunePolicies()).isEmpty();
            await().untilAsserted(() -> assertThat(log.all)
                    .anyMatch(message -> message.contains("could not be applied to namespace orders")));

            lease.close();

            await().atMost(SOON).until(() -> orders.prunePolicies().size() == 1);
        }
    }

    @Test
    @Tag("slow")
    void withAccessControlTheOptionsNeedAnAdministrator() throws Exception {
        Path files = Files.createDirectory(folder.resolve("certificates"));
        TrialAuthority authority = TrialAuthority.in(files);
        authority.issueForNodes("node", "shop", List.of("127.0.0.1"), Duration.ofDays(1));
        authority.issueForClient("ada", Duration.ofDays(1));
        String self = FreePorts.pairs(1).get(0);
        NamespaceManager ada = start(NamespaceManager.builder()
                .cluster("shop")
                .withRaft(raft(self).tls(files.resolve("node.pem"), files.resolve("node.key"), files.resolve("ca.pem")))
                .withAcls("ada")
                .tls(Tls.trusting(files.resolve("ca.pem")).showing(files.resolve("ada.pem"), files.resolve("ada.key")))
                .withRateLimit(LeasesOfEach.SESSION, 10, 0));

        await().atMost(SOON).ignoreExceptions().until(() -> setting(ada, "sessionRate") == 10);
    }

    @Test
    void anInstanceTracesItsQueuesIfItIsToldTo() throws Exception {
        NamespaceManager traced = start(instance(FreePorts.pairs(1).get(0)).withTrace());

        await().untilAsserted(() -> {
            traced.namespace("orders").lease("/invoices").acquire().close();
            assertThat(Thread.getAllStackTraces().keySet())
                    .extracting(Thread::getName)
                    .as("the thread that writes them")
                    .anyMatch(name -> name.startsWith("whatnot-queue-log-"));
        });
    }
}
