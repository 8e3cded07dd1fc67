package io.whatnot.hibernate;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.hibernate.Model.Basket;
import io.whatnot.hibernate.Model.Coupon;
import io.whatnot.hibernate.Model.Draft;
import io.whatnot.hibernate.Model.Label;
import io.whatnot.hibernate.Model.Note;
import io.whatnot.hibernate.Model.Product;
import io.whatnot.hibernate.Model.ProductView;
import io.whatnot.hibernate.Model.Shelf;
import io.whatnot.hibernate.Model.Stock;
import io.whatnot.hibernate.Model.StockId;
import jakarta.persistence.LockModeType;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** After each kind of write, each kind of read must equal the database. */
final class CachedWritesTest extends TwoInstances {
    private static final Map<String, Function<Session, Object>> READS = Map.ofEntries(
            entry("entity", TwoInstances::price),
            entry("version", session -> product(session, 1).version),
            entry("existence", session -> product(session, 2) != null),
            entry("second mapping", session -> session.find(ProductView.class, 1L).price),
            entry("composite id", session -> session.find(Stock.class, STOCK).amount),
            entry("id in other case", session -> session.find(Label.class, "SALE").text),
            entry(
                    "natural id",
                    session -> session.bySimpleNaturalId(Product.class)
                            .loadOptional("p2")
                            .map(found -> found.id)),
            entry("values", session -> Set.copyOf(product(session, 1).colours)),
            entry("many-to-many", session -> product(session, 1).labels.size()),
            entry(
                    "its inverse",
                    session -> session.find(Label.class, "sale").products.size()),
            entry("one-to-many", session -> session.find(Shelf.class, 1L).signs.size()),
            entry("inverse one-to-many", session -> productsOn(session, 1)),
            entry("reference", session -> session.find(Basket.class, 1L).best != null),
            entry("order column", session -> session.find(Coupon.class, 1L).place),
            entry("empty collection", session -> productsOn(session, 2)),
            entry("query", session -> query(session, "select sum(price) from Product")),
            entry("query of versions", session -> query(session, "select sum(version) from Product")),
            entry("query of a join table", session -> query(session, "select count(*) from Product p join p.labels")),
            entry("query of an uncached entity", session -> query(session, "select count(*) from Note")),
            entry("query of an uncached version", session -> query(session, "select sum(version) from Draft")),
            entry(
                    "native query",
                    session -> session.createNativeQuery("select max(price) from Product", Integer.class)
                            .setCacheable(true)
                            .getSingleResult()));

    private static List<Long> productsOn(Session session, long shelf) {
        return session.find(Shelf.class, shelf).products.stream()
                .map(each -> (Long) session.getIdentifier(each))
                .toList();
    }

    private static long query(Session session, String text) {
        return session.createSelectionQuery(text, Long.class).setCacheable(true).getSingleResult();
    }

    static Stream<Named<Consumer<SessionFactory>>> writes() {
        return Stream.of(
                write("update", session -> product(session, 1).price = 11),
                write("update that ignores the cache", session -> {
                    session.setCacheMode(CacheMode.IGNORE);
                    product(session, 1).price = 11;
                }),
                write("update of a second mapping", session -> session.find(ProductView.class, 1L).price = 11),
                write(
                        "forced version",
                        session -> session.find(Product.class, 1L, LockModeType.PESSIMISTIC_FORCE_INCREMENT)),
                write(
                        "version forced at the commit",
                        session -> session.lock(product(session, 1), LockModeType.OPTIMISTIC_FORCE_INCREMENT)),
                write(
                        "version forced by a query",
                        session -> session.createSelectionQuery("from Product", Product.class)
                                .setLockMode(LockModeType.OPTIMISTIC_FORCE_INCREMENT)
                                .list()),
                write(
                        "forced version of a detached entity",
                        session -> session.detach(
                                session.find(Product.class, 1L, LockModeType.PESSIMISTIC_FORCE_INCREMENT))),
                write("version forced by a query, and cleared", session -> {
                    session.createSelectionQuery("from Product", Product.class)
                            .setLockMode(LockModeType.PESSIMISTIC_FORCE_INCREMENT)
                            .list();
                    session.clear();
                }),
                write("forced version of an uncached entity, and cleared", session -> {
                    session.find(Draft.class, 1L, LockModeType.PESSIMISTIC_FORCE_INCREMENT);
                    session.clear();
                }),
                write("versions forced after the load, and cleared", session -> {
                    session.lock(session.find(Draft.class, 1L), LockModeType.PESSIMISTIC_FORCE_INCREMENT);
                    session.lock(product(session, 1), LockModeType.PESSIMISTIC_FORCE_INCREMENT);
                    session.clear();
                }),
                write("version forced in a child session", session -> {
                    try (Session child =
                            session.sessionWithOptions().connection().openSession()) {
                        child.find(Draft.class, 1L, LockModeType.PESSIMISTIC_FORCE_INCREMENT);
                    }
                }),
                write("hidden target", session -> session.find(Coupon.class, 2L).spent = 1),
                write("order", session -> Collections.reverse(session.find(Basket.class, 1L).coupons)),
                write("insert", session -> session.persist(Product.of(3, session.getReference(Shelf.class, 2L)))),
                write("insert of an uncached entity", session -> session.persist(new Note())),
                write("delete", session -> session.remove(product(session, 2))),
                write("delete by reference", session -> session.remove(session.getReference(Product.class, 2L))),
                write("move", session -> product(session, 2).shelf = session.find(Shelf.class, 2L)),
                write("natural id", session -> product(session, 2).code = "other"),
                write(
                        "composite id",
                        session -> session.find(Stock.class, new StockId("north", new BigDecimal("1.5"))).amount++),
                write("text id", session -> session.find(Label.class, "sale").text = "new"),
                write("values", session -> product(session, 1).colours.add("blue")),
                write("many-to-many", session -> product(session, 2).labels.add(session.find(Label.class, "sale"))),
                write("replaced collection", session -> product(session, 1).labels = new HashSet<>()),
                write(
                        "taken element",
                        session -> session.find(Shelf.class, 2L).signs.add(session.find(Label.class, "sale"))),
                write(
                        "bulk update",
                        session -> session.createMutationQuery("update Product set price = 12 - id")
                                .executeUpdate()),
                write(
                        "bulk delete",
                        session -> session.createMutationQuery("delete Product where id = 2")
                                .executeUpdate()),
                write(
                        "native",
                        session -> session.createNativeMutationQuery("delete from Product_colours")
                                .executeUpdate()),
                write(
                        "native with its table",
                        session -> session.createNativeQuery("delete from Product_Label", Object.class)
                                .addSynchronizedQuerySpace("PRODUCT_LABEL")
                                .executeUpdate()),
                write("native with a blank table", session -> reprice(session, "")),
                write("native with a wrong table", session -> reprice(session, "products")),
                write(
                        "native query that writes",
                        session -> session.createNativeQuery(
                                        "select id as \"owner's id\" from final table (update Product set price = 11)",
                                        Object.class)
                                .list()),
                write("many rows", session -> {
                    LongStream.range(3, 1_200).forEach(id -> session.persist(Product.of(id, null)));
                    session.createSelectionQuery("from Product", Product.class)
                            .list()
                            .forEach(each -> each.price++);
                }),
                write("child session", session -> {
                    try (Session child =
                            session.sessionWithOptions().connection().openSession()) {
                        product(child, 1).price = 11;
                        child.flush();
                    }
                }),
                write("child session that flushes at the commit", session -> {
                    Session child = session.sessionWithOptions().connection().openSession();
                    product(child, 1).colours.add("blue");
                }),
                Named.of("plain SQL on an entity's collections, and its eviction", factory -> {
                    factory.inTransaction(session -> session.doWork(connection -> connection
                            .createStatement()
                            .execute("delete from Product_colours; delete from Product_Label")));
                    factory.getCache().evict(Product.class, 1L);
                }),
                Named.of("other tenant", factory -> {
                    try (Session session = factory.withOptions()
                            .tenantIdentifier((Object) "second")
                            .openSession()) {
                        session.beginTransaction();
                        product(session, 1).price = 11;
                        session.getTransaction().commit();
                    }
                }),
                Named.of("stateless", factory -> factory.inStatelessTransaction(CachedWritesTest::rewrite)),
                Named.of(
                        "stateless without a transaction",
                        factory -> factory.inStatelessSession(CachedWritesTest::rewrite)),
                Named.of(
                        "stateless bulk",
                        factory -> factory.inStatelessTransaction(
                                session -> session.createMutationQuery("insert Note (id) values (1)")
                                        .executeUpdate())));
    }

    private static void reprice(Session session, String table) {
        session.createNativeQuery("update Product set price = 11", Object.class)
                .addSynchronizedQuerySpace(table)
                .executeUpdate();
    }

    private static void rewrite(StatelessSession session) {
        Product changed = Product.of(1, null);
        changed.version = session.get(Product.class, 1L).version;
        changed.price = 11;
        session.update(changed);
    }

    private static Named<Consumer<SessionFactory>> write(String name, Consumer<Session> work) {
        return Named.of(name, factory -> factory.inTransaction(work));
    }

    @Test
    void aPoolMayCommitWhatAClosedSessionHasLeftOpen() {
        cached(TwoInstances::price);
        try (Session session = start(writerClient, "hibernate.connection.url=" + database.getURL())
                .openSession()) {
            session.beginTransaction();
            product(session, 1).price = 11;
            session.flush();
        }

        until(() -> readersPrice() == 11);
    }

    @Test
    void theEvictionOfANullIdDoesNothing() {
        cached(TwoInstances::price);
        reader.getCache().evict(Product.class, null);

        assertThat(isHit(TwoInstances::price)).isTrue();
    }

    @ParameterizedTest
    @MethodSource("writes")
    void noReadIsStaleAfter(Consumer<SessionFactory> write) {
        READS.values().forEach(this::cached);
        Map<String, Object> before = readAll(reader);
        assertThat(readAll(writer)).isEqualTo(before);

        write.accept(writer);

        Map<String, Object> ofReader = readAll(reader);
        Map<String, Object> truth = readAll(start(
                readerClient, "hibernate.cache.use_second_level_cache=false", "hibernate.cache.use_query_cache=false"));
        assertThat(truth).isNotEqualTo(before);
        assertThat(ofReader).containsAllEntriesOf(truth);
        assertThat(readAll(writer)).containsAllEntriesOf(truth);
    }

    private static Map<String, Object> readAll(SessionFactory factory) {
        Map<String, Object> results = new TreeMap<>();
        READS.forEach((name, read) -> results.put(name, factory.fromTransaction(read)));
        return results;
    }

    @Test
    void aQueryFallsWithATableThatHasNoMapping() {
        writer.inTransaction(session ->
                session.createNativeMutationQuery("create table audit (id int)").executeUpdate());
        Function<Session, Integer> count = session -> session.createSelectionQuery(
                        "select cast(sql('(select count(*) from audit)') as Integer) from Product where id = 1",
                        Integer.class)
                .setCacheable(true)
                .getSingleResult();
        assertThat(cached(count)).isZero();

        writer.inTransaction(session -> session.createNativeQuery("insert into audit values (1)", Object.class)
                .addSynchronizedQuerySpace("audit")
                .executeUpdate());

        assertThat(reader.fromTransaction(count)).isOne();
    }

    @Test
    void aWriteLeavesWhatItDoesNotConcern() {
        READS.values().forEach(this::cached);
        setPrice(11);

        assertThat(List.of(
                        "existence",
                        "natural id",
                        "values",
                        "many-to-many",
                        "its inverse",
                        "query of an uncached entity"))
                .allMatch(name -> {
                    cached(TwoInstances::price);
                    return isHit(Objects.requireNonNull(READS.get(name)));
                });
    }

    @Test
    void aWriteOfAnElementLeavesTheCollectionsOfOtherOwners() {
        writer.inTransaction(session -> session.persist(Product.of(3, session.find(Shelf.class, 2L))));
        cached(session -> productsOn(session, 1));
        List<Consumer<Session>> writes = List.of(
                session -> product(session, 3).price++,
                session -> session.persist(Product.of(4, session.find(Shelf.class, 2L))),
                session -> product(session, 3).shelf = null,
                session -> session.remove(product(session, 4)));
        for (Consumer<Session> write : writes) {
            writer.inTransaction(write);

            assertThat(isHit(session -> productsOn(session, 1))).isTrue();
        }
    }

    @Test
    void aTenantGetsNoEntityOfAnother() {
        cached(Objects.requireNonNull(READS.get("composite id")));
        try (Session other =
                reader.withOptions().tenantIdentifier((Object) "second").openSession()) {
            assertThat(other.find(Stock.class, STOCK)).isNull();
        }
    }
}
