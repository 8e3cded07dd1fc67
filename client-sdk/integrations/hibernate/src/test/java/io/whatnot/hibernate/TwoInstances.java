package io.whatnot.hibernate;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.client.NamespaceManager;
import io.whatnot.hibernate.Model.Basket;
import io.whatnot.hibernate.Model.Coupon;
import io.whatnot.hibernate.Model.Label;
import io.whatnot.hibernate.Model.Product;
import io.whatnot.hibernate.Model.Shelf;
import io.whatnot.hibernate.Model.Stock;
import io.whatnot.hibernate.Model.StockId;
import io.whatnot.testing.LocalCluster;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** A reader and a writer on one database, with products 1 and 2 on shelf 1. */
@Timeout(120)
@SuppressWarnings("NullAway.Init")
abstract class TwoInstances {
    static final StockId STOCK = new StockId("north", new BigDecimal("1.50"));

    /** Runs in place of the driver's commit. */
    interface Commit {
        void of(Connection connection) throws Exception;
    }

    final LocalCluster cluster = new LocalCluster();
    final NamespaceManager readerClient = cluster.client("reader");
    final NamespaceManager writerClient = cluster.client("writer");
    final AtomicReference<Commit> nextCommit = new AtomicReference<>();
    final AtomicInteger isolationQuestions = new AtomicInteger();
    final JdbcDataSource database = new JdbcDataSource();
    private final List<SessionFactory> factories = new ArrayList<>();
    private Connection keepsDatabase;

    volatile int isolation = Connection.TRANSACTION_READ_COMMITTED;
    volatile boolean autoCommit = true;
    SessionFactory reader;
    SessionFactory writer;

    @BeforeEach
    void startBoth() throws SQLException {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        keepsDatabase = database.getConnection();
        writer = start(writerClient, "hibernate.hbm2ddl.auto=create-only");
        reader = start(readerClient);
        writer.inTransaction(TwoInstances::fill);
    }

    private static void fill(Session session) {
        for (long id = 1; id <= 2; id++) {
            Shelf shelf = new Shelf();
            shelf.id = id;
            session.persist(shelf);
            session.persist(Product.of(id, session.find(Shelf.class, 1L)));
        }
        Label label = new Label();
        label.id = "sale";
        session.persist(label);
        session.find(Shelf.class, 1L).signs.add(label);
        product(session, 1).labels.add(label);
        product(session, 1).colours.add("red");
        Stock stock = new Stock();
        stock.id = STOCK;
        session.persist(stock);
        Basket basket = new Basket();
        for (long id = 1; id <= 2; id++) {
            basket.best = new Coupon();
            basket.best.id = id;
            basket.coupons.add(basket.best);
            session.persist(basket.best);
        }
        session.persist(basket);
        session.persist(new Model.Draft());
    }

    @AfterEach
    void stopAll() throws SQLException {
        factories.forEach(SessionFactory::close);
        cluster.close();
        keepsDatabase.close();
    }

    /** @param more as in a properties file */
    SessionFactory start(NamespaceManager client, String... more) {
        return start(client, proxy(DataSource.class, database, "getConnection", this::connect), more);
    }

    SessionFactory start(NamespaceManager client, DataSource pool, String... more) {
        Configuration configuration = new Configuration()
                .setProperty("hibernate.cache.region.factory_class", "whatnot")
                .setProperty("hibernate.cache.use_query_cache", "true")
                .setProperty("hibernate.cache.whatnot.reader_timeout", "20s")
                .setProperty("hibernate.generate_statistics", "true")
                .setProperty("hibernate.session.events.log", "false")
                .setProperty("hibernate.tenant_identifier_resolver", FirstTenant.class.getName());
        configuration.getProperties().put("hibernate.cache.whatnot.namespace", client.namespace("shop"));
        Stream.of(more).map(line -> line.split("=", 2)).forEach(parts -> configuration.setProperty(parts[0], parts[1]));
        if (configuration.getProperty("hibernate.connection.url") == null) {
            configuration.getProperties().put("hibernate.connection.datasource", pool);
        }
        Model.CLASSES.forEach(configuration::addAnnotatedClass);
        SessionFactory factory = configuration.buildSessionFactory();
        factories.add(factory);
        return factory;
    }

    /** It has one connection, whose transactions have snapshots. */
    HikariDataSource poolWithoutAutoCommit() {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(database);
        pool.setAutoCommit(false);
        pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
        pool.setMaximumPoolSize(1);
        return pool;
    }

    private Connection connect() throws SQLException {
        Connection connection = database.getConnection();
        connection.setTransactionIsolation(isolation);
        connection.setAutoCommit(autoCommit);
        Connection counting = proxy(Connection.class, connection, "getTransactionIsolation", () -> {
            isolationQuestions.incrementAndGet();
            return connection.getTransactionIsolation();
        });
        return proxy(Connection.class, counting, "commit", () -> {
            Objects.<Commit>requireNonNullElse(nextCommit.getAndSet(null), Connection::commit)
                    .of(connection);
            return null;
        });
    }

    private static <T> T proxy(Class<T> type, T target, String name, Callable<?> replacement) {
        return type.cast(Proxy.newProxyInstance(
                TwoInstances.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        return method.getName().equals(name) ? replacement.call() : method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    static Product product(Session session, long id) {
        return session.find(Product.class, id);
    }

    static int price(Session session) {
        return product(session, 1).price;
    }

    int readersPrice() {
        return reader.fromTransaction(TwoInstances::price);
    }

    void setPrice(int price) {
        writer.inTransaction(session -> product(session, 1).price = price);
    }

    /** Whether the reader needs no statement for it. */
    boolean isHit(Function<Session, ?> read) {
        long before = reader.getStatistics().getPrepareStatementCount();
        reader.fromTransaction(read);
        return reader.getStatistics().getPrepareStatementCount() == before;
    }

    /** Repeats a read until it is a hit. The release of a mark reaches the readers a moment after the commit. */
    <T> T cached(Function<Session, T> read) {
        until(() -> isHit(read));
        return reader.fromTransaction(read);
    }

    static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofMinutes(1))
                .until(condition);
    }

    /** That of sessions which name none. */
    public static final class FirstTenant implements CurrentTenantIdentifierResolver<String> {
        @Override
        public String resolveCurrentTenantIdentifier() {
            return "first";
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return false;
        }
    }
}
