package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.LeaseContext;
import io.whatnot.spring.LeasesInTransactionsTest.Form;
import jakarta.persistence.OptimisticLockException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.StaleObjectStateException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.orm.ObjectOptimisticLockingFailureException;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** An entity from before a lease is written only if the database still has its state. */
final class OldEntitiesTest extends JpaShop {
    private static final String SELL = "update product set stock = stock - 1 where id = 1";

    /** @param other what the previous holder has done */
    record Conflict(String name, String other, Consumer<Product> write) {
        @Override
        public String toString() {
            return name;
        }
    }

    Stream<Conflict> conflicts() {
        return Stream.of(
                new Conflict("a field", SELL, product -> product.stock--),
                new Conflict("another field", SELL, product -> product.code = "new"),
                new Conflict("an embedded value", "update product set shown = 9", product -> product.shelf.shown--),
                new Conflict("a reference in it", "update product set keeper_id = 1", product -> product.shelf.shown--),
                new Conflict(
                        "a second table",
                        "update details set text = 'new'",
                        _ -> entities.find(Customer.class, 2L).text += "er"),
                new Conflict(
                        "a query on two tables",
                        "update details set text = 'new'",
                        _ -> update("update Customer set text = 'own' where id = 2")),
                new Conflict("a converted value", "update product set secret = ':new'", product -> product.stock--),
                new Conflict("a delete", SELL, entities::remove),
                new Conflict(
                        "a bag", "insert into product_notes values (1, 'new')", product -> product.notes.add("own")),
                new Conflict(
                        "a replaced bag",
                        "insert into product_notes values (1, 'new')",
                        product -> product.notes = new ArrayList<>(List.of("own"))),
                new Conflict(
                        "a list", "update product_slots set place = 3 - place", product -> product.slots.removeFirst()),
                new Conflict(
                        "a map",
                        "update product_sizes set sizes = 2",
                        product -> product.sizes.merge("small", 1, Integer::sum)),
                new Conflict(
                        "a set of entities",
                        "insert into product_customer (product_id, fans_id) values (1, 1)",
                        product -> product.fans.add(entities.find(Customer.class, 2L))),
                new Conflict("a query", SELL, product -> update("update Product set stock = " + (product.stock - 1))),
                new Conflict("a query by id", SELL, product -> sellByQuery(product, "id", 1L)),
                new Conflict("a query by another column", SELL, product -> sellByQuery(product, "code", "p1")),
                new Conflict(
                        "a query with a list", SELL, _ -> update("update Product set stock = 9 where id in (7, 1)")),
                new Conflict(
                        "an unclear query", SELL, _ -> update("update Product set stock = 9 where id = 7 or id < 2")),
                new Conflict(
                        "a condition that has become true",
                        SELL,
                        _ -> update("update Product set stock = 8 where id = 1 and stock = 9")),
                new Conflict(
                        "a comment",
                        SELL,
                        _ -> entities.createNativeQuery("update product set stock = 9 where id = 1 -- and id = 0")
                                .executeUpdate()),
                new Conflict(
                        "a condition on another table",
                        SELL,
                        _ -> update(
                                "update Product p set stock = 9 where exists (select 1 from Customer c where c.id = 2)")),
                new Conflict("a trailing space", "update product set code = 'p1 '", product -> product.stock--),
                new Conflict("a query that deletes", SELL, _ -> update("delete from Product where id = 1")),
                new Conflict(
                        "a native query",
                        SELL,
                        _ -> entities.createNativeQuery("UPDATE \"PRODUCT\" SET stock = 9 WHERE id = ?")
                                .setParameter(1, 1)
                                .executeUpdate()));
    }

    private void update(String query) {
        entities.createQuery(query).executeUpdate();
    }

    private void sellByQuery(Product product, String attribute, Object value) {
        entities.createQuery("update Product set stock = :left where " + attribute + " = :value")
                .setParameter("left", product.stock - 1)
                .setParameter("value", value)
                .executeUpdate();
    }

    private void loadAllOf(long id) {
        entities.find(Customer.class, 2L);
        Product product = product(id);
        Stream.of(product.notes, product.slots, product.sizes, product.fans).forEach(Hibernate::initialize);
    }

    @ParameterizedTest
    @MethodSource("conflicts")
    void aStaleEntityIsNotWritten(Conflict conflict) {
        assertThatThrownBy(() -> transact(() -> {
                    loadAllOf(1);
                    otherProgram.update(conflict.other);
                    change(1, conflict.write);
                }))
                .isInstanceOfAny(ObjectOptimisticLockingFailureException.class, OptimisticLockException.class)
                .hasRootCauseInstanceOf(StaleObjectStateException.class)
                .hasMessageContainingAll("stale entity", "before a lease", "refresh");
        assertThat(stock(1)).isEqualTo(conflict.other.equals(SELL) ? 9 : 10);
    }

    @ParameterizedTest
    @MethodSource("conflicts")
    void anOldEntityThatIsCurrentIsWrittenAfterOneSelect(Conflict conflict) {
        transact(() -> {
            loadAllOf(1);
            statements.clear();
            change(1, conflict.write);
        });
        assertThat(statements).filteredOn(sql -> sql.startsWith("select")).hasSize(1);
        assertThat(statements).hasSizeGreaterThan(1);
    }

    @ParameterizedTest
    @EnumSource
    void everyFormOfALockMakesEntitiesOld(Form form) throws Exception {
        whatnot.semaphore(LeasesInTransactionsTest.PATH, 1).availablePermits();
        inRequest(() -> {
            product(1);
            otherProgram.update(SELL);
            assertThatThrownBy(() -> form.use.around(whatnot, () -> transact(() -> product(1).stock--)))
                    .isInstanceOf(ObjectOptimisticLockingFailureException.class);
        });
        assertThat(stock(1)).isEqualTo(9);
    }

    @Test
    void soDoesTheCallOfALeaseFromElsewhere() {
        assertThatThrownBy(() -> transact(() -> {
                    product(1);
                    otherProgram.update(SELL);
                    try (LeaseContext lease =
                            whatnot.lease("/stock/1").acquireAsync().get()) {
                        lease.call(() -> product(1).stock--);
                    }
                }))
                .isInstanceOf(ObjectOptimisticLockingFailureException.class);
    }

    @Test
    void theSamePathInAnotherNamespaceProtectsNothing() {
        assertThatThrownBy(() -> transact(() -> {
                    client.namespace("other").lease("/stock/1").call(_ -> product(1));
                    otherProgram.update(SELL);
                    change(1, product -> product.stock--);
                }))
                .isInstanceOf(ObjectOptimisticLockingFailureException.class);
    }

    @Test
    void aCallerThatCatchesTheExceptionCannotCommit() {
        assertThatThrownBy(() -> transact(() -> {
                    product(1);
                    otherProgram.update(SELL);
                    whatnot.lease("/stock/1").call(_ -> product(1).stock--);
                    assertThatThrownBy(entities::flush).isInstanceOf(OptimisticLockException.class);
                    entities.clear();
                    product(2).stock--;
                }))
                .isInstanceOf(UnexpectedRollbackException.class);
        assertThat(List.of(stock(1), stock(2))).containsExactly(9, 10);
    }

    @Test
    void aStaleEntityThatIsRefreshedOrLeftAloneIsNoObstacle() {
        transact(() -> {
            product(1);
            product(2);
            entities.find(Customer.class, 1L);
            otherProgram.batchUpdate("update product set stock = 5", "update customer set visits = 1");
            change(1, product -> {
                entities.refresh(product);
                sellByQuery(product, "id", 1L);
                sellByQuery(product, "code", "p1");
                update("update Product set stock = 4 where id = 1 and (code is not null or stock > 0)");
            });
        });
        assertThat(List.of(stock(1), stock(2))).containsExactly(4, 5);
    }

    @Test
    void aLoopOfQueriesVerifiesEachRowOnceAndIsNotStoppedByItsOwnWrites() {
        for (String query : List.of(
                "update Product set stock = 5 where id = ", "update Customer c set c.text = 'new' where c.id = ")) {
            transact(() -> {
                loadAllOf(1);
                product(2);
                entities.find(Customer.class, 1L);
                statements.clear();
                for (long id : new long[] {1, 2, 1}) {
                    shop.locked(id, () -> update(query + id));
                }
            });
            assertThat(statements)
                    .filteredOn(sql -> sql.startsWith("select 1,"))
                    .hasSize(2);
        }
    }

    @Test
    void aQueryThatOnlySubtractsNeedsNoCurrentEntity() {
        transact(() -> {
            product(1);
            otherProgram.update(SELL);
            shop.locked(
                    1,
                    () -> update("update Product set stock = stock - 1, shelf.shown = shelf.shown + 1 where id = 1"));
        });
        assertThat(stock(1)).isEqualTo(8);
    }

    @Test
    void itsOwnSubtractionUnderTheLeaseIsNoConflict() {
        transact(() -> {
            product(1);
            change(1, product -> {
                update("update Product set stock = stock - 1 where id = 1 and stock > 0");
                entities.remove(product);
            });
        });
        assertThat(otherProgram.queryForList("select id from product", Long.class))
                .containsExactly(2L);
    }

    @Test
    void aCompositeIdAndJsonWithoutEqualsAreCompared() {
        Consumer<Runnable> relabel = meanwhile -> transact(() -> {
            Label label = entities.find(Label.class, new Label.Key(1, "en"));
            meanwhile.run();
            shop.locked(1, () -> label.prints++);
        });
        transact(() -> entities.persist(new Label()));
        relabel.accept(() -> {});
        assertThatThrownBy(() ->
                        relabel.accept(() -> otherProgram.update("update label set layout = json '{\"width\":2}'")))
                .hasMessageContaining("column layout");
        assertThat(otherProgram.queryForObject("select prints from label", Integer.class))
                .isEqualTo(1);
    }

    @Test
    void itsOwnQueryFromBeforeTheLeaseIsNoConflict() {
        transact(() -> {
            product(1);
            update("update Product set stock = 0 where id = 1");
            change(1, entities::remove);
        });
        assertThat(otherProgram.queryForList("select id from product", Long.class))
                .containsExactly(2L);
    }

    @Test
    void theNextValueAfterARoundedOneIsAChange() {
        inRequest(() -> {
            change(1, product -> product.price = new BigDecimal("10.004"));
            otherProgram.update("update product set price = 10.01");
            assertThatThrownBy(() -> change(1, product -> product.stock--)).hasMessageContaining("column price");
        });
    }

    @Test
    void aQueryOfAnEarlierTransactionExcusesNothing() {
        inRequest(() -> {
            change(1, product -> sellByQuery(product, "id", 1L));
            assertThatThrownBy(() -> change(1, product -> sellByQuery(product, "id", 1L)))
                    .hasRootCauseInstanceOf(StaleObjectStateException.class);
        });
        assertThat(stock(1)).isEqualTo(9);
    }

    @Test
    void whatTheDatabaseHasRoundedIsNoChange() {
        inRequest(() -> {
            change(1, product -> {
                product.price = new BigDecimal("1.005");
                product.changed = Instant.parse("2025-01-01T00:00:00.623456789Z");
            });
            change(1, product -> product.stock--);
        });
        assertThat(stock(1)).isEqualTo(9);
    }

    @Test
    void whatIsLoadedUnderTheLeaseCostsNoSelect() {
        change(1, product -> {
            change(1, again -> again.stock--);
            product.notes.add("new");
        });
        assertThat(statements).filteredOn(sql -> sql.startsWith("select")).hasSize(2);
    }

    @Test
    void aListenerAfterTheCommitRuns() {
        transact(() -> {
            entities.find(Customer.class, 1L).visits++;
            product(1);
            otherProgram.update(SELL);
            context.publishEvent(new Sold(1, () -> product(1).stock--));
        });
        assertThat(stock(1)).isEqualTo(8);
    }

    @Test
    void aRequestWaitsWithoutItsConnection() {
        inRequest(() -> {
            product(1);
            assertThat(connections()).isEqualTo(2);
            Lock lock = whatnot.lock("/stock/1");
            lock.lock();
            try {
                assertThat(connections()).isEqualTo(1);
                transact(() -> product(1).stock--);
            } finally {
                lock.unlock();
            }
        });
        assertThat(stock(1)).isEqualTo(9);
    }

    /** With the one that asks. */
    private Integer connections() {
        return otherProgram.queryForObject("select count(*) from information_schema.sessions", Integer.class);
    }

    @Test
    @SuppressWarnings("NullAway") // Spring 7.1 makes such a holder for a stateless session
    void aHolderWithoutAnEntityManagerIsIgnored() {
        TransactionSynchronizationManager.bindResource(Session.class, new EntityManagerHolder(null));
        try {
            change(1, product -> product.stock--);
        } finally {
            TransactionSynchronizationManager.unbindResource(Session.class);
        }
        assertThat(stock(1)).isEqualTo(9);
    }
}
