package io.whatnot.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.hibernate.Model.Basket;
import io.whatnot.hibernate.Model.Product;
import io.whatnot.hibernate.Model.Shelf;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What transactions see of each other. */
final class CachedTransactionsTest extends TwoInstances {
    private static long sum(Session session) {
        return session.createSelectionQuery("select sum(price) from Product", Long.class)
                .setCacheable(true)
                .getSingleResult();
    }

    @BeforeEach
    void awaitTheEndOfAllMarks() {
        cached(session -> session.createNativeQuery("select 1", Integer.class)
                .setCacheable(true)
                .list());
    }

    @Test
    void aReaderSeesAllOfACommitAsSoonAsTheDatabaseHasIt() {
        cached(TwoInstances::price);
        cached(CachedTransactionsTest::sum);
        nextCommit.set(connection -> {
            assertThat(readersPrice()).isEqualTo(10);
            assertThat(reader.fromTransaction(CachedTransactionsTest::sum)).isEqualTo(20);
            SessionFactory newcomer = start(cluster.client("newcomer"));
            newcomer.inTransaction(TwoInstances::price);
            connection.commit();
            assertThat(readersPrice()).isEqualTo(11);
            assertThat(reader.fromTransaction(CachedTransactionsTest::sum)).isEqualTo(21);
            assertThat(newcomer.fromTransaction(TwoInstances::price)).isEqualTo(11);
        });
        setPrice(11);

        assertThat(cached(TwoInstances::price)).isEqualTo(11);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotFromDuringACommitIsNeitherStoredNorMixedWithNewerValues(boolean isNative) {
        isolation = Connection.TRANSACTION_SERIALIZABLE;
        AtomicReference<Session> old = new AtomicReference<>();
        nextCommit.set(connection -> {
            old.set(reader.openSession());
            Objects.requireNonNull(old.get()).beginTransaction();
            sum(Objects.requireNonNull(old.get()));
            connection.commit();
        });
        if (isNative) {
            writer.inTransaction(session -> session.createNativeMutationQuery("update Product set price = 11")
                    .executeUpdate());
        } else {
            writer.inTransaction(session -> product(session, 1).price = product(session, 2).price = 11);
        }
        cached(session -> product(session, 2));
        try (Session session = Objects.requireNonNull(old.get())) {
            assertThat(List.of(price(session), product(session, 2).price)).containsOnly(10);
            session.getTransaction().commit();
        }

        assertThat(readersPrice()).isEqualTo(11);
        assertThat(reader.fromTransaction(CachedTransactionsTest::sum)).isEqualTo(22);
    }

    @Test
    void withoutAutoCommitASnapshotCanBeOlderThanItsTransaction() {
        try (HikariDataSource pool = poolWithoutAutoCommit()) {
            reader = start(readerClient, pool, "hibernate.connection.handling_mode=DELAYED_ACQUISITION_AND_HOLD");
            cached(session -> product(session, 2));
            reader.inSession(view -> {
                sum(view);
                setPrice(11);
                cluster.pass(Duration.ofMillis(100)); // the end of a mark may wait so long
                view.beginTransaction();
                assertThat(price(view)).isEqualTo(10);
                view.getTransaction().commit();
            });

            assertThat(readersPrice()).isEqualTo(11);
        }
    }

    @Test
    void loadsOutsideATransactionAreStored() {
        Function<Session, Long> read = session -> product(session, 1).colours.size() + sum(session);
        reader.fromSession(read);

        assertThat(isHit(read)).isTrue();
    }

    @Test
    void aTransactionSeesItsOwnWritesAndSharesNone() {
        cached(TwoInstances::price);
        cached(CachedTransactionsTest::sum);
        reader.inSession(session -> {
            session.beginTransaction();
            product(session, 1).price = 11;
            session.flush();
            session.clear();
            assertThat(price(session)).isEqualTo(11);
            assertThat(sum(session)).isEqualTo(21);
            assertThat(readersPrice()).isEqualTo(10);
            session.getTransaction().rollback();
        });

        assertThat(cached(TwoInstances::price)).isEqualTo(10);
        assertThat(cached(CachedTransactionsTest::sum)).isEqualTo(20);
    }

    @Test
    void neitherAChangeByJdbcNorADirtyReadOfItIsShared() {
        reader.inSession(session -> {
            session.beginTransaction();
            session.doWork(connection -> connection.createStatement().execute("update Product set price = 11"));
            assertThat(price(session)).isEqualTo(11);
            isolation = Connection.TRANSACTION_READ_UNCOMMITTED;
            assertThat(readersPrice()).isEqualTo(11);
            session.getTransaction().rollback();
        });

        assertThat(readersPrice()).isEqualTo(10);
    }

    @Test
    void aRowThatASavepointTakesBackIsNotStored() {
        reader.inTransaction(session -> {
            Savepoint before = session.doReturningWork(Connection::setSavepoint);
            session.persist(Product.of(3, null));
            session.flush();
            session.clear();
            assertThat(product(session, 3)).isNotNull();
            session.doWork(connection -> connection.rollback(before));
        });

        reader.inTransaction(session -> assertThat(product(session, 3)).isNull());
    }

    @Test
    void anEvictionByHandReachesAllInstances() {
        List<Consumer<org.hibernate.Cache>> evictions = List.of(
                cache -> cache.evict(Product.class, 1L),
                cache -> cache.evict(Product.class),
                cache -> cache.evictRegion("products"),
                cache -> cache.evictAllRegions());
        for (Consumer<org.hibernate.Cache> eviction : evictions) {
            int before = cached(TwoInstances::price);
            writer.inTransaction(session -> session.doWork(
                    connection -> connection.createStatement().execute("update Product set price = price + 1")));
            eviction.accept(writer.getCache());

            assertThat(readersPrice()).isEqualTo(before + 1);
        }
    }

    private static int productsOn(Session session, long shelf) {
        return session.find(Shelf.class, shelf).products.size();
    }

    @Test
    void aCollectionThatDiffersFromTheDatabaseIsNotStored() {
        reader.inTransaction(session -> {
            session.createSelectionQuery("from Shelf s join fetch s.products p where p.id = 1", Shelf.class)
                    .list();
            session.find(Shelf.class, 2L).products.add(product(session, 2));
            assertThat(List.of(productsOn(session, 1), productsOn(session, 2))).containsExactly(1, 1);
            session.clear();
        });

        reader.inTransaction(session -> assertThat(List.of(productsOn(session, 1), productsOn(session, 2)))
                .containsExactly(2, 0));
    }

    @Test
    void anUpdateCanTakeAnElementFromAnOwnerThatItHasNeverSeen() {
        writer.inTransaction(session -> {
            product(session, 1).price++;
            reader.inTransaction(other -> other.createMutationQuery("update Product set shelf.id = 2 where id = 1")
                    .executeUpdate());
            assertThat(this.<Integer>cached(other -> productsOn(other, 2))).isOne();
        });

        reader.inTransaction(session -> assertThat(productsOn(session, 2)).isZero());
    }

    @Test
    void aFilterHidesACachedEntity() {
        cached(session -> session.find(Basket.class, 1L));
        reader.inTransaction(session -> {
            session.enableFilter("none");

            assertThat(session.find(Basket.class, 1L)).isNull();
        });
    }

    @Test
    void aChildSessionThatFlushesAfterItsParentIsMarkedToo() {
        Function<Session, Integer> colours =
                session -> product(session, 2).colours.size();
        cached(colours);
        nextCommit.set(connection -> {
            cluster.pass(Duration.ofMillis(100)); // the end of a mark may wait so long
            assertThat(reader.fromTransaction(colours)).isZero();
            connection.commit();
        });
        writer.inTransaction(
                session -> product(session.sessionWithOptions().connection().openSession(), 2)
                        .colours
                        .add("blue"));

        assertThat(reader.fromTransaction(colours)).isOne();
    }

    @Test
    void aWriteOnAPassedConnectionStaysHiddenWhileItsSessionIsOpen() throws SQLException {
        cached(TwoInstances::price);
        try (Connection passed = database.getConnection()) {
            passed.setAutoCommit(false);
            try (StatelessSession batch =
                    writer.withStatelessOptions().connection(passed).openStatelessSession()) {
                Product product = batch.get(Product.class, 1L);
                product.price = 11;
                batch.update(product);
                cluster.pass(Duration.ofMinutes(3));
                assertThat(readersPrice()).isEqualTo(10);
                passed.commit();
            }
        }
        assertThat(readersPrice()).isEqualTo(11);

        cluster.pass(Duration.ofMinutes(2));
        assertThat(cached(TwoInstances::price)).isEqualTo(11);
    }

    @Test
    void anOwnerMayWaitForItsId() {
        Basket basket = new Basket();
        writer.inSession(session -> {
            session.persist(basket);
            session.beginTransaction().commit();
        });

        assertThat(basket.id).isEqualTo(2);
    }
}
