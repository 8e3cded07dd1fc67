package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.client.SubtreeCache;
import io.whatnot.client.Tls;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Elastic instances in this process, each started by its manager. */
@Timeout(300)
final class ElasticClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final MemoryPlatform platform = new MemoryPlatform();
    private final Map<String, NamespaceManager> running = new LinkedHashMap<>();

    @AfterEach
    void stopAll() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    private NamespaceManager start() throws IOException {
        String endpoint = FreePorts.pairs(1).get(0);
        NamespaceManager manager = NamespaceManager.elastic("shop", platform.add(endpoint));
        running.put(endpoint, manager);
        return manager;
    }

    private void stop(String endpoint) {
        Objects.requireNonNull(running.remove(endpoint)).close();
        platform.endpoints.remove(endpoint);
    }

    private static long count(NamespaceManager manager) throws InterruptedException {
        Namespace app = manager.namespace("app");
        try (LeaseContext lock = app.lease("/lock").acquire()) {
            long next = app.get("/count")
                            .map(count -> Long.parseLong(count.value().text()))
                            .orElse(0L)
                    + 1;
            app.put("/count", Value.of(Long.toString(next)));
            assertThat(lock.isHeld()).isTrue();
            return next;
        }
    }

    private static void awaitMembers(NamespaceManager manager, String role, int count) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(manager.admin().members())
                        .filteredOn(member -> member.role().equals(role))
                        .hasSize(count));
    }

    @Test
    void oneInstanceServesAndTheNextOneHasHigherTokens() throws Exception {
        Token first = start().namespace("app").lease("/lock").acquire().token();
        stopAll();

        assertThat(start().namespace("app").lease("/lock").acquire().token()).isGreaterThan(first);
    }

    @Test
    @Tag("slow")
    void theStateOutlivesAllInstancesThatBeganIt() throws Exception {
        long expected = count(start());
        start();
        awaitMembers(start(), "voter", 3);
        for (String old : List.copyOf(running.keySet())) {
            NamespaceManager next = start();
            stop(old);
            assertThat(count(next)).isEqualTo(++expected);
        }
        while (running.size() > 1) {
            stop(running.keySet().iterator().next());
        }
        assertThat(count(running.values().iterator().next())).isEqualTo(++expected);
    }

    @Test
    @Tag("slow")
    void requestsWaitForAFoundingByTimingAndHealthReportsItsRecovery() throws Exception {
        String endpoint = FreePorts.pairs(1).get(0);
        platform.trustedAfter = Optional.of(Duration.ofSeconds(4));
        platform.endpoints.addAll(FreePorts.pairs(1)); // an instance that keeps crashing
        String second = FreePorts.pairs(1).get(0);
        for (String each : List.of(endpoint, second)) {
            running.put(
                    each,
                    NamespaceManager.builder()
                            .cluster("shop")
                            .requestTimeout(Duration.ofSeconds(2))
                            .withPeers(platform.addWithoutRecord(each))
                            .build());
        }
        NamespaceManager first = Objects.requireNonNull(running.get(endpoint));
        assertThat(first.readiness().problem().orElseThrow()).contains("no cluster yet");

        first.namespace("app").cache("/config", Value::text).close();
        await().atMost(PATIENCE).until(() -> first.health().problem().orElse("").contains("has lost its memory"));
        await().atMost(PATIENCE)
                .until(() -> first.readiness().isReady() && first.health().isHealthy());
        platform.endpoints.retainAll(running.keySet()); // or the last voter would wait for it
    }

    @Test
    @Tag("slow")
    void anOperatorIsRefusedWhileAnInstanceWithAnotherSecretRuns() throws Exception {
        List<String> endpoints = FreePorts.pairs(2);
        List<ClusterSecret> secrets = List.of(ClusterSecret.create("shop"), ClusterSecret.create("shop"));
        for (int i = 0; i < 2; i++) {
            Peers listed = platform.addWithoutRecord(endpoints.get(i));
            Tls tls = Tls.secret(secrets.get(i).text());
            running.put(
                    endpoints.get(i),
                    NamespaceManager.builder()
                            .cluster("shop")
                            .withPeers(listed)
                            .tls(tls)
                            .build());
        }

        // A takeover asks for a second only, and a first handshake can take longer.
        NamespaceManager first = Objects.requireNonNull(running.get(endpoints.get(0)));
        await().atMost(PATIENCE).until(() -> first.health().problem().orElse("").contains("another secret"));
        assertThatThrownBy(first.admin()::foundAcceptingTwoClusters)
                .hasMessageContaining("an instance runs at " + endpoints.get(1));
    }

    @Test
    @Tag("slow")
    void anInstanceWithoutDataWorksLikeAnyOther() throws Exception {
        NamespaceManager first = start();
        count(first);
        for (int i = 1; i < 7; i++) {
            start();
        }
        awaitMembers(first, "voter", 5);
        awaitMembers(first, "learner", 2);
        List<String> members = List.copyOf(running.keySet());

        NamespaceManager plain = start();
        SubtreeCache<String> cache = plain.namespace("app").cache("/", Value::text);
        assertThat(count(plain)).isEqualTo(2);
        await().atMost(PATIENCE)
                .until(() -> "2".equals(cache.contents().values().get("/count")));
        assertThat(plain.nodes().get(0).role()).isEqualTo("client");
        plain.admin().deadlockBreak("app", true);

        members.forEach(this::stop);
        assertThat(count(plain)).isEqualTo(3);
        await().atMost(PATIENCE)
                .until(() -> "3".equals(cache.contents().values().get("/count")));
    }
}
