package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.spring.LeasesInTransactionsTest.Form;
import jakarta.persistence.EntityManager;
import java.lang.ref.WeakReference;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.StaleObjectStateException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Outside of a transaction, Spring Data's {@code findById} returns a detached entity, and its {@code save} merges it. */
final class DetachedEntitiesTest extends JpaShop {
    private static final String SELL = "update product set stock = stock - 1 where id = 1";

    /** @param other what the previous holder has done */
    record Conflict(String name, String other, Consumer<Product> change) {
        @Override
        public String toString() {
            return name;
        }
    }

    Stream<Conflict> conflicts() {
        return Stream.of(
                new Conflict("the same change", SELL, product -> product.stock--),
                new Conflict("another field", SELL, product -> product.code = "new"),
                new Conflict("no change", SELL, _ -> {}),
                new Conflict("an embedded value", "update product set shown = 9", product -> product.shelf.shown--),
                new Conflict("a reference", "update product set keeper_id = 1", product -> product.stock--),
                new Conflict("a converted value", "update product set secret = ':new'", product -> product.stock--),
                new Conflict(
                        "a bag", "insert into product_notes values (1, 'new')", product -> product.notes.add("own")),
                new Conflict(
                        "a list", "update product_slots set place = place + 1", product -> product.slots.removeFirst()),
                new Conflict("a map that it has not changed", "update product_sizes set sizes = 2", _ -> {}),
                new Conflict(
                        "a map",
                        "update product_sizes set sizes = 2",
                        product -> product.sizes.merge("small", 1, Integer::sum)));
    }

    private <T> T detached(Class<T> type, Object id, boolean isReadOnly) {
        try (EntityManager own = factory.createEntityManager()) {
            own.unwrap(Session.class).setDefaultReadOnly(isReadOnly);
            T found = own.find(type, id);
            if (found instanceof Product product) {
                Stream.of(product.notes, product.slots, product.sizes).forEach(Hibernate::initialize);
            }
            return found;
        }
    }

    private Product detached() {
        return detached(Product.class, 1L, true);
    }

    private void saveLocked(Object entity) {
        shop.locked(1, () -> entities.merge(entity));
    }

    private static void assertRefused(ThrowingCallable work) {
        assertThatThrownBy(work)
                .hasRootCauseInstanceOf(StaleObjectStateException.class)
                .hasMessageContainingAll("stale entity", "before a lease");
    }

    @ParameterizedTest
    @MethodSource("conflicts")
    void aStaleEntityIsNotMerged(Conflict conflict) {
        for (Product product : List.of(detached(), detached(Product.class, 1L, false))) {
            conflict.change.accept(product);
            otherProgram.update(conflict.other);
            assertRefused(() -> saveLocked(product));
            assertRefused(() -> saveLocked(product));
        }
        assertThat(stock(1)).isEqualTo(conflict.other.equals(SELL) ? 8 : 10);
    }

    @ParameterizedTest
    @MethodSource("conflicts")
    void aCurrentEntityIsMerged(Conflict conflict) {
        Product product = detached(Product.class, 1L, false);
        conflict.change.accept(product);
        saveLocked(product);

        assertThat(detached())
                .usingRecursiveComparison()
                .comparingOnlyFields("stock", "code", "shelf.shown")
                .isEqualTo(product);
        assertThat(detached().notes).containsExactlyInAnyOrderElementsOf(product.notes);
        assertThat(detached().sizes).containsAllEntriesOf(product.sizes);
    }

    @ParameterizedTest
    @EnumSource
    void everyFormOfALockCounts(Form form) throws Exception {
        whatnot.semaphore(LeasesInTransactionsTest.PATH, 1).availablePermits();
        Product product = detached();
        product.stock--;
        otherProgram.update(SELL);
        assertRefused(() -> form.use.around(whatnot, () -> transact(() -> entities.merge(product))));
        assertRefused(() -> transact(() -> form.use.around(whatnot, () -> entities.merge(product))));
    }

    @ParameterizedTest
    @MethodSource("conflicts")
    void theLeaseMayFollowTheMerge(Conflict conflict) {
        Product product = detached();
        otherProgram.update(conflict.other);
        assertRefused(() -> transact(() -> {
            Product merged = entities.merge(product);
            shop.locked(1, () -> conflict.change.accept(merged));
        }));
    }

    @Test
    void aRowThatThePreviousHolderHasDeletedDoesNotReturn() {
        Customer customer = detached(Customer.class, 1L, true);
        otherProgram.batchUpdate("delete from details", "delete from customer");
        assertRefused(() -> saveLocked(customer));
    }

    @Test
    void aProgramMayRestoreARowThatItHasDeletedOrCopyOne() {
        Customer customer = detached(Customer.class, 1L, true);
        shop.locked(1, () -> entities.remove(entities.merge(customer)));
        saveLocked(customer);
        customer.id = 3;
        saveLocked(customer);
        assertThat(otherProgram.queryForList("select id from customer order by id", Long.class))
                .containsExactly(1L, 2L, 3L);
    }

    @Test
    void withoutALeaseTheLastWriteWins() {
        Product product = detached();
        otherProgram.update(SELL);
        transact(() -> entities.merge(product));
        assertThat(stock(1)).isEqualTo(10);
    }

    @Test
    void onlyAnEntityThatWasWrittenBeforeTheLeaseCostsASelect() {
        Customer customer = detached(Customer.class, 1L, true);
        customer.visits++;
        for (int selects = 1; selects <= 2; selects++) {
            statements.clear();
            saveLocked(customer);
            assertThat(statements).filteredOn(sql -> sql.startsWith("select")).hasSize(selects);
        }
    }

    @Test
    void anEntityFromUnderTheLeaseIsNotCompared() throws Exception {
        whatnot.lease("/stock/1").call(_ -> {
            Product product = detached();
            otherProgram.update(SELL);
            return shop.inTransaction(() -> entities.merge(product));
        });
        assertThat(stock(1)).isEqualTo(10);
    }

    @Test
    void ownWritesAreNoConflict() {
        Product product = detached();
        product.price = new BigDecimal("1.005");
        product.changed = Instant.parse("2027-01-01T00:00:00.123Z");
        for (int i = 0; i < 2; i++) {
            product.stock--;
            saveLocked(product);
        }
        shop.locked(1, () -> {
            for (int i = 0; i < 2; i++) {
                product.stock--;
                entities.merge(product);
                entities.flush();
            }
        });
        assertThat(stock(1)).isEqualTo(6);

        otherProgram.update(SELL);
        assertRefused(() -> saveLocked(product));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteThatWasRolledBackDoesNotCount(boolean hasOtherSale) {
        Product product = detached();
        product.stock--;
        assertThatThrownBy(() -> shop.locked(1, () -> {
                    entities.merge(product);
                    entities.flush();
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);

        if (hasOtherSale) {
            otherProgram.update(SELL);
            assertRefused(() -> saveLocked(product));
        } else {
            saveLocked(product);
        }
        assertThat(stock(1)).isEqualTo(9);
    }

    @Test
    void anInsertedEntityAndAMutableValueAreChecked() {
        Label inserted = new Label();
        transact(() -> entities.persist(inserted));
        Label loaded = detached(Label.class, new Label.Key(1, "en"), true);
        loaded.layout.width++;
        saveLocked(loaded);
        assertRefused(() -> saveLocked(inserted));
    }

    @Test
    void entitiesAreNotKeptAlive() {
        otherProgram.update("update product set keeper_id = 1");
        WeakReference<Object> product = new WeakReference<>(detached());
        WeakReference<Object> keeper = new WeakReference<>(detached().shelf.keeper);
        await().until(() -> {
            System.gc();
            return product.refersTo(null) && keeper.refersTo(null);
        });
    }
}
