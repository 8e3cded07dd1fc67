package io.whatnot.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Credentials;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NamespaceManager.Builder.LeasesOfEach;
import io.whatnot.client.SubtreeCache;
import io.whatnot.client.Tls;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Instances of an elastic cluster with a secret, on this module's class path. */
@Tag("slow")
@Timeout(600)
final class InstancesTest {
    private static final int SNAPSHOT_ENTRIES = 100;
    private static final ConditionFactory SOON = await().atMost(Duration.ofMinutes(2));

    private final Tls secret = Tls.secret(ClusterSecret.create("shop").text());
    private final Service service = new Service();
    /** The oldest first. */
    private final Deque<NamespaceManager> running = new ArrayDeque<>();

    @AfterEach
    void closeAll() {
        running.forEach(NamespaceManager::close);
    }

    private NamespaceManager.Builder instance() throws IOException {
        return NamespaceManager.builder()
                .cluster("shop")
                .withPeers(service.instanceAt(FreePorts.pairs(1).get(0)))
                .tls(secret)
                .requestTimeout(Duration.ofMinutes(2))
                .withNodeSetting("raft.electionTimeoutMillis", "3000") // eight instances share a busy machine
                .withNodeSetting("raft.snapshotEntries", Integer.toString(SNAPSHOT_ENTRIES));
    }

    private NamespaceManager start(NamespaceManager.Builder instance) throws InterruptedException {
        NamespaceManager manager = instance.build();
        running.add(manager);
        manager.namespaces();
        return manager;
    }

    @Test
    void bothPortsAreFreeAsSoonAsAnInstanceIsClosed() throws Exception {
        String endpoint = FreePorts.pairs(1).get(0);
        for (int i = 0; i < 30; i++) {
            NamespaceManager manager = NamespaceManager.elastic("shop", new Service().instanceAt(endpoint));
            manager.close();
            assertThat(manager.copies()).hasValue(0);
        }
    }

    @Test
    void theStateMovesToNewInstancesByASnapshot() throws Exception {
        NamespaceManager first = start(instance());
        for (int i = 0; first.nodes().get(0).counts().getOrDefault("snapshots", 0L) < 3; i++) {
            first.namespace("shop").put("/orders/" + i, Value.of("paid")); // the log then lacks its beginning
        }
        long token = lockOnce(first);

        start(instance());
        NamespaceManager last = start(instance());
        SubtreeCache<String> orders = last.namespace("shop").cache("/orders", Value::text);
        running.remove().close();
        running.remove().close();

        assertThat(last.namespace("shop").get("/orders/0").orElseThrow().value())
                .isEqualTo(Value.of("paid"));
        assertThat(lockOnce(last)).isGreaterThan(token);
        last.namespace("shop").put("/orders/0", Value.of("sent"));
        SOON.until(() -> orders.get("/orders/0").filter("sent"::equals).isPresent());
    }

    @Test
    void anInstanceWithoutDataHasAllThatAClientCanDo() throws Exception {
        NamespaceManager first = start(instance());
        while (running.size() < 7) {
            start(instance());
        }
        SOON.until(() -> first.admin().members().size() == 7);

        NamespaceManager plain = start(instance().withRateLimit(LeasesOfEach.PATH, 500, 0));
        Namespace shop = plain.namespace("shop");
        SubtreeCache<String> orders = shop.cache("/orders", Value::text);
        first.namespace("shop").put("/orders/1", Value.of("paid"));

        SOON.until(() -> orders.get("/orders/1").isPresent());
        SOON.until(() -> setting(first, "pathRate") == 500);
        plain.admin().changeSettings(Map.of("pathRate", 600L));
        assertThat(setting(first, "pathRate")).isEqualTo(600);
        assertThat(plain.health().isHealthy()).isTrue();
    }

    @Test
    @Tag("thorough")
    void anInstanceWithoutDataLogsInByPassword() throws Exception {
        NamespaceManager first = start(instance().withAcls("ada"));
        while (running.size() < 7) {
            start(instance().withAcls("ada"));
        }
        SOON.until(() -> first.admin().members().size() == 7);
        first.access().setPassword("ada", "a long password".toCharArray());

        NamespaceManager plain =
                start(instance().withAcls("ada").credentials(Credentials.password("ada", "a long password")));

        assertThat(plain.access().whoAmI().user()).isEqualTo("ada");
    }

    @Test
    void aClientOutsideOutlivesAllInstancesAndOptionsApplyToTheNextCluster() throws Exception {
        String endpoint = FreePorts.pairs(1).get(0);
        NamespaceManager.Builder instance = instance()
                .withPeers(service.instanceAt(endpoint))
                .withAcls("ada")
                .withRateLimit(LeasesOfEach.PATH, 500, 0);
        start(instance);
        try (NamespaceManager outside = NamespaceManager.builder()
                .tls(secret)
                .requestTimeout(Duration.ofMinutes(2))
                .connect(endpoint)) {
            SOON.until(() -> setting(outside, "pathRate") == 500);
            long token = lockOnce(outside);

            running.remove().close();
            start(instance.withRateLimit(LeasesOfEach.PATH, 700, 0));

            SOON.until(() -> setting(outside, "pathRate") == 700);
            SOON.ignoreExceptions().until(() -> lockOnce(outside) > token);
        }
    }

    private static long lockOnce(NamespaceManager manager) throws InterruptedException {
        try (LeaseContext lease = manager.namespace("shop").lease("/lock").acquire()) {
            return lease.token().value();
        }
    }

    private static long setting(NamespaceManager manager, String name) throws InterruptedException {
        return manager.admin().settings().stream()
                .filter(setting -> setting.name().equals(name))
                .findFirst()
                .orElseThrow()
                .value();
    }

    /** In an executable jar, the threads of the common pool have such a loader. */
    @Test
    void anInstanceStartsOnAThreadWhoseContextClassLoaderDoesNotKnowIt() throws Exception {
        NamespaceManager.Builder instance = instance();
        FutureTask<NamespaceManager> starting = new FutureTask<>(() -> start(instance));
        Thread thread = new Thread(starting);
        thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        thread.start();

        assertThat(starting.get().namespace("shop").exists("/absent")).isFalse();
    }
}
