package io.whatnot.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.client.NamespaceManager;
import io.whatnot.spring.CoherentCacheManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cache.Cache;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** After a failed statement, PostgreSQL answers a commit with a rollback, and its driver throws nothing. */
@ParameterizedClass
@CsvSource({"JDBC, AT_ONCE", "JDBC, BY_PROXY", "JPA, AT_ONCE", "JPA, BY_PROXY", "JPA, BY_HIBERNATE"})
final class SilentRollbackTest {
    enum Manager {
        JDBC,
        JPA
    }

    /** When a transaction gets its connection: at its beginning, or for its first statement. */
    enum Fetch {
        AT_ONCE,
        BY_PROXY,
        BY_HIBERNATE
    }

    private final Manager manager;
    private final Fetch fetch;
    private final AtomicInteger fetched = new AtomicInteger();
    private final HikariDataSource pool = new HikariDataSource();
    private final NamespaceManager client = NamespaceManager.local();
    private final GenericApplicationContext context = new GenericApplicationContext();

    private JdbcTemplate jdbc;
    private TransactionTemplate transactions;
    private Cache cache;

    SilentRollbackTest(Manager manager, Fetch fetch) {
        this.manager = manager;
        this.fetch = fetch;
    }

    @BeforeEach
    void start() throws SQLException {
        Database.createProducts(1);
        pool.setJdbcUrl(Database.URL);
        pool.setMaximumPoolSize(2);
        pool.setAutoCommit(fetch != Fetch.BY_HIBERNATE);
        DataSource counted = new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                fetched.incrementAndGet();
                return super.getConnection();
            }
        };
        DataSource source = fetch == Fetch.BY_PROXY ? new LazyConnectionDataSourceProxy(counted) : counted;
        jdbc = new JdbcTemplate(source);
        jdbc.execute("select 1"); // the proxy learns the pool's defaults
        transactions = new TransactionTemplate(managerOf(source));

        CoherentCacheManager caches = new CoherentCacheManager(
                client.namespace("shop"),
                1,
                (name, builder) -> builder.readWait(Duration.ofMinutes(1)).readerTimeout(Duration.ofMinutes(1)));
        context.registerBean(CoherentCacheManager.class, () -> caches);
        context.registerBean(PlatformTransactionManager.class, transactions::getTransactionManager);
        context.refresh();
        cache = caches.getCache("products");
        cache.get(0); // starts the cache
    }

    private PlatformTransactionManager managerOf(DataSource source) {
        if (manager == Manager.JDBC) {
            return new JdbcTransactionManager(source);
        }
        LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
        unit.setDataSource(source);
        unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        unit.setManagedTypes(PersistenceManagedTypes.of(Product.class.getName()));
        unit.setJpaPropertyMap(Map.of(
                "hibernate.cache.use_second_level_cache",
                false,
                "hibernate.connection.provider_disables_autocommit",
                fetch == Fetch.BY_HIBERNATE));
        unit.afterPropertiesSet();
        return new JpaTransactionManager(unit.getObject());
    }

    @AfterEach
    void stop() {
        if (transactions.getTransactionManager() instanceof JpaTransactionManager jpa) {
            jpa.getEntityManagerFactory().close();
        }
        context.close();
        client.close();
        pool.close();
    }

    private void insertAndLoad() {
        jdbc.update("insert into product values (1, 10)");
        cache.get(1, () -> jdbc.queryForObject("select price from product where id = 1", Long.class));
    }

    private void failAndGoOn() {
        assertThatThrownBy(() -> jdbc.update("insert into product values (0, 0)"))
                .isInstanceOf(DuplicateKeyException.class);
    }

    @Test
    void aCommitStoresItsLoads() {
        transactions.executeWithoutResult(status -> insertAndLoad());

        assertThat(cache.get(1, Long.class)).isEqualTo(10);
    }

    @Test
    void aSilentRollbackStoresNothing() throws SQLException {
        transactions.executeWithoutResult(status -> {
            insertAndLoad();
            failAndGoOn();
        });

        assertThat(Database.prices()).containsExactly(0L);
        assertThat(cache.get(1)).isNull();
    }

    @Test
    void norDoesOneThatACallbackCauses() throws SQLException {
        transactions.executeWithoutResult(status -> {
            insertAndLoad();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean isReadOnly) {
                    failAndGoOn();
                }
            });
        });

        assertThat(Database.prices()).containsExactly(0L);
        assertThat(cache.get(1)).isNull();
    }

    @Test
    void theCheckFetchesNoConnection() {
        fetched.set(0);

        transactions.executeWithoutResult(status -> cache.get(1, () -> 10L));

        assertThat(fetched).hasValue(fetch == Fetch.AT_ONCE ? 1 : 0);
        assertThat(cache.get(1, Long.class)).isEqualTo(10);
    }
}
