package io.whatnot.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.hibernate.Model.Basket;
import io.whatnot.hibernate.Model.Coupon;
import io.whatnot.hibernate.Model.Label;
import jakarta.persistence.OptimisticLockException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;

/** After a write that no statement shows, the cache serves a stale value for a while. Hibernate must not write that back. */
final class StaleHitsTest extends TwoInstances {
    private static Label byId(Session session) {
        return session.find(Label.class, "sale");
    }

    private static Label byQuery(Session session) {
        return session.createSelectionQuery("from Label", Label.class)
                .setCacheable(true)
                .getSingleResult();
    }

    private void writeUnseen(String sql) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            assertThat(statement.executeUpdate(sql)).isPositive();
        }
    }

    private void assertRefusedOnce(Consumer<Session> write) {
        assertThatThrownBy(() -> reader.inTransaction(write))
                .isInstanceOf(OptimisticLockException.class)
                .hasMessageContainingAll("second-level cache", "Repeat the transaction");
        reader.inTransaction(write);
    }

    @Test
    void anUpdateFailsLikeAnOptimisticLockAndItsRepetitionWorks() throws SQLException {
        for (Function<Session, Label> read :
                List.<Function<Session, Label>>of(StaleHitsTest::byId, StaleHitsTest::byQuery)) {
            cached(read);
            writeUnseen("update Label set text = 'unseen'");

            assertRefusedOnce(session -> read.apply(session).text += "!");
            assertThat(writer.fromTransaction(StaleHitsTest::byId).text).isEqualTo("unseen!");
        }
    }

    @Test
    void soDoesAnUpdateQueryAlsoForAnEntityWithAVersion() throws SQLException {
        cached(TwoInstances::price);
        writeUnseen("update Product set price = 20");

        assertRefusedOnce(session -> session.createMutationQuery("update Product set price = :price where id = 1")
                .setParameter("price", price(session) + 1)
                .executeUpdate());
        assertThat(readersPrice()).isEqualTo(21);
    }

    @Test
    void soDoesAChangeOfAList() throws SQLException {
        Function<Session, List<Long>> coupons = session -> session.find(Basket.class, 1L).coupons.stream()
                .map(coupon -> coupon.id)
                .toList();
        cached(coupons);
        writeUnseen("update Coupon set place = 1 - place");

        assertRefusedOnce(session -> {
            List<Coupon> list = session.find(Basket.class, 1L).coupons;
            list.add(list.removeFirst());
        });
        assertThat(writer.fromTransaction(coupons)).containsExactly(1L, 2L);
    }

    @Test
    void aWriteAfterAHitCostsOneSelectAndOneAfterAMissNone() {
        cached(StaleHitsTest::byId);
        assertThat(statementsOf(session -> {
                    byId(session).text = "first";
                    session.flush();
                    byId(session).text = "second";
                }))
                .isEqualTo(3);
        assertThat(statementsOf(session -> byId(session).text = "third")).isEqualTo(2);
    }

    private long statementsOf(Consumer<Session> work) {
        long before = reader.getStatistics().getPrepareStatementCount();
        reader.inTransaction(work);
        return reader.getStatistics().getPrepareStatementCount() - before;
    }
}
