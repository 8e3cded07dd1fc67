package io.whatnot.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.hibernate.Model.Note;
import io.whatnot.hibernate.Model.Product;
import io.whatnot.hibernate.Model.Shelf;
import io.whatnot.hibernate.internal.CoherentRegionFactory;
import jakarta.persistence.LockModeType;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which loads are stored, and what that costs the application. */
final class CachedLoadsTest extends TwoInstances {
    private static final String PREFIX = "hibernate.cache.whatnot.";

    private static List<?> query(Session session) {
        return session.createSelectionQuery("select price from Product where id = 1", Integer.class)
                .setCacheable(true)
                .list();
    }

    private static long statements(SessionFactory factory, Runnable work) {
        long before = factory.getStatistics().getPrepareStatementCount();
        work.run();
        return factory.getStatistics().getPrepareStatementCount() - before;
    }

    @BeforeEach
    void awaitTheEndOfAllMarks() {
        cluster.pass(Duration.ofMillis(100)); // the end of a mark may wait so long
    }

    @Test
    void anEmptyCollectionIsLoadedWithAnElementThatIsNotSavedYet() {
        reader.inTransaction(session -> {
            Model.Shelf empty = session.find(Model.Shelf.class, 2L);
            Product unsaved = Product.of(9, empty);
            empty.products.add(unsaved);

            assertThat(empty.products.size()).isOne();
            session.persist(unsaved);
        });
    }

    @Test
    void anEntityThatCollectionsLoadDespiteItsRestrictionIsNotStored() {
        reader = start(readerClient, "hibernate.use_entity_where_clause_for_collections=false");
        writer.inTransaction(session -> session.find(Model.Coupon.class, 1L).spent = 1);
        reader.inTransaction(session -> Hibernate.initialize(session.find(Model.Basket.class, 1L).coupons));

        assertThat(reader.<Object>fromTransaction(session -> session.find(Model.Coupon.class, 1L)))
                .isNull();
    }

    @Test
    void aTransactionHasHitsOnItsOwnLoads() {
        assertThat(statements(
                        reader,
                        () -> reader.inTransaction(
                                session -> IntStream.range(0, 10).forEach(i -> query(session)))))
                .isOne();
    }

    /** A driver may read all remaining rows before it answers another question. */
    @Test
    void aStreamAsksItsConnectionNothingAndKeepsNothing() {
        reader.inTransaction(session -> {
            isolationQuestions.set(0);
            try (Stream<Product> all =
                    session.createSelectionQuery("from Product", Product.class).getResultStream()) {
                all.forEach(session::detach);
            }
            assertThat(isolationQuestions).hasValue(0);
        });

        assertThat(reader.getStatistics()
                        .getEntityStatistics(Product.class.getName())
                        .getCachePutCount())
                .isZero();
    }

    @Test
    void aTransactionKeepsNoMoreThanTheRegionCanTake() {
        reader = start(readerClient, PREFIX + "regions.products.maximum_size=1");
        reader.inTransaction(session ->
                session.createSelectionQuery("from Product", Product.class).list());

        assertThat(reader.getStatistics()
                        .getEntityStatistics(Product.class.getName())
                        .getCachePutCount())
                .isOne();
    }

    @Test
    void aRemovalByReferenceLoadsNothing() {
        writer.inTransaction(session -> session.persist(new Note()));

        assertThat(statements(
                        writer,
                        () -> writer.inTransaction(session -> session.remove(session.getReference(Note.class, 0L)))))
                .isOne();
    }

    @Test
    void aCollectionThatIsLoadedAfterItsSessionIsStored() {
        reader = start(readerClient, "hibernate.enable_lazy_load_no_trans=true");
        Runnable read =
                () -> assertThat(reader.fromTransaction(session -> session.find(Model.Label.class, "sale")).products)
                        .hasSize(1);
        read.run();

        assertThat(statements(reader, read)).isZero();
    }

    @Test
    void outsideATransactionOnlyHibernatesOwnPoolNeedsNoAutoCommit() {
        autoCommit = false;
        reader.inSession(CachedLoadsTest::query);
        assertThat(statements(reader, () -> reader.inSession(CachedLoadsTest::query)))
                .isOne();

        SessionFactory pooled = start(readerClient, "hibernate.connection.url=" + database.getURL());
        pooled.inSession(CachedLoadsTest::query);
        assertThat(statements(pooled, () -> pooled.inSession(CachedLoadsTest::query)))
                .isZero();
    }

    @Test
    void aSnapshotThatThePoolHasLeftOpenIsNotStored() throws SQLException {
        try (HikariDataSource pool = poolWithoutAutoCommit()) {
            pool.setConnectionInitSql("select count(*) from Product");

            reader = start(
                    readerClient, pool, "hibernate.dialect=H2", "hibernate.boot.allow_jdbc_metadata_access=false");
            reader.openSession().close();
            pool.getConnection().close();
            setPrice(11);
            cluster.pass(Duration.ofMillis(100)); // the end of a mark may wait so long

            assertThat(readersPrice()).as("the price in the old snapshot").isEqualTo(10);
            assertThat(cached(TwoInstances::price)).isEqualTo(11);
        }
    }

    @Test
    void aPassedConnectionKeepsItsOlderSnapshot() throws SQLException {
        try (Connection passed = database.getConnection()) {
            passed.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            passed.setAutoCommit(false);
            passed.createStatement().execute("select * from Product");
            setPrice(20);
            assertThat(cached(TwoInstances::price)).isEqualTo(20);
            try (Session session = reader.withOptions().connection(passed).openSession()) {
                assertThat(price(session)).isEqualTo(10);
            }
        }
    }

    @Test
    void nothingIsStoredWithinTheLagOfTheReplicas() {
        Duration lag = Duration.ofMillis(300);
        reader = start(readerClient, PREFIX + "replica_lag=" + lag.toMillis() + "ms");
        cached(TwoInstances::price);
        long before = System.nanoTime();
        setPrice(11);
        cached(TwoInstances::price);

        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThan(lag);
    }

    @Test
    void clearingAllRegionsReachesOneThatThisInstanceHasNotUsed() {
        Function<Session, Integer> named =
                session -> session.createSelectionQuery("select price from Product where id = 1", Integer.class)
                        .setCacheable(true)
                        .setCacheRegion("prices")
                        .getSingleResult();
        cached(named);
        writer.inTransaction(session ->
                session.doWork(connection -> connection.createStatement().execute("update Product set price = 11")));
        writer.getCache().evictQueryRegions();

        assertThat(reader.fromTransaction(named)).isEqualTo(11);
    }

    @Test
    void aQueryThatLocksOrAsksForTheTimeIsAlwaysSent() {
        List<Function<Session, ?>> queries = List.of(
                session -> session.createSelectionQuery("select current_timestamp from Product", Object.class)
                        .setCacheable(true)
                        .list(),
                session -> session.createNativeQuery("select price from Product for update", Integer.class)
                        .setCacheable(true)
                        .list(),
                session -> session.createSelectionQuery("from Shelf", Shelf.class)
                        .setLockMode(LockModeType.PESSIMISTIC_WRITE)
                        .setCacheable(true)
                        .list());
        queries.forEach(reader::fromTransaction);

        assertThat(queries).noneMatch(this::isHit);
    }

    @Test
    void queriesWithTheSameSqlKeepTheirOwnTypes() {
        Function<Class<?>, Function<Session, Object>> as =
                type -> session -> session.createNativeQuery("select max(price) from Product", type)
                        .setCacheable(true)
                        .getSingleResult();

        assertThat(cached(as.apply(Integer.class))).isEqualTo(10);
        assertThat(cached(as.apply(Long.class))).isEqualTo(10L);
        assertThat(reader.fromTransaction(as.apply(Object.class))).isEqualTo(10);
    }

    /** Only Hibernate 7.4 has sessions in the past. */
    @Test
    void aSessionWithAFetchProfileOrInThePastGetsNoHit() {
        cached(TwoInstances::price);
        assertThat(isHit(session -> {
                    session.enableFetchProfile("org.hibernate.defaultProfile");
                    return price(session);
                }))
                .isFalse();
        Stream.of(LoadQueryInfluencers.class.getMethods())
                .filter(method -> method.getName().equals("setTemporalIdentifier"))
                .forEach(method -> assertThat(isHit(session -> {
                            assertDoesNotThrow(() -> method.invoke(
                                    ((SessionImplementor) session).getLoadQueryInfluencers(), Instant.EPOCH));
                            return price(session);
                        }))
                        .isFalse());
    }

    @Test
    void aRegionCountsItsUnstoredLoadsByReason() {
        reader.inTransaction(session -> product(session, 2));
        reader.inTransaction(session -> session.createNativeQuery("select * from Product where id = 1", Product.class)
                .list());
        try (Session session = reader.openSession()) {
            session.beginTransaction();
            product(session, 1);
            session.getTransaction().rollback();
        }
        reader.inTransaction(session -> session.createQuery("select current_timestamp from Product", Object.class)
                .setCacheable(true)
                .list());

        CoherentRegionFactory cache = (CoherentRegionFactory)
                ((SessionFactoryImplementor) reader).getCache().getRegionFactory();
        assertThat(cache.regions())
                .flatMap(region -> region.counts().unstored.byLabel().keySet())
                .contains("native-query", "rolled-back", "changing-query");
    }
}
