package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A request whose session stays open must not sell from a product that it has loaded before the lease. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OpenInViewTest {
    private final AnnotationConfigApplicationContext context =
            new AnnotationConfigApplicationContext(Application.class, Shop.class);
    private final Shop shop = context.getBean(Shop.class);
    private final JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));

    @Entity(name = "Product")
    static class Product {
        @Id
        long id;

        int stock;
    }

    static class Shop {
        @PersistenceContext
        @SuppressWarnings("NullAway.Init")
        EntityManager entities;

        @Transactional(readOnly = true)
        public boolean exists(long id) {
            return entities.find(Product.class, id) != null;
        }

        @WithLease("/stock/#{#p0}")
        @Transactional
        public void sell(long id) {
            entities.find(Product.class, id).stock--;
        }

        @Transactional
        public void inTransaction(Runnable work) {
            work.run();
        }

        @WithLease(value = "/stock", prefix = true)
        public void withAllStock(Runnable work) {
            work.run();
        }

        @WithLease("/stock/#{#p0}")
        public void refreshAndSell(long id) {
            Product product = entities.find(Product.class, id);
            entities.refresh(product);
            product.stock--;
        }

        public void add(long id) {
            Product product = new Product();
            product.id = id;
            entities.persist(product);
        }

        public void count() {
            entities.createQuery("select count(*) from Product", Long.class).getSingleResult();
        }

        public void clear() {
            entities.clear();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableLeases
    @EnableTransactionManagement
    static class Application {
        @Bean
        NamespaceManager whatnot() {
            return NamespaceManager.local();
        }

        @Bean
        Namespace namespace(NamespaceManager whatnot) {
            return whatnot.namespace("shop");
        }

        @Bean
        EmbeddedDatabase database() {
            return new EmbeddedDatabaseBuilder()
                    .setType(EmbeddedDatabaseType.H2)
                    .generateUniqueName(true)
                    .build();
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entities(DataSource database) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(database);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Product.class.getName()));
            factory.setJpaPropertyMap(
                    Map.of("hibernate.hbm2ddl.auto", "create", "hibernate.cache.use_second_level_cache", "false"));
            return factory;
        }

        @Bean
        JpaTransactionManager transactions(EntityManagerFactory entities) {
            return new JpaTransactionManager(entities);
        }
    }

    @BeforeEach
    void fillTheShelves() {
        jdbc.update("merge into product (id, stock) values (1, 10), (2, 10)");
    }

    @AfterAll
    void close() {
        context.close();
    }

    @Test
    void anEntityFromBeforeTheLeaseIsRefusedAlsoInsideALaterTransaction() {
        inRequest(() -> {
            shop.exists(1);
            jdbc.update("update product set stock = 9 where id = 1");

            assertThatThrownBy(() -> shop.sell(1))
                    .hasMessageContainingAll("Shop.sell", "spring.jpa.open-in-view=false");
            assertThatThrownBy(() -> shop.inTransaction(() -> shop.sell(1)))
                    .hasMessageContaining("spring.jpa.open-in-view=false");

            shop.exists(1);
            shop.clear();
            shop.sell(1);
        });

        assertThat(stock(1)).isEqualTo(8);
    }

    @Test
    void whatTheTransactionOrTheLeaseHasLoadedItselfIsNoObstacle() {
        inRequest(() -> shop.inTransaction(this::sellBoth));
        inRequest(() -> shop.withAllStock(this::sellBoth));
        shop.exists(1);
        sellBoth();

        assertThat(stock(1)).isEqualTo(4);
        assertThat(stock(2)).isEqualTo(7);
    }

    @Test
    void theMethodMayNotChangeWhatItsCallersTransactionHasReadBeforeTheLease() {
        assertThatThrownBy(() -> shop.inTransaction(() -> {
                    shop.exists(1);
                    shop.sell(1);
                }))
                .hasMessageContainingAll("Shop.sell", "Product", "EntityManager.refresh");
        assertThat(stock(1)).isEqualTo(10);

        shop.inTransaction(() -> {
            shop.exists(1);
            shop.sell(2);
            shop.refreshAndSell(1);
            shop.add(3);
            shop.sell(3);
        });
        assertThat(List.of(stock(1), stock(2), stock(3))).containsExactly(9, 9, -1);
    }

    @Test
    void aRequestWaitsWithoutItsConnection() {
        inRequest(() -> {
            shop.count();
            assertThat(connections()).isEqualTo(2);
            shop.withAllStock(() -> assertThat(connections()).isEqualTo(1));
            shop.sell(1);
        });

        assertThat(stock(1)).isEqualTo(9);
    }

    /** With the one that asks. */
    private Integer connections() {
        return jdbc.queryForObject("select count(*) from information_schema.sessions", Integer.class);
    }

    private void sellBoth() {
        shop.sell(1);
        shop.sell(2);
        shop.sell(1);
    }

    /** As Spring's interceptor for open-in-view does. */
    private void inRequest(Runnable request) {
        EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
        try (EntityManager entities = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
            request.run();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    private Integer stock(long id) {
        return jdbc.queryForObject("select stock from product where id = ?", Integer.class, id);
    }
}
