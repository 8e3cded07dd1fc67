package io.whatnot.compare;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.spring.EnableLeases;
import io.whatnot.spring.WithLease;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * Sells a product by JPA, with {@code @WithLease} around {@code @Transactional}. Its cluster is in the process, so that no network
 * hides the cost of the checks. Each version of Whatnot gets it in a class loader of its own, so it shows only the JDK's types.
 */
public final class JpaSales implements Function<Duration, double[]>, AutoCloseable {
    private final NamespaceManager whatnot = NamespaceManager.local();
    private final HikariDataSource database = new HikariDataSource();
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    /** It has no version. */
    @Entity(name = "Product")
    public static class Product {
        @Id
        long id;

        int stock;
    }

    /** The bean. */
    @EnableLeases
    @EnableTransactionManagement
    public static class Shop {
        private final EntityManager entities;

        public Shop(EntityManagerFactory factory) {
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        @WithLease("/stock/#{#p0}")
        @Transactional
        public void sell(long id) {
            entities.find(Product.class, id).stock--;
        }
    }

    public JpaSales(String url) {
        database.setJdbcUrl(url);
        database.setDriverClassName("org.postgresql.Driver");
        database.setUsername("shop");
        database.setPassword("test");
        context.register(Shop.class);
        context.registerBean(Namespace.class, () -> whatnot.namespace("shop"));
        context.registerBean(LocalContainerEntityManagerFactoryBean.class, () -> {
            LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
            unit.setDataSource(database);
            unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            unit.setManagedTypes(PersistenceManagedTypes.of(Product.class.getName()));
            unit.setJpaPropertyMap(Map.of(
                    "hibernate.hbm2ddl.auto", "create",
                    "hibernate.generate_statistics", "true",
                    "hibernate.session.events.log", "false",
                    "hibernate.cache.use_second_level_cache", "false"));
            return unit;
        });
        context.registerBean(JpaTransactionManager.class, () -> new JpaTransactionManager(factory()));
        context.refresh();
        factory().unwrap(SessionFactory.class).inTransaction(session -> session.persist(new Product()));
    }

    private EntityManagerFactory factory() {
        return context.getBean(EntityManagerFactory.class);
    }

    /** Sells for this time in one thread. Returns the sales per second, and the statements per sale. */
    @Override
    public double[] apply(Duration turn) {
        Shop shop = context.getBean(Shop.class);
        Statistics counts = factory().unwrap(SessionFactory.class).getStatistics();
        counts.clear();
        long start = System.nanoTime();
        long sales = 0;
        for (; System.nanoTime() - start < turn.toNanos(); sales++) {
            shop.sell(0);
        }
        return new double[] {
            sales * 1e9 / (System.nanoTime() - start), (double) counts.getPrepareStatementCount() / sales
        };
    }

    @Override
    public void close() {
        context.close();
        database.close();
        whatnot.close();
    }
}
