package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.core.model.Value;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.boot.sql.init.dependency.DatabaseInitializationDependencyConfigurer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An application whose instances are the cluster. */
@Timeout(120)
final class ElasticPropertiesTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(WhatnotAutoConfiguration.class))
            .withPropertyValues("whatnot.cluster=shop");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            peers.dns=localhost                                      | whatnot.peers.dns can't be used
            peers.dns=localhost:7400 peers.trust-after=1ms           | whatnot.peers.trust-after can't be used
            peers.dns=localhost:7400 peers.kubernetes=app=shop       | both whatnot.peers.kubernetes and whatnot.peers.dns
            peers.kubernetes=app=shop peers.trust-after=30s          | works only with whatnot.peers.dns
            peers.kubernetes=app=shop peers.port=0                   | whatnot.peers.port can't be used
            peers.dns=localhost:7400 endpoints=127.0.0.1:1           | both whatnot.endpoints and peers
            peers.dns=localhost:7400 cluster=                        | whatnot.cluster is not set
            peers.dns=localhost:7400 address=shop                    | whatnot.address can't be used
            peers.dns=localhost:7400 address=127.0.0.1:1 secret=open | the secret
            peers.dns=localhost:7400 address=127.0.0.1:1 settings.leaveMillis=soon | setting leaveMillis is "soon"
            peers.jdbc=true                                          | the application has no DataSource
            peers.jdbc=true peers.url=postgres://database/shop       | no JDBC driver accepts whatnot.peers.url
            peers.jdbc=true peers.username=shop                      | works only with whatnot.peers.url
            peers.url=jdbc:h2:mem:                                   | works only with whatnot.peers.jdbc
            peers.dns=localhost:7400 address=127.0.0.1:1/1           | a second, different port
            peers.dns=localhost:7400 address=127.0.0.1:1/9           | only Peers.jdbc
            peers.jdbc=true peers.dns=localhost:7400                 | whatnot.peers.jdbc is set, and so is
            peers.dns=localhost:7400 peers.fence-after=30s           | works only with whatnot.peers.jdbc,
            peers.directory=peers peers.jdbc=true                    | whatnot.peers.directory is set, and so is
            peers.directory=peers peers.fence-after=1s               | whatnot.peers.fence-after can't be used
            peers.directory=peers peers.table=peers                  | works only with whatnot.peers.jdbc
            peers.directory=pom.xml                                  | It must be a directory
            raft.nodes=127.0.0.1:1 address=127.0.0.1:1               | needs whatnot.raft.nodes, whatnot.raft.data and
            raft.nodes=shop raft.data=votes address=127.0.0.1:1      | whatnot.raft.nodes can't be used
            raft.nodes=127.0.0.1:3 raft.data=votes address=127.0.0.1:1 | not among whatnot.raft.nodes
            raft.nodes=127.0.0.1:1 endpoints=127.0.0.1:1             | whatnot.raft is set, and so is
            peers.kubernetes=app=shop peers.fence-after=1s           | whatnot.peers.fence-after can't be used
            peers.dns=localhost:7400 peers.table=peers               | works only with whatnot.peers.jdbc
            endpoints=127.0.0.1:1 secret=open                        | whatnot.secret can't be used
            """)
    void aWrongPropertyIsNamed(String properties, String problem) {
        application
                .withPropertyValues(("whatnot." + properties.replace(" ", " whatnot.")).split(" ", -1))
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining(WrongPropertyException.class.getName())
                        .hasStackTraceContaining(problem));
    }

    @Test
    void anInstanceUsesTheDataSourceAfterItsMigrations() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:migrated;DB_CLOSE_DELAY=-1");
        List<Boolean> hadManager = new ArrayList<>();
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(WhatnotAutoConfiguration.class, Migrations.class))
                .withPropertyValues("whatnot.cluster=shop", "whatnot.peers.jdbc=true", "whatnot.peers.host=127.0.0.1")
                .withBean(DataSource.class, () -> database)
                .withInitializer(context -> context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
                    @Override
                    public Object postProcessAfterInitialization(Object bean, String name) {
                        if (bean instanceof DataSourceScriptDatabaseInitializer) {
                            hadManager.add(context.getBeanFactory().containsSingleton("whatnot"));
                        }
                        return bean;
                    }
                }))
                .run(context -> {
                    context.getBean(NamespaceManager.class).namespace("shop").put("/x", Value.of("1"));
                    assertThat(new JdbcTemplate(database).queryForList("select name from whatnot_peers", String.class))
                            .contains("record");
                });

        assertThat(hadManager).containsExactly(false);
    }

    @Test
    void anInstanceFindsItsPeersInADirectory(@TempDir Path peers) {
        application
                .withPropertyValues("whatnot.peers.directory=" + peers, "whatnot.peers.fence-after=5s")
                .run(context -> {
                    context.getBean(NamespaceManager.class).namespace("shop").put("/x", Value.of("1"));
                    assertThat(peers.resolve("shop/record")).isNotEmptyDirectory();
                });
    }

    @Test
    void theInstancesOfAFixedListAreTheCluster(@TempDir Path votes) throws IOException {
        List<String> nodes = List.of(freeEndpoint(), freeEndpoint());
        IntFunction<ApplicationContextRunner> instance = i -> application.withPropertyValues(
                "whatnot.raft.nodes=" + String.join(", ", nodes),
                "whatnot.raft.data=" + votes.resolve("of" + i),
                "whatnot.address=" + nodes.get(i));

        instance.apply(0)
                .run(first -> instance.apply(1).run(second -> {
                    first.getBean(NamespaceManager.class).namespace("shop").put("/x", Value.of("1"));
                    assertThat(second.getBean(NamespaceManager.class)
                                    .namespace("shop")
                                    .exists("/x"))
                            .isTrue();
                }));
    }

    /** It has the name of Spring Boot's class. */
    private static final class PostgresJdbcDockerComposeConnectionDetails implements ConnectionDetails {}

    @Test
    void withDockerComposeAnInstanceListensOnLoopback() {
        DataSource database = new DriverManagerDataSource("jdbc:h2:mem:composed;DB_CLOSE_DELAY=-1");
        application
                .withPropertyValues("whatnot.peers.jdbc=true")
                .withBean(DataSource.class, () -> database)
                .withBean(
                        PostgresJdbcDockerComposeConnectionDetails.class,
                        PostgresJdbcDockerComposeConnectionDetails::new)
                .run(context -> {
                    context.getBean(NamespaceManager.class).namespace("shop").put("/x", Value.of("1"));
                    assertThat(new JdbcTemplate(database).queryForList("select name from whatnot_peers", String.class))
                            .anyMatch(name -> name.startsWith("127.0.0.1:"));
                });
    }

    /** It has the name of Spring Boot's class. */
    private static final class JdbcContainerConnectionDetails implements ConnectionDetails {}

    @Test
    void theFirstStartInAContainerOfTheTestNeedsNoFence() throws SQLException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server server = Server.createTcpServer("-tcpPort", "0", "-tcpDaemon").start();
        try (Connection keeper = DriverManager.getConnection("jdbc:h2:mem:contained")) {
            // A host that the rule for loopback does not know.
            String url = "jdbc:h2:tcp://LOCALHOST:" + server.getPort() + "/mem:contained";
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(WhatnotAutoConfiguration.class))
                    .withPropertyValues(
                            "whatnot.cluster=shop",
                            "whatnot.peers.jdbc=true",
                            "whatnot.peers.host=127.0.0.1",
                            "whatnot.peers.fence-after=10m")
                    .withBean(DataSource.class, () -> new DriverManagerDataSource(url))
                    .withBean(JdbcContainerConnectionDetails.class, JdbcContainerConnectionDetails::new)
                    .run(context -> await().until(() ->
                            context.getBean(NamespaceManager.class).readiness().isReady()));
            assertThat(keeper.isValid(1)).isTrue();
        } finally {
            server.stop();
        }
    }

    @Test
    void thePeersMayHaveAUrlOfTheirOwnWithTheApplicationsLogin() {
        String url = "jdbc:h2:mem:own;DB_CLOSE_DELAY=-1";
        application
                .withPropertyValues(
                        "whatnot.peers.jdbc=true",
                        "whatnot.peers.host=127.0.0.1",
                        "whatnot.peers.url=" + url,
                        "spring.datasource.username=ann",
                        "spring.datasource.password=sesame")
                .run(context -> {
                    context.getBean(NamespaceManager.class).namespace("shop").put("/x", Value.of("1"));
                    assertThat(new JdbcTemplate(new DriverManagerDataSource(url, "ann", "sesame"))
                                    .queryForList("select name from whatnot_peers", String.class))
                            .contains("record");
                });
    }

    /** Like Boot's configuration of Flyway, it comes after Whatnot's. */
    @AutoConfiguration(after = WhatnotAutoConfiguration.class)
    @Import(DatabaseInitializationDependencyConfigurer.class)
    static class Migrations {
        @Bean
        DataSourceScriptDatabaseInitializer migrations(DataSource database) {
            return new DataSourceScriptDatabaseInitializer(database, new DatabaseInitializationSettings());
        }
    }

    @Test
    void aTestOfTheApplicationCanReplaceItsPeersByALocalCluster() {
        application
                .withPropertyValues(
                        "whatnot.peers.kubernetes=app=shop",
                        "whatnot.settings.raft.electionTimeoutMillis=500",
                        "whatnot.endpoints=local")
                .run(context -> {
                    assertThat(context.getBean(NamespaceManager.class).namespaces())
                            .isEmpty();
                    assertThat(context.getBean(ElasticProperties.class).settings())
                            .isEqualTo(Map.of("raft.electionTimeoutMillis", "500"));
                });
    }

    @Test
    @Tag("slow")
    void anInstanceServesUntilTheWebServerHasDrained() throws IOException {
        Map<String, Object> secret =
                Map.of("whatnot.secret", ClusterSecret.create("shop").text());
        String endpoint = freeEndpoint();
        List<Long> versionsWhileStopping = new ArrayList<>();
        application
                .withInitializer(context ->
                        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("file", secret)))
                .withBean(Peers.class, () -> new Alone(endpoint))
                .withBean(WebServer.class, versionsWhileStopping)
                .run(context -> {
                    NamespaceManager whatnot = context.getBean(NamespaceManager.class);
                    context.getBean(WebServer.class).whatnot.set(whatnot);
                    whatnot.namespace("shop").put("/x", Value.of("1"));
                    assertThat(WhatnotAutoConfigurationTest.healthOf(context)).startsWith("UP");
                });

        assertThat(versionsWhileStopping).containsExactly(2L);
    }

    @Test
    @Tag("slow")
    void anInstanceHasCoherentCaches() throws IOException {
        String endpoint = freeEndpoint();
        application
                .withConfiguration(AutoConfigurations.of(WhatnotCacheAutoConfiguration.class))
                .withUserConfiguration(CachingInstance.Caching.class, CachingInstance.Catalog.class)
                .withPropertyValues("whatnot.namespace=shop", "whatnot.cache.enabled=true")
                .withBean(Peers.class, () -> new Alone(endpoint))
                .run(context -> {
                    CachingInstance.Catalog catalog = context.getBean(CachingInstance.Catalog.class);
                    Cache products = context.getBean(CoherentCacheManager.class).getCache("products");
                    while (products.get(42) == null) { // until the cluster has formed
                        assertThat(catalog.find(42, () -> "old")).isEqualTo("old");
                        Thread.sleep(50);
                    }
                    new CoherentCacheManager(context.getBean(Namespace.class))
                            .getCache("products")
                            .evict(42);
                    assertThat(catalog.find(42, () -> "new")).isEqualTo("new");
                });
    }

    @Test
    @Tag("slow")
    void healthSaysWhatTheInstanceWaitsFor() throws IOException {
        String endpoint = freeEndpoint();
        application
                .withPropertyValues(
                        "whatnot.peers.dns=" + endpoint.replace("127.0.0.1", "localhost"),
                        "whatnot.address=" + endpoint)
                .run(context -> {
                    while (!WhatnotAutoConfigurationTest.healthOf(context).contains("whatnot found")) {
                        Thread.sleep(50);
                    }
                    assertThat(WhatnotAutoConfigurationTest.healthOf(context)).startsWith("DOWN");
                });
    }

    @Test
    void onALaptopTheProductionPropertiesNameTheLineToAdd() {
        application
                .withBean(Peers.class, () -> Peers.kubernetes("app=shop").serviceAccount(Path.of("no-such-folder")))
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("add the line whatnot.endpoints=local"));
    }

    @ParameterizedTest
    @CsvSource({"spring.context.exit, true", "spring.context.checkpoint, false"})
    void aTrainingRunJoinsNothingAndACheckpointIsRefused(String property, boolean starts) {
        // Spring reads these once for itself, so this process does not end.
        new DefaultLifecycleProcessor();
        application
                .withPropertyValues("whatnot.peers.kubernetes=app=shop")
                .withSystemProperties(property + "=onRefresh")
                .run(context -> {
                    if (starts) {
                        assertThat(context.getBean(NamespaceManager.class).copies())
                                .isEmpty();
                    } else {
                        assertThat(context.getStartupFailure()).hasStackTraceContaining("part of a checkpoint");
                    }
                });
    }

    @Test
    void anInstanceStartsWithALazyApplicationAndIsReadyWhenItHasItsCluster() throws IOException {
        CountDownLatch platformIsUp = new CountDownLatch(1);
        Alone peers = new Alone(freeEndpoint(), platformIsUp);
        application
                .withConfiguration(AutoConfigurations.of(ApplicationAvailabilityAutoConfiguration.class))
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withBean(Peers.class, () -> peers)
                .run(context -> {
                    assertThat(context.getBeanFactory().containsSingleton("whatnot"))
                            .isTrue();
                    ApplicationAvailability probes = context.getBean(ApplicationAvailability.class);
                    AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
                    AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
                    assertThat(probes.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
                    assertThat(probes.getLivenessState()).isEqualTo(LivenessState.CORRECT);
                    assertThat(WhatnotAutoConfigurationTest.healthOf(context))
                            .contains("notReady=it has no cluster yet");

                    platformIsUp.countDown();
                    while (probes.getReadinessState() != ReadinessState.ACCEPTING_TRAFFIC) {
                        Thread.sleep(20);
                    }
                    SimpleMeterRegistry registry = new SimpleMeterRegistry();
                    context.getBean("whatnotMetrics", MeterBinder.class).bindTo(registry);
                    assertThat(registry.get("whatnot.copies").gauge().value()).isOne();

                    AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
                    assertThat(probes.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
                });
    }

    static String freeEndpoint() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        for (int tries = 1; ; tries++) {
            int port = ThreadLocalRandom.current().nextInt(20_000, 30_000);
            try {
                new ServerSocket(port, 1, loopback).close();
                new ServerSocket(port + 1, 1, loopback).close();
                return "127.0.0.1:" + port;
            } catch (IOException e) {
                if (tries == 100) {
                    throw e;
                }
            }
        }
    }

    /** A service of one instance, with its record in memory. */
    static final class Alone implements Peers, Platform.RecordStore {
        private final String endpoint;
        private Optional<Version> record = Optional.empty();
        private final CountDownLatch isUp;
        private int versions;

        Alone(String endpoint) {
            this(endpoint, new CountDownLatch(0));
        }

        Alone(String endpoint, CountDownLatch isUp) {
            this.endpoint = endpoint;
            this.isUp = isUp;
        }

        @Override
        public String service() {
            return "one instance";
        }

        @Override
        public String ownEndpoint() {
            return endpoint;
        }

        @Override
        public List<String> endpoints() throws IOException {
            if (isUp.getCount() > 0) {
                throw new IOException("the platform is down");
            }
            return List.of(endpoint);
        }

        @Override
        public Optional<RecordStore> recordOf(String cluster) {
            return Optional.of(this);
        }

        @Override
        public synchronized Optional<Version> read() {
            return record;
        }

        @Override
        public synchronized boolean create(String text) {
            return record.isEmpty() && write(text);
        }

        @Override
        public synchronized boolean replace(Version read, String text) {
            return record.equals(Optional.of(read)) && write(text);
        }

        private boolean write(String text) {
            record = Optional.of(new Version(text, Integer.toString(++versions)));
            return true;
        }
    }

    /** Stops last of all life cycles, so later than a web server, and still handles a request then. */
    static final class WebServer implements SmartLifecycle {
        final AtomicReference<NamespaceManager> whatnot = new AtomicReference<>();
        private final List<Long> versions;

        WebServer(List<Long> versions) {
            this.versions = versions;
        }

        @Override
        public void start() {}

        @Override
        public void stop() {
            try {
                versions.add(Objects.requireNonNull(whatnot.get())
                        .namespace("shop")
                        .put("/x", Value.of("2"))
                        .version());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public boolean isRunning() {
            return true;
        }

        @Override
        public int getPhase() {
            return Integer.MIN_VALUE;
        }
    }
}
