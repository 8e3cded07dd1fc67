package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.baomidou.dynamic.datasource.tx.ConnectionProxy;
import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.spring.tables.WrappedDataSource;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** How an application with lists of tables starts and stops. */
final class TablesStartTest extends TableInstances {
    private static final String TABLES = "whatnot.cache.caches.roles.tables";

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    TableInstance.POOL, WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class))
            .withPropertyValues(
                    "spring.datasource.url=" + url,
                    "whatnot.endpoints=local",
                    "whatnot.namespace=shop",
                    "whatnot.cache.enabled=true");
    private final ApplicationContextRunner withTables = application.withPropertyValues(TABLES + "=role");

    private static void assertFollows(TableInstance instance) {
        instance.role();
        assertThat(instance.hasHit()).isTrue();
        instance.transactions.executeWithoutResult(status -> {
            instance.jdbc.update("update role set name = 'new'");
            TwoInstances.inThread(instance::role).join();
        });
        assertThat(instance.role()).isEqualTo("new/1");
    }

    @Test
    void withoutACacheOrByThePropertyNothingIsWrapped() {
        for (String property : List.of("whatnot.cache.enabled=false", "whatnot.cache.watch-data-sources=false")) {
            application
                    .withPropertyValues("whatnot.cache.caches.tables.maximum-size=1", property)
                    .run(context ->
                            assertThat(context.getBean(DataSource.class)).isExactlyInstanceOf(HikariDataSource.class));
        }
    }

    @Test
    void thePoolKeepsItsTypeAndItsMetersAndIsClosed() throws SQLException {
        TableInstance instance = start();
        HikariDataSource pool = instance.context.getBean(HikariDataSource.class);

        try (Connection connection = pool.getConnection()) {
            assertThat(connection.isValid(0)).isTrue();
            assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isOne();
            assertThat(instance.context
                            .getBean(DataSourcePoolMetadataProvider.class)
                            .getDataSourcePoolMetadata(new LazyConnectionDataSourceProxy(pool))
                            .getActive())
                    .isOne();
        }
        assertThat(WrappedDataSource.original(pool)).isExactlyInstanceOf(HikariDataSource.class);
        instance.close();
        assertThat(pool.isClosed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lazy", "aware", "router", "final", "covariant"})
    void anyKindOfDataSourceIsFollowed(String kind) {
        DataSource plain = new DriverManagerDataSource(url);
        assertFollows(start(context -> context.registerBean(DataSource.class, () -> switch (kind) {
            case "lazy" -> new LazyConnectionDataSourceProxy(plain);
            case "aware" -> new TransactionAwareDataSourceProxy(plain);
            case "covariant" -> new Covariant(url);
            case "router" -> routerTo(plain);
            default -> {
                org.h2.jdbcx.JdbcDataSource h2 = new org.h2.jdbcx.JdbcDataSource();
                h2.setURL(url.replace(";USER=sa", ""));
                h2.setUser("sa");
                yield h2;
            }
        })));
    }

    interface PooledConnection extends Connection {}

    /** It declares its own type of connections, as Druid does. */
    public static class Covariant extends DriverManagerDataSource {
        Covariant(String url) {
            super(url);
        }

        @Override
        public PooledConnection getConnection() throws SQLException {
            ProxyFactory proxy = new ProxyFactory(super.getConnection());
            proxy.addInterface(PooledConnection.class);
            return (PooledConnection) proxy.getProxy();
        }
    }

    /** While it has a shared connection, it hands out only that. */
    static class Sharing extends DriverManagerDataSource {
        @SuppressWarnings("ThreadLocalUsage") // each test has its own
        final ThreadLocal<Connection> shared = new ThreadLocal<>();

        @Override
        public Connection getConnection() throws SQLException {
            return shared.get() != null ? shared.get() : super.getConnection();
        }
    }

    private TableInstance startSharing(Connection connection) throws SQLException {
        Sharing source = new Sharing();
        source.setUrl(url);
        TableInstance instance = start(context -> context.registerBean(DataSource.class, () -> source));
        connection.setAutoCommit(false);
        source.shared.set(connection);
        instance.jdbc.update("update role set name = 'new'");
        source.shared.remove();
        TwoInstances.inThread(instance::role).join();
        return instance;
    }

    @Test
    void soIsATransactionOfDynamicDataSource(CapturedOutput log) throws SQLException {
        ConnectionProxy shared = new ConnectionProxy(DriverManager.getConnection(url), "master");
        TableInstance instance = startSharing(shared);

        shared.notify(true);

        assertThat(instance.role()).isEqualTo("new/1");
        assertThat(log).doesNotContain("stays open");
    }

    @Test
    void theLogNamesAnyOtherConnectionThatIgnoresItsClose(CapturedOutput log) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            startSharing(new SingleConnectionDataSource(connection, true).getConnection());
        }

        assertThat(log).contains("stays open without auto-commit");
    }

    static class Own extends DriverManagerDataSource {}

    @Test
    void aClassThatIsNotPublicKeepsItsTypeToo() {
        withTables
                .withBean(Own.class, Own::new, bean -> bean.getPropertyValues().add("url", url))
                .run(context -> assertThat(context.getBean(DataSource.class)).isInstanceOf(Own.class));
    }

    private static DataSource routerTo(DataSource target) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return "only";
            }
        };
        router.setTargetDataSources(Map.of("only", target));
        return router;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "=ROLE",
                "= \"Role\" , audit,",
                "=public.role",
                "=`PUBLIC`.`role`",
                "[0]='role'",
                "[0]=audit, [role]"
            })
    void aNameMayBeWrittenInAnyUsualWay(String list) {
        assertFollows(start(TABLES + list));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "roles | Did you mean \"ROLE\"?",
                "audit role | with commas",
                "other.role | no such table",
                "role_names | is a view",
                "',' | is empty"
            })
    void aWrongNameStopsTheStart(String list, String advice) {
        assertThatThrownBy(() -> start(TABLES + "=" + list))
                .hasStackTraceContaining(TABLES)
                .hasStackTraceContaining(advice);
    }

    @Test
    void soDoesWhatWouldBreakThePromise() {
        application
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource(
                                "systemEnvironment", Map.of("WHATNOT_CACHE_CACHES_USER_ROLES_TABLES", "role"))))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("each underscore separates"));
        withTables
                .withBean("one", DataSource.class, () -> new DriverManagerDataSource(url))
                .withBean("other", DataSource.class, () -> new DriverManagerDataSource(url))
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("[one, other]", "@Primary"));
        withTables
                .withInitializer(context ->
                        context.getBeanFactory().registerSingleton("given", new DriverManagerDataSource(url)))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("\"given\", which may have been created too early"));
        withTables
                .withBean(ConcurrentMapCacheManager.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("its own CacheManager"));
        application
                .withPropertyValues("whatnot.cache.defaults.tables=role")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("its own list"));
    }

    @Test
    void optionsThatWouldHaveNoEffectStopTheStart() {
        withTables
                .withPropertyValues("whatnot.cache.enabled=false")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("enabled is not true"));
        ApplicationContextRunner forgotten = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(WhatnotAutoConfiguration.class))
                .withPropertyValues("whatnot.endpoints=local", "whatnot.cache.defaults.maximum-size=5");
        forgotten.run(context -> assertThat(context).getFailure().hasMessageContaining("enabled is not true"));
        forgotten
                .withPropertyValues("whatnot.cache.enabled=false")
                .run(context -> assertThat(context).hasNotFailed());
        ApplicationContextRunner catalog =
                withTables.withUserConfiguration(CachingInstance.Caching.class, CachingInstance.Catalog.class);
        ApplicationContextRunner misspelled = catalog.withPropertyValues("whatnot.cache.caches.Product.tables=audit");
        misspelled.run(context ->
                assertThat(context).getFailure().hasMessageContaining("whatnot.cache.caches[products].tables"));
        misspelled
                .withPropertyValues("spring.cache.cache-names=Product")
                .run(context -> assertThat(context).hasNotFailed());
        catalog.run(
                context -> assertThat(context).as("no name is similar to roles").hasNotFailed());
    }

    static class UserRoles {
        @Cacheable("sys:userRoles")
        public String find(Supplier<String> body) {
            return body.get();
        }
    }

    @Test
    void theNameOfACacheMatchesWhateverItsCaseAndPunctuation() {
        String list = "whatnot.cache.caches.sys-user-roles.tables=role";
        TableInstance reader = start(context -> context.registerBean(UserRoles.class), list);
        TableInstance writer = start(context -> context.registerBean(UserRoles.class), list);
        Supplier<String> load = reader::uncached;
        reader.context.getBean(UserRoles.class).find(load);
        assertThat(reader.cache("sys:userRoles").get(load)).isNotNull();

        writer.jdbc.update("update role set name = 'new'");

        assertThat(reader.context.getBean(UserRoles.class).find(load)).isEqualTo("new/1");
    }

    @Test
    void anotherSpellingThatOnlyTheCodeKnowsStoresNothing() {
        TableInstance instance = start();

        instance.cache("ROLES").get("key", instance::uncached);

        assertThat(instance.unstored("ROLES")).isEqualTo(Map.of("other-spelling", 1L));
    }

    @Test
    void aDatabaseThatIsDownAtTheStartIsLookedUpWithItsFirstConnection() {
        TableInstance running = start();
        running.role();
        DriverManagerDataSource source = new DriverManagerDataSource("jdbc:none:");
        TableInstance late = start(context -> context.registerBean(DataSource.class, () -> source));
        late.cache("roles").get("key", () -> "guessed");
        assertThat(late.hasHit()).isFalse();

        source.setUrl(url);
        late.jdbc.update("delete from org");

        assertThat(running.role()).isEqualTo("old/");
        late.role();
        assertThat(late.hasHit()).isTrue();
    }

    @Test
    void aTableMayBeInASecondDataSource() {
        TableInstance instance = start(context -> {
            context.registerBean(
                    "first",
                    DataSource.class,
                    () -> new DriverManagerDataSource("jdbc:h2:mem:"),
                    bean -> bean.setPrimary(true));
            context.registerBean("second", DataSource.class, () -> new DriverManagerDataSource(url));
        });
        instance.roles.find(() -> "old");
        assertThat(instance.hasHit()).isTrue();

        new JdbcTemplate(instance.context.getBean("second", DataSource.class)).update("delete from org");

        assertThat(instance.hasHit()).isFalse();
    }

    @Test
    void aMaterializedViewIsATable() {
        UnaryOperator<Object> asPostgresql = type -> "VIEW".equals(type) ? "MATERIALIZED VIEW" : type;
        UnaryOperator<Object> metadata =
                data -> changing(data, "getTables", rows -> changing(rows, "getString", asPostgresql));
        DataSource source = changing(
                (DataSource) new DriverManagerDataSource(url),
                "getConnection",
                connection -> changing(connection, "getMetaData", metadata));
        TableInstance instance =
                start(context -> context.registerBean(DataSource.class, () -> source), TABLES + "=role_names");
        instance.roles.find(() -> "old");
        assertThat(instance.hasHit()).isTrue();

        instance.jdbc.execute("alter view role_names recompile"); // in place of a REFRESH

        assertThat(instance.hasHit()).isFalse();
    }

    @Test
    void thePoolCanEvictAConnection() throws SQLException {
        HikariDataSource pool = start().context.getBean(HikariDataSource.class);
        Connection connection = pool.getConnection();
        Connection physical = connection.unwrap(JdbcConnection.class);

        pool.evictConnection(connection);

        await().until(physical::isClosed);
    }

    record Migration(DataSource database, String sql) implements InitializingBean {
        @Override
        public void afterPropertiesSet() {
            new JdbcTemplate(database).execute(sql);
        }
    }

    private TableInstance migrate(String sql) {
        return start(context ->
                context.registerBean(Migration.class, () -> new Migration(context.getBean(DataSource.class), sql)));
    }

    @Test
    void aMigrationHasEvictedWhenTheStartEnds() {
        TableInstance running = start();
        running.role();

        migrate("delete from org");

        assertThat(running.hasHit()).isFalse();
    }

    @Test
    void aToolThatFindsNothingToDoEvictsForAnEarlierStartThatHasFailed() {
        TableInstance running = start();
        running.role();
        otherProgram.update("update role set name = 'new'");

        migrate("select count(*) from audit");

        await().until(() -> running.role().equals("new/1"));
    }

    static final class Farewell implements DisposableBean {
        private final DataSource database;

        Farewell(DataSource database) {
            this.database = database;
        }

        @Override
        public void destroy() {
            new JdbcTemplate(database).execute("update role set name = 'new'");
        }
    }

    @Test
    void aBeanCanStillWriteWhileItIsDestroyed() {
        withTables
                .withUserConfiguration(Farewell.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(otherProgram.queryForObject("select name from role", String.class))
                .isEqualTo("new");
    }
}
