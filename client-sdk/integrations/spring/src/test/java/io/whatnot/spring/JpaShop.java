package io.whatnot.spring;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.testing.LocalCluster;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.SecondaryTable;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.descriptor.WrapperOptions;
import org.hibernate.type.descriptor.java.JavaType;
import org.hibernate.type.format.FormatMapper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** An application with JPA and without caches. Its products 1 and 2 have a stock of 10, and no version. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
abstract class JpaShop {
    final LocalCluster cluster = new LocalCluster();
    final NamespaceManager client = cluster.client("own");
    final Namespace whatnot = client.namespace("shop");
    final List<String> statements = new CopyOnWriteArrayList<>();

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    final AnnotationConfigApplicationContext context = start();
    final EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
    final EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    final Shop shop = context.getBean(Shop.class);

    /** Its statements commit at once, also while the thread has a transaction. */
    final JdbcTemplate otherProgram = new JdbcTemplate(database());

    @Entity(name = "Product")
    static class Product {
        @Id
        long id;

        String code;
        int stock = 10;

        @Embedded
        Shelf shelf = new Shelf();

        @Column(precision = 6, scale = 2)
        BigDecimal price;

        @Column(columnDefinition = "timestamp(0) with time zone")
        Instant changed;

        @Convert(converter = Salted.class)
        String secret = "secret";

        @ElementCollection
        List<String> notes = new ArrayList<>(List.of("old"));

        @ElementCollection
        @OrderColumn
        List<Slot> slots = new ArrayList<>(List.of(new Slot(1), new Slot(2)));

        @ElementCollection
        Map<String, Integer> sizes = new HashMap<>(Map.of("small", 1));

        @ManyToMany
        Set<Customer> fans = new HashSet<>();
    }

    @Embeddable
    static class Shelf {
        int shown = 10;

        @ManyToOne
        Customer keeper;
    }

    @Embeddable
    record Slot(int place) {}

    @Entity(name = "Customer")
    @SecondaryTable(name = "details")
    static class Customer {
        @Id
        long id;

        int visits;

        @Column(table = "details")
        String text = "old";
    }

    @Entity(name = "Label")
    @IdClass(Label.Key.class)
    static class Label {
        record Key(long product, String language) {}

        @Id
        long product = 1;

        @Id
        String language = "en";

        int prints;

        @JdbcTypeCode(SqlTypes.JSON)
        Layout layout = new Layout();
    }

    /** It has no {@code equals}. */
    public static class Layout implements Serializable {
        private static final long serialVersionUID = 1;

        public int width = 1;
    }

    /** In place of Jackson. */
    private static final class LayoutJson implements FormatMapper {
        @Override
        public <T> T fromString(CharSequence json, JavaType<T> type, WrapperOptions options) {
            Layout layout = new Layout();
            layout.width = Integer.parseInt(json.toString().replaceAll("\\D", ""));
            return type.getJavaTypeClass().cast(layout);
        }

        @Override
        public <T> String toString(T layout, JavaType<T> type, WrapperOptions options) {
            return "{\"width\":" + ((Layout) layout).width + "}";
        }
    }

    /** Like encryption, it gives another text each time. */
    static class Salted implements AttributeConverter<String, String> {
        @Override
        public String convertToDatabaseColumn(String text) {
            return UUID.randomUUID() + ":" + text;
        }

        @Override
        public String convertToEntityAttribute(String column) {
            return column.substring(column.indexOf(':') + 1);
        }
    }

    /** An event whose listener does this work. */
    record Sold(long id, Runnable work) {}

    /** Each method runs its argument. */
    static class Shop {
        @WithLease("/stock/#{#p0}")
        @Transactional
        public void locked(long id, Runnable work) {
            work.run();
        }

        @Transactional
        public <T> T inTransaction(Callable<T> work) throws Exception {
            return work.call();
        }

        @TransactionalEventListener
        @WithLease("/stock/#{#p0.id}")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void after(Sold sold) {
            sold.work.run();
        }
    }

    @EnableLeases
    @EnableTransactionManagement
    static class Application {}

    private DataSource database() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL(url);
        return database;
    }

    private AnnotationConfigApplicationContext start() {
        AnnotationConfigApplicationContext beans = new AnnotationConfigApplicationContext();
        StatementInspector recorder = sql -> {
            statements.add(sql);
            return sql;
        };
        beans.register(Application.class, Shop.class);
        beans.registerBean(Namespace.class, () -> whatnot);
        beans.registerBean(LocalContainerEntityManagerFactoryBean.class, () -> {
            LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
            unit.setDataSource(database());
            unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            unit.setManagedTypes(PersistenceManagedTypes.of(
                    Product.class.getName(), Customer.class.getName(), Label.class.getName()));
            unit.setJpaPropertyMap(Map.of(
                    "hibernate.hbm2ddl.auto",
                    "create-only",
                    "hibernate.cache.use_second_level_cache",
                    "false",
                    "hibernate.type.json_format_mapper",
                    new LayoutJson(),
                    "hibernate.session_factory.statement_inspector",
                    recorder));
            return unit;
        });
        beans.registerBean(
                JpaTransactionManager.class,
                () -> new JpaTransactionManager(beans.getBean(EntityManagerFactory.class)));
        beans.refresh();
        return beans;
    }

    @BeforeEach
    void fillTheShelves() {
        transact(() -> {
            entities.createQuery("from Product", Product.class).getResultList().forEach(entities::remove);
            entities.flush();
            entities.createQuery("delete from Customer").executeUpdate();
        });
        transact(() -> {
            for (long id = 1; id <= 2; id++) {
                Customer customer = new Customer();
                customer.id = id;
                entities.persist(customer);
                Product product = new Product();
                product.id = id;
                product.code = "p" + id;
                entities.persist(product);
            }
        });
        statements.clear();
    }

    @AfterAll
    void close() {
        context.close();
        cluster.close();
        otherProgram.execute("shutdown");
    }

    interface Work {
        void run() throws Exception;
    }

    void transact(Work work) {
        try {
            shop.inTransaction(() -> {
                work.run();
                return "";
            });
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** As Spring's interceptor for open-in-view does. */
    void inRequest(Runnable request) {
        try (EntityManager open = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(open));
            request.run();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    Product product(long id) {
        return entities.find(Product.class, id);
    }

    void change(long id, Consumer<Product> change) {
        shop.locked(id, () -> change.accept(product(id)));
    }

    Integer stock(long id) {
        return otherProgram.queryForObject("select stock from product where id = ?", Integer.class, id);
    }
}
