package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.spring.cache.RequestStart;
import io.whatnot.testing.LocalCluster;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.hibernate.Hibernate;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.UserCredentialsDataSourceAdapter;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Both kinds of cache beside plain JDBC, other versions and tenants. {@link DeploymentsDifferentialTest} has the results; this has the costs and the words. */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
final class DeploymentsTest {
    private final LocalCluster cluster = new LocalCluster();
    private final DataSource database = Store.newDatabase();
    private final List<Store> stores = new ArrayList<>();

    private Store start(Store.Version version, String... properties) {
        return start(version, database, context -> {}, properties);
    }

    private Store start(
            Store.Version version,
            DataSource source,
            Consumer<AnnotationConfigApplicationContext> more,
            String... properties) {
        stores.add(new Store(version, cluster.client("store-" + UUID.randomUUID()), source, more, properties));
        return stores.get(stores.size() - 1);
    }

    @AfterEach
    void stop() {
        Store.TENANT.remove();
        stores.forEach(Store::close);
        cluster.close();
        new JdbcTemplate(database).execute("shutdown");
    }

    private static boolean isHit(Store store, Class<?> type, int id) {
        long before = store.statistics().getPrepareStatementCount();
        store.inTransaction(() -> store.entities.find(type, id));
        return store.statistics().getPrepareStatementCount() == before;
    }

    private static void awaitHit(Store store, Class<?> type, int id) {
        await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> isHit(store, type, id));
    }

    private static boolean storesPrices(Store store) {
        store.services.price(1, () -> 1);
        return store.services.price(1, () -> 2) == 1;
    }

    // ---- plain JDBC

    @Test
    void hibernatesOwnWriteDropsOnlyItsRowAndAnotherTableNothing() {
        Store store = start(Store.Version.OLD);
        awaitHit(store, Store.Customer.class, 2);
        store.inTransaction(() -> store.entities.find(Store.Customer.class, 1).name = "new");
        store.jdbc.update("insert into log values ('customer')");
        store.inTransaction(() -> store.entities
                .createNativeQuery("update note set text = 'customer'")
                .executeUpdate());
        assertThat(isHit(store, Store.Customer.class, 2)).isTrue();
    }

    @Test
    void aTransactionsOwnPlainWriteDoesNotMakeItsHitStale() {
        Store store = start(Store.Version.OLD);
        awaitHit(store, Store.Customer.class, 1);
        store.inTransaction(() -> {
            Store.Customer customer = store.entities.find(Store.Customer.class, 1);
            store.jdbc.update("update customer set name = 'plain' where id = 1");
            customer.name = "new";
            return customer;
        });
        assertThat(store.name(1)).isEqualTo("new");
    }

    @Test
    void aWriteThroughAViewEmptiesTheCache() {
        new JdbcTemplate(database).execute("create synonym client for customer");
        Store store = start(Store.Version.OLD);
        awaitHit(store, Store.Customer.class, 1);
        store.jdbc.update("update client set name = 'new'");
        assertThat(store.name(1)).isEqualTo("new");
    }

    @Test
    void anUpdatableResultSetWritesItsTable() {
        Store store = start(Store.Version.OLD);
        awaitHit(store, Store.Customer.class, 1);
        store.jdbc.execute((ConnectionCallback<Object>) connection -> {
            try (Statement query =
                    connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)) {
                ResultSet rows = query.executeQuery("select * from customer where id = 1");
                rows.next();
                assertThat(store.name(1)).isEqualTo("old");
                rows.updateString("name", "new");
                rows.updateRow();
                assertThat(store.name(1)).isEqualTo("new");
            }
            return null;
        });
        awaitHit(store, Store.Customer.class, 1);
    }

    @Test
    void aCascadeThatTheApplicationAddsLaterCounts() {
        Store store = start(Store.Version.OLD);
        store.jdbc.update("delete from note where id = 3");
        store.jdbc.execute("alter table customer add foreign key (id) references note on delete cascade");
        awaitHit(store, Store.Customer.class, 1);
        store.jdbc.update("delete from note where id = 1");
        assertThat(store.inTransaction(() -> store.entities.find(Store.Customer.class, 1)))
                .isNull();
    }

    @Test
    void aPlainWriteIsRefusedWithoutTheCluster() {
        Store store = start(Store.Version.OLD);
        store.context.getBean(NamespaceManager.class).close();
        assertThatThrownBy(() -> store.jdbc.update("update customer set name = 'new'"))
                .hasMessageContaining("refused before its commit");
        assertThatThrownBy(() -> store.inTransaction(() -> store.jdbc.update("update customer set name = 'new'")))
                .hasStackTraceContaining("refused before its commit");
        assertThat(store.name(1)).isEqualTo("old");
    }

    @Test
    void theTableOfThePeersNeedsNoCluster() {
        new JdbcTemplate(database).execute("create table whatnot_peers (name varchar(20))");
        Store store = start(Store.Version.OLD);
        store.context.getBean(NamespaceManager.class).close();
        assertThat(store.jdbc.update("insert into whatnot_peers values ('a')")).isOne();
    }

    @Test
    void aStartThatFailsAfterItsMigrationHasEvicted() {
        Store old = start(Store.Version.OLD, "whatnot.cache.caches.names.tables=customer");
        awaitHit(old, Store.Customer.class, 1);
        old.services.name(1, () -> old.name(1));
        assertThatThrownBy(() -> start(
                        Store.Version.OLD,
                        database,
                        context -> {
                            context.registerBean("failing", InitializingBean.class, () -> () -> {
                                throw new IllegalStateException("a setting is missing");
                            });
                            context.registerBean(
                                    "migration",
                                    Migration.class,
                                    () -> new Migration(context.getBean(DataSource.class)));
                            context.addBeanFactoryPostProcessor(beans -> beans.getBeanDefinition("whatnotTablesStart")
                                    .setDependsOn("migration"));
                        },
                        "whatnot.cache.caches.names.tables=customer"))
                .hasStackTraceContaining("a setting is missing");
        assertThat(old.name(1)).isEqualTo("migrated");
        assertThat(old.services.name(1, () -> old.name(1))).isEqualTo("migrated");
    }

    record Migration(DataSource database) implements InitializingBean {
        @Override
        public void afterPropertiesSet() {
            new JdbcTemplate(database).update("update customer set name = 'migrated'");
        }
    }

    // ---- versions

    @Test
    void whatOnlyOneVersionCachesIsStoredWhenTheOtherHasLeft(CapturedOutput log) {
        Store old = start(Store.Version.OLD);
        Store next = start(Store.Version.NEW);
        awaitHit(next, Store.Customer.class, 1);
        cluster.pass(Duration.ofMinutes(3));
        assertThat(List.of(isHit(next, Store.Item.class, 1), isHit(next, Store.Item.class, 1), storesPrices(next)))
                .containsOnly(false);
        assertThat(log)
                .contains(
                        "would not report the changes of [prices]", "changes of [" + Store.Item.class.getName() + "]");

        old.close();
        await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> {
            cluster.pass(Duration.ofSeconds(10));
            return isHit(next, Store.Item.class, 1) && storesPrices(next);
        });
    }

    @Test
    void anotherApplicationCountsOnlyForTheTablesThatItMaps() {
        start(Store.Version.OLD, "spring.application.name=billing");
        Store next = start(Store.Version.NEW, "spring.application.name=sales");
        assertThat(storesPrices(next)).isTrue();
        assertThat(List.of(isHit(next, Store.Item.class, 1), isHit(next, Store.Item.class, 1)))
                .containsOnly(false);
    }

    @Test
    void aListThatOnlyOneVersionHasHidesItsCache() {
        Store next = start(Store.Version.OLD, "whatnot.cache.caches.names.tables=customer");
        next.services.name(1, () -> next.name(1));
        start(Store.Version.OLD).jdbc.update("update customer set name = 'new'");
        assertThat(next.services.name(1, () -> next.name(1))).isEqualTo("new");
    }

    // ---- tenants

    @Test
    void aConnectionOfAnotherTenantKeepsItsDataOutOfTheCaches() {
        DataSource other = Store.newDatabase();
        new JdbcTemplate(other).update("update customer set name = 'of globex'");
        Store store = start(Store.Version.OLD, Store.router(Map.of("acme", database, "globex", other)), context -> {});
        store.services.note(2, () -> "starts the cache");
        store.inTransaction(() -> {
            Store.TENANT.set("globex"); // too late for this transaction
            return store.services.note(1, () -> store.name(1));
        });
        assertThat(store.services.note(1, () -> store.name(1))).isEqualTo("of globex");
        awaitHit(store, Store.Customer.class, 1);
        new JdbcTemplate(other).execute("shutdown");
    }

    @ParameterizedTest
    @ValueSource(strings = {"set schema public", "use public", "setSchema", "another user"})
    void afterASignOfTenantsNothingIsServed(String sign, CapturedOutput log) {
        Store store = start(Store.Version.OLD);
        awaitHit(store, Store.Customer.class, 1);
        store.services.note(1, () -> "of one");
        show(sign, store);
        assertThat(store.services.note(1, () -> "of another")).isEqualTo("of another");
        assertThat(store.services.note(1, () -> "of a third")).isEqualTo("of a third");
        assertThat(List.of(isHit(store, Store.Customer.class, 1), isHit(store, Store.Customer.class, 1)))
                .containsOnly(false);
        assertThat(log).containsOnlyOnce("io.whatnot.spring.CurrentTenant");
    }

    private static void show(String sign, Store store) {
        if (sign.equals("another user")) {
            UserCredentialsDataSourceAdapter asUser = new UserCredentialsDataSourceAdapter();
            asUser.setTargetDataSource(store.jdbc.getDataSource());
            asUser.setCredentialsForCurrentThread("acme", "");
            store.jdbc.execute("create user acme password '' admin");
            new JdbcTemplate(asUser).execute("select 1");
            return;
        }
        store.jdbc.execute((ConnectionCallback<Object>) connection -> {
            if (sign.equals("setSchema")) {
                connection.setSchema("PUBLIC");
            } else {
                connection.createStatement().execute(sign);
            }
            return null;
        });
    }

    @Test
    void aBeanExplainsTheSignAndMayUseACacheItself() {
        AtomicReference<Store.Services> services = new AtomicReference<>();
        CurrentTenant tenant =
                () -> Objects.requireNonNull(services.get()).note(2, () -> "tenant ") + Store.TENANT.get();
        Store store =
                start(Store.Version.OLD, database, context -> context.registerBean(CurrentTenant.class, () -> tenant));
        services.set(store.services);
        show("setSchema", store);
        for (String round : List.of("first", "second")) {
            for (String name : List.of("acme", "globex")) {
                Store.TENANT.set(name);
                assertThat(store.services.note(1, () -> round + " of " + name)).isEqualTo("first of " + name);
            }
        }
        store.services.changeNote(1, () -> {});
        Store.TENANT.set("acme");
        assertThat(store.services.note(1, () -> "after the eviction")).isEqualTo("after the eviction");
    }

    @Test
    void aThreadWhoseTenantFailsGetsNothingOfTheDefaultOne() {
        CurrentTenant tenant = () -> Store.TENANT.get().equals("acme") ? null : Integer.parseInt("none");
        Store store =
                start(Store.Version.OLD, database, context -> context.registerBean(CurrentTenant.class, () -> tenant));
        store.services.note(1, () -> "of the default");
        Store.TENANT.set("globex");
        assertThat(store.services.note(1, () -> "a miss")).isEqualTo("a miss");
    }

    @Test
    void springsCachesAskHibernatesResolver() {
        Store store = start(Store.Version.OLD, database, context -> context.registerBean(Resolver.class));
        assertThat(store.services.note(1, Store.TENANT::get)).isEqualTo("acme");
        assertThat(store.services.note(1, () -> "a miss")).isEqualTo("acme");
        Store.TENANT.set("globex");
        assertThat(store.services.note(1, Store.TENANT::get)).isEqualTo("globex");
    }

    static final class Resolver implements CurrentTenantIdentifierResolver<String> {
        @Override
        public String resolveCurrentTenantIdentifier() {
            return Store.TENANT.get();
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return false;
        }
    }

    // ---- copies

    @Test
    void aChangeThatAnOpenSessionDoesNotSaveIsNotStored() {
        Store store = start(Store.Version.OLD);
        store.services.note(2, () -> "starts the cache");
        EntityManagerFactory unit = store.context.getBean(EntityManagerFactory.class);
        for (int discount : List.of(50, 0)) {
            RequestStart request = new RequestStart();
            try (request;
                    EntityManager open = unit.createEntityManager()) {
                TransactionSynchronizationManager.bindResource(unit, new EntityManagerHolder(open));
                open.find(Store.Item.class, 1).price -= discount;
                store.services.note(1, () -> open.find(Store.Item.class, 1).price);
            } finally {
                TransactionSynchronizationManager.unbindResource(unit);
            }
        }
        assertThat(store.services.<Object>note(1, () -> "a miss")).isEqualTo(0);
    }

    @Test
    void anEntityIsCopiedUnlessAPartIsNotLoaded(CapturedOutput log) {
        Store store = start(Store.Version.OLD);
        store.services.note(2, () -> "starts the cache");
        Supplier<Store.Item> lazy = () -> store.entities.getReference(Store.Item.class, 1);
        store.inTransaction(() -> store.services.note(1, lazy));
        assertThat(log).contains("Hibernate has not loaded its lazy reference to " + Store.Item.class.getName());

        store.inTransaction(() -> store.services.note(1, () -> {
            Hibernate.initialize(lazy.get());
            return lazy.get();
        }));
        Supplier<Store.Item> miss = () -> fail("a miss");
        store.services.note(1, miss).price = 99;
        assertThat(store.services.note(1, miss))
                .isExactlyInstanceOf(Store.Item.class)
                .hasFieldOrPropertyWithValue("price", 0);
    }
}
