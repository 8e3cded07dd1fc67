package io.whatnot.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.hibernate.Model.Label;
import io.whatnot.hibernate.Model.Note;
import io.whatnot.hibernate.Model.Product;
import io.whatnot.hibernate.Model.Shelf;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.stream.LongStream;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writers and their cluster fail around a commit. */
final class FailingCommitsTest extends TwoInstances {
    @BeforeEach
    void fillTheCache() {
        cached(TwoInstances::price);
    }

    private void passUntilCached() {
        until(() -> {
            cluster.pass(Duration.ofSeconds(1));
            readersPrice();
            return isHit(TwoInstances::price);
        });
    }

    @Test
    void aCommitThatSeemsToFailCanTakeEffectLater() throws SQLException {
        nextCommit.set(connection -> {
            connection.rollback();
            throw new SQLException("the answer is lost");
        });
        assertThatThrownBy(() -> setPrice(11)).hasStackTraceContaining("the answer is lost");
        cluster.pass(Duration.ofSeconds(2));
        assertThat(readersPrice()).isEqualTo(10);
        try (Connection late = database.getConnection()) {
            late.createStatement().execute("update Product set price = 11");
        }

        assertThat(readersPrice()).isEqualTo(11);
        passUntilCached();
    }

    @Test
    void manyFailedCommitsLeaveFewMarks() throws InterruptedException {
        for (int i = 0; i < 300; i++) {
            nextCommit.set(connection -> {
                connection.rollback();
                throw new SQLException("could not serialize");
            });
            assertThatThrownBy(() -> setPrice(11)).hasStackTraceContaining("could not serialize");
        }
        setPrice(12);

        assertThat(readersPrice()).isEqualTo(12);
        assertThat(readerClient.namespace("shop").children("/hibernate/coherent-cache/marks"))
                .hasSizeLessThan(210);
    }

    @Test
    void aLargeJobThatFailsAgainAndAgainStopsTheCachingOfNoOtherClass() {
        writer.inTransaction(session -> {
            Shelf shelf = session.find(Shelf.class, 2L);
            LongStream.range(100, 1_000).forEach(id -> session.persist(Product.of(id, shelf)));
        });
        for (int i = 0; i < 15; i++) {
            nextCommit.set(connection -> {
                connection.rollback();
                throw new SQLException("could not serialize");
            });
            assertThatThrownBy(() -> writer.inTransaction(
                            session -> session.createSelectionQuery("from Product where id >= 100", Product.class)
                                    .list()
                                    .forEach(product -> product.price++)))
                    .hasStackTraceContaining("could not serialize");
        }

        reader.inTransaction(session -> session.find(Label.class, "sale"));
        assertThat(isHit(session -> session.find(Label.class, "sale"))).isTrue();
    }

    @Test
    void aWriterThatCommitsAfterItsEndLeavesNoOldValueAndCostsNoOtherKey() {
        cached(session -> product(session, 2));
        nextCommit.set(connection -> {
            writerClient.close();
            assertThat(readersPrice()).isEqualTo(10);
            connection.commit();
        });
        assertThatThrownBy(() -> setPrice(11)).hasStackTraceContaining("HAS COMMITTED");

        assertThat(readersPrice()).isEqualTo(11);
        assertThat(isHit(session -> product(session, 2))).isTrue();
        passUntilCached();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommitThatOutlastsItsMarkInvalidatesAgain(boolean isMemoryLost) {
        nextCommit.set(connection -> {
            if (isMemoryLost) {
                cluster.loseMemory();
            }
            passUntilCached();
            connection.commit();
        });
        setPrice(11);

        assertThat(readersPrice()).isEqualTo(11);
    }

    @Test
    void anInstanceThatIsCutOffReadsFromTheDatabaseAndCommitsNoChange() {
        cluster.partition(readerClient);
        cluster.pass(Duration.ofSeconds(21));
        setPrice(11);
        assertThat(readersPrice()).isEqualTo(11);

        assertThatThrownBy(() -> reader.inTransaction(session -> product(session, 1).price = 12))
                .hasStackTraceContaining("refused before its commit");
        assertThat(readersPrice()).isEqualTo(11);
        cluster.heal(readerClient);
        passUntilCached();
    }

    @Test
    void withoutTheQueryCacheAWriteOfAnUncachedEntityNeedsNoCluster() {
        SessionFactory plain = start(writerClient, "hibernate.cache.use_query_cache=false");
        writerClient.close();
        plain.inTransaction(session -> session.persist(new Note()));

        reader.inTransaction(session -> assertThat(session.find(Note.class, 0L)).isNotNull());
    }
}
