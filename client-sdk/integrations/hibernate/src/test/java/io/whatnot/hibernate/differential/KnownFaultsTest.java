package io.whatnot.hibernate.differential;

import static io.whatnot.hibernate.differential.Visit.End.COMMIT;
import static io.whatnot.hibernate.differential.Visit.End.NO_TRANSACTION;
import static io.whatnot.hibernate.differential.Visit.End.ROLLBACK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.whatnot.hibernate.differential.model.Associations.Citizen;
import io.whatnot.hibernate.differential.model.Associations.Customer;
import io.whatnot.hibernate.differential.model.Associations.Forum;
import io.whatnot.hibernate.differential.model.Associations.Passport;
import io.whatnot.hibernate.differential.model.Associations.Profile;
import io.whatnot.hibernate.differential.model.Associations.Quote;
import io.whatnot.hibernate.differential.model.Associations.Topic;
import io.whatnot.hibernate.differential.model.Hierarchies.Badge;
import io.whatnot.hibernate.differential.model.Hierarchies.Depot;
import io.whatnot.hibernate.differential.model.Hierarchies.Drill;
import io.whatnot.hibernate.differential.model.Hierarchies.Driver;
import io.whatnot.hibernate.differential.model.Hierarchies.Loan;
import io.whatnot.hibernate.differential.model.Hierarchies.Stock;
import io.whatnot.hibernate.differential.model.Hierarchies.Warehouse;
import io.whatnot.hibernate.differential.model.Identifiers.ByText;
import io.whatnot.hibernate.differential.model.Plurals.Book;
import io.whatnot.hibernate.differential.model.Plurals.Chapter;
import io.whatnot.hibernate.differential.model.Plurals.Flock;
import io.whatnot.hibernate.differential.model.Plurals.Poem;
import io.whatnot.hibernate.differential.model.Plurals.Sheep;
import io.whatnot.hibernate.differential.model.Values.Constant;
import io.whatnot.hibernate.differential.model.Values.Mutables;
import io.whatnot.hibernate.differential.model.Visibility.Audit;
import io.whatnot.hibernate.differential.model.Visibility.Booking;
import io.whatnot.hibernate.differential.model.Visibility.Fellow;
import io.whatnot.hibernate.differential.model.Visibility.Ledger;
import io.whatnot.hibernate.differential.model.Visibility.Medal;
import io.whatnot.hibernate.differential.model.Visibility.Offer;
import io.whatnot.hibernate.differential.model.Visibility.Secret;
import io.whatnot.hibernate.differential.model.Visibility.Shop;
import io.whatnot.hibernate.differential.model.Visibility.Tariff;
import jakarta.persistence.PersistenceException;
import jakarta.persistence.criteria.CriteriaQuery;
import java.lang.reflect.Field;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.loader.NonUniqueDiscoveredSqlAliasException;
import org.hibernate.query.SelectionQuery;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs that once differed with the cache. Some show their fault only on a server, which {@code -Ddatabase.url} names. */
@Timeout(120)
final class KnownFaultsTest {
    private static Comparison comparison;

    private final List<Visit> program = new ArrayList<>();
    private String tenant = "acme";
    private String user = "a";

    @BeforeAll
    static void start() {
        comparison = new Comparison(
                Variant.DEFAULTS,
                family -> family.name()
                        .matches(
                                "scalars|mutable-values|shared-id|one-to-one|arrays|resolved-filter|filters|tenants|restrictions|on-delete|text-ids|uncached-joined|joined-fetch|batche.*|second-mappings"));
    }

    @AfterAll
    static void stop() {
        comparison.close();
    }

    @Test
    void aRolledBackChangeOfAJsonColumnFromACachedQueryIsGone() {
        persist(Mutables.class, "id", 1L, "settings", Map.of("plan", "free"), "words", new String[] {"user"});
        read(session -> cached(session, "from Mutables"));
        visit(ROLLBACK, session -> {
            Object account = cached(session, "from Mutables").get(0);
            ((Map<?, ?>) get(account, "settings")).clear();
            Arrays.fill((String[]) get(account, "words"), "admin");
            return account;
        });
        write(session -> set(cached(session, "from Mutables").get(0), "name", "b"));

        assertNoDifference("mutable-values");
    }

    @Test
    void aCachedQueryHasTheColumnsOfAnOwnerThatItsDetailHasLoaded() {
        persist(Customer.class, "id", 1L);
        write(session -> session.persist(create(Profile.class, "customer", session.find(Customer.class, 1L))));
        read(session -> session.find(Customer.class, 1L));
        read(session -> cached(session, "from Customer"));
        write(session -> set(session.find(Profile.class, 1L), "name", "b"));
        read(session -> cached(session, "from Customer"));
        write(session -> set(cached(session, "from Customer").get(0), "visits", 1));

        assertNoDifference("shared-id");
    }

    @Test
    void theInverseOfAOneToOneFollowsTheSessionsOwnChange() {
        persist(Citizen.class, "id", 1L);
        write(session -> session.persist(create(Passport.class, "id", 1L, "citizen", session.find(Citizen.class, 1L))));
        read(session -> session.find(Citizen.class, 1L));
        visit(ROLLBACK, session -> {
            Object passport = session.find(Passport.class, 1L);
            session.detach(session.find(Citizen.class, 1L));
            set(passport, "citizen", null);
            session.flush();
            return session.find(Citizen.class, 1L);
        });

        assertNoDifference("one-to-one");
    }

    @Test
    void anUpdateKeepsTheRowsOfAnArray() {
        persist(Poem.class, "id", 1L, "verses", new String[] {"x", "y"});
        read(session -> session.find(Poem.class, 1L));
        write(session -> set(session.find(Poem.class, 1L), "name", "b"));
        read(session -> session.find(Poem.class, 1L));

        assertNoDifference("arrays");
    }

    @Test
    void theResolvedArgumentOfAFilterIsPartOfAQuerysKey() {
        persist(Secret.class, "id", 1L);
        read(session -> cached(session, "from Secret"));
        user = "b";
        read(session -> cached(session, "from Secret"));

        assertNoDifference("resolved-filter");
    }

    /** Hibernate 6 keeps the SQL of an entity's first merge, with the filters of its eager parts. A hit would choose another first one. */
    @Test
    void theFilterOfOneMergeDoesNotStayForOthers() {
        persist(Offer.class, "id", 1L, "code", 1L);
        write(session -> session.persist(create(Shop.class, "id", 1L, "best", session.find(Offer.class, 1L))));
        read(session -> session.find(Shop.class, 1L));
        Function<Session, Object> merge = session -> session.merge(create(Shop.class, "id", 1L));
        visit(ROLLBACK, session -> outcome(() -> merge.apply(session)));
        write(session -> set(session.find(Shop.class, 1L), "name", "b"));
        visit(ROLLBACK, session -> {
            session.enableFilter("strict").setParameter("name", "b");
            return outcome(() -> merge.apply(session));
        });
        visit(ROLLBACK, session -> outcome(() -> merge.apply(session)));

        assertNoDifference("filters");
    }

    @Test
    void aHitAppliesNoOtherFilterToItsEagerParts() {
        persist(Offer.class, "id", 1L, "code", 1L);
        write(session -> session.persist(create(Shop.class, "id", 1L, "best", session.find(Offer.class, 1L))));
        read(session -> session.find(Shop.class, 1L));
        read(session -> {
            session.enableFilter("strict").setParameter("name", "b");
            return outcome(() -> session.find(Shop.class, 1L));
        });

        assertNoDifference("filters");
    }

    @Test
    void aReferenceThatAFilterHasHiddenFromAQueryIsThereForOthers() {
        persist(Offer.class, "id", 1L, "code", 1L);
        write(session -> session.persist(create(Shop.class, "id", 1L, "best", session.find(Offer.class, 1L))));
        read(session -> {
            session.enableFilter("named").setParameter("name", "b");
            return session.createQuery("from Shop e left join fetch e.best", Shop.class)
                    .list();
        });
        read(session -> session.find(Shop.class, 1L));

        assertNoDifference("filters");
    }

    @Test
    void aReferenceThatARestrictionHasHiddenFromAQueryIsNotNullForOthers() {
        persist(Fellow.class, "id", 1L);
        write(session -> session.persist(create(Medal.class, "id", 1L, "donor", session.find(Fellow.class, 1L))));
        write(session -> set(session.find(Fellow.class, 1L), "name", "c"));
        read(session -> session.createQuery("from Medal e left join fetch e.donor", Medal.class)
                .list());
        read(session -> get(session.find(Medal.class, 1L), "donor") == null);

        assertNoDifference("restrictions");
    }

    private static Object outcome(Supplier<Object> work) {
        try {
            return work.get();
        } catch (PersistenceException e) {
            return e.getClass().getSimpleName();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noLoadPlantsTheRowOfAnotherTenant(boolean isNative) {
        persist(Tariff.class, "id", 1L);
        write(session -> session.persist(create(Booking.class, "id", 1L, "tariff", session.find(Tariff.class, 1L))));
        tenant = "globex";
        read(session -> isNative
                ? session.createNativeQuery("select * from Booking", Booking.class)
                        .list()
                : session.find(Tariff.class, 1L));
        read(session -> session.find(Booking.class, 1L));

        assertNoDifference("tenants");
    }

    @ParameterizedTest
    @ValueSource(strings = {"select * from Fellow", "select id, club_id, 'old' as name from Fellow"})
    void aNativeQueryPlantsNeitherAHiddenRowNorAnOldOne(String sql) {
        persist(Fellow.class, "id", 1L, "name", "c");
        persist(Fellow.class, "id", 2L);
        read(session ->
                session.createNativeQuery(sql + " order by id", Fellow.class).list());
        read(session -> Arrays.asList(session.find(Fellow.class, 1L), session.find(Fellow.class, 2L)));

        assertNoDifference("restrictions");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJoinOvertakesTheRowOfANativeQueryAsWithoutTheCache(boolean isStream) {
        persist(Book.class, "id", 1L);
        write(session -> session.persist(create(Chapter.class, "id", 1L, "book", session.find(Book.class, 1L))));
        read(session -> {
            SelectionQuery<Chapter> query =
                    session.createNativeQuery("select id, book_id, 'old' as name from Chapter", Chapter.class);
            return isStream ? query.stream().toList() : query.list();
        });

        assertNoDifference("joined-fetch");
    }

    @Test
    void aSharedRowThatRefersToAnotherTenantsIsReadAsWithoutTheCache() {
        persist(Ledger.class, "id", 1L);
        write(session -> session.persist(create(Audit.class, "id", 1L, "ledger", session.find(Ledger.class, 1L))));
        tenant = "globex";
        for (int i = 0; i < 2; i++) {
            read(session -> catchThrowable(() -> session.find(Audit.class, 1L)) != null
                    ? "fails"
                    : session.find(Audit.class, 1L));
        }

        assertNoDifference("tenants");
    }

    @Test
    void anEagerReferenceToABatchedClassHasItsSubclass() {
        persist(Drill.class, "id", 1L);
        write(session -> session.persist(create(Loan.class, "id", 1L, "tool", session.find(Drill.class, 1L))));
        for (int i = 0; i < 2; i++) {
            read(session -> Beans.get(session.find(Loan.class, 1L), field(Loan.class, "tool")) instanceof Drill);
            write(session -> session.getSessionFactory().getCache().evict(Drill.class));
        }

        assertNoDifference("batched-subclass");
    }

    @Test
    void aSubselectThatHasLostItsOwnerEmptiesNoCollection() {
        persist(Flock.class, "id", 1L, "marks", new HashSet<>(Set.of("red")));
        persist(Flock.class, "id", 2L, "marks", new HashSet<>(Set.of("blue")));
        read(session -> {
            List<Flock> flocks = session.createQuery("from Flock where name = 'a' order by id", Flock.class)
                    .list();
            session.createMutationQuery("update Flock set name = 'b' where id = 2")
                    .executeUpdate();
            return flocks.get(1);
        });
        read(session -> session.find(Flock.class, 2L));

        assertNoDifference("batches");
    }

    @Test
    @SuppressWarnings("unchecked")
    void aBatchStoresNoQueuedElementOfANeighbour() {
        persist(Flock.class, "id", 1L);
        persist(Flock.class, "id", 2L);
        persist(Sheep.class, "id", 1L);
        read(session -> {
            Field queue = field(Flock.class, "queue");
            ((List<Sheep>) Beans.get(session.find(Flock.class, 2L), queue)).add(session.find(Sheep.class, 1L));
            int size = ((List<?>) Beans.get(session.find(Flock.class, 1L), queue)).size();
            session.clear();
            return size;
        });
        read(session -> session.find(Flock.class, 2L));

        assertNoDifference("batches");
    }

    @Test
    void aCollectionLosesTheElementsThatASubqueryHides() {
        persist(Stock.class, "id", 1L);
        persist(Depot.class, "id", 1L);
        write(session -> session.persist(
                create(Warehouse.class, "id", 1L, "depots", new HashSet<>(Set.of(session.find(Depot.class, 1L))))));
        read(session -> session.find(Warehouse.class, 1L));
        write(session -> session.remove(session.find(Stock.class, 1L)));
        read(session -> session.find(Warehouse.class, 1L));

        assertNoDifference("second-mappings");
    }

    @Test
    void aDeletionDropsWhatTheDatabaseChangesWithIt() {
        persist(Forum.class, "id", 1L);
        write(session -> session.persist(create(Topic.class, "id", 1L, "forum", session.find(Forum.class, 1L))));
        write(session -> session.persist(create(Quote.class, "id", 1L, "topic", session.find(Topic.class, 1L))));
        Function<Session, Object> both =
                session -> Arrays.asList(session.find(Topic.class, 1L), session.find(Quote.class, 1L));
        read(both);
        write(session -> session.remove(session.find(Forum.class, 1L)));
        read(both);

        assertNoDifference("on-delete");
    }

    @Test
    void anInsertDropsTheEntryOfAnEarlierRowWithItsId() {
        persist(Forum.class, "id", 1L);
        read(session -> session.find(Forum.class, 1L));
        write(session ->
                session.doWork(connection -> connection.createStatement().execute("delete from Forum")));
        persist(Forum.class, "id", 1L, "name", "b");
        read(session -> session.find(Forum.class, 1L));

        assertNoDifference("on-delete");
    }

    /** It needs MariaDB. */
    @ParameterizedTest
    @CsvSource({"Søren,soren", "lodz,Łódź", "æon,aeon", "ひらがな,ヒラガナ"})
    void aWriteDropsAllSpellingsOfItsId(String stored, String asked) {
        persist(ByText.class, "id", stored);
        read(session -> session.find(ByText.class, asked));
        write(session -> set(session.find(ByText.class, stored), "name", "b"));
        read(session -> session.find(ByText.class, asked));

        assertNoDifference("text-ids");
    }

    /** It needs PostgreSQL, where Hibernate sends such a statement as a query. */
    @Test
    void aBulkStatementOnSeveralTablesDropsASecondMapping() {
        persist(Driver.class, "id", 1L);
        read(session -> session.find(Badge.class, 1L));
        write(session -> session.createMutationQuery("update Driver set name = 'b', licence = 1")
                .executeUpdate());
        read(session -> session.find(Badge.class, 1L));

        assertNoDifference("uncached-joined");
    }

    /** It needs PostgreSQL, whose commit is then a rollback. */
    @Test
    void aTransactionStoresNothingAfterASwallowedFailure() {
        write(session -> {
            session.doWork(connection -> connection.createStatement().execute("insert into Forum (id) values (1)"));
            session.find(Forum.class, 1L);
            session.doWork(connection -> assertThatThrownBy(
                            () -> connection.createStatement().execute("insert into Forum (id) values (1)"))
                    .isInstanceOf(SQLException.class));
        });
        read(session -> session.find(Forum.class, 1L));

        assertNoDifference("on-delete");
    }

    /** It needs PostgreSQL, which then refuses all statements. */
    @Test
    void aTransactionHasNoHitsAfterAFailedQuery() {
        persist(Forum.class, "id", 1L);
        read(session -> session.find(Forum.class, 1L));
        visit(ROLLBACK, session -> {
            outcome(() -> session.createNativeQuery("select nothing from Forum", Long.class)
                    .list());
            return outcome(() -> session.find(Forum.class, 1L));
        });

        assertNoDifference("on-delete");
    }

    @Test
    void anEvictionByHandDropsTheQueriesToo() {
        persist(Forum.class, "id", 1L);
        List<Consumer<org.hibernate.Cache>> evictions = List.of(
                cache -> cache.evict(Forum.class, 1L),
                cache -> cache.evict(Forum.class),
                org.hibernate.Cache::evictAll);
        for (Consumer<org.hibernate.Cache> eviction : evictions) {
            read(session -> cached(session, "from Forum"));
            write(session -> session.doWork(
                    connection -> connection.createStatement().execute("update Forum set name = concat(name, 'x')")));
            visit(NO_TRANSACTION, session -> {
                eviction.accept(session.getSessionFactory().getCache());
                return "evicted";
            });
        }
        read(session -> cached(session, "from Forum"));

        assertNoDifference("on-delete");
    }

    /** It needs Hibernate 7.4, which refuses that change. */
    @Test
    void aHitInAReadOnlySessionHasReadOnlyCollections() {
        persist(Topic.class, "id", 1L, "tags", new HashSet<>(Set.of("a")));
        read(session -> session.find(Topic.class, 1L));
        write(session -> {
            session.setDefaultReadOnly(true);
            ((Set<?>) get(session.find(Topic.class, 1L), "tags")).clear();
        });

        assertNoDifference("on-delete");
    }

    @Test
    void aLoadOfSeveralIdsKeepsTheChangesOfItsSession() {
        persist(Forum.class, "id", 1L);
        read(session -> session.find(Forum.class, 1L));
        write(session -> {
            set(session.find(Forum.class, 1L), "name", "b");
            session.byMultipleIds(Forum.class).with(CacheMode.NORMAL).multiLoad(1L, 2L);
        });

        assertNoDifference("on-delete");
    }

    @Test
    void anImmutableEntityIsReadOnlyAfterAHit() {
        persist(Constant.class, "id", 1L);
        read(session -> session.find(Constant.class, 1L));
        read(session -> session.isReadOnly(session.find(Constant.class, 1L)));

        assertNoDifference("scalars");
    }

    @Test
    void aNativeQueryWithTwoColumnsOfOneNameIsRefused() {
        persist(Forum.class, "id", 1L);
        read(session -> catchThrowable(() -> session.createNativeQuery("select * from Forum a, Forum b", Forum.class)
                        .setCacheable(true)
                        .list())
                instanceof NonUniqueDiscoveredSqlAliasException);

        assertNoDifference("on-delete");
    }

    @Test
    void eachKindOfQueryHasHits() {
        persist(
                Mutables.class,
                "id",
                1L,
                "settings",
                Map.of("plan", "free"),
                "stamp",
                new Timestamp(1_000_000),
                "bytes",
                new byte[1]);
        List<Function<Session, SelectionQuery<?>>> queries = List.of(
                session -> session.createSelectionQuery("from Mutables where stamp > :time", Object.class)
                        .setParameter("time", new Timestamp(0))
                        .setMaxResults(5),
                session -> session.createSelectionQuery(
                                "select name, settings from Mutables where id in :ids order by stamp", Object[].class)
                        .setParameterList("ids", List.of(1L, 2L)),
                session -> session.createNativeQuery("select * from Mutables", Mutables.class),
                session -> session.createNativeQuery("select name, id from Mutables", Object[].class),
                session -> {
                    CriteriaQuery<Mutables> all = session.getCriteriaBuilder().createQuery(Mutables.class);
                    return session.createQuery(all.select(all.from(Mutables.class)));
                });
        for (Function<Session, SelectionQuery<?>> query : queries) {
            read(session -> query.apply(session).setCacheable(true).list());
            read(session -> query.apply(session).setCacheable(true).list());
        }
        Statistics counts = comparison.cached.instances().get(0).getStatistics();
        counts.clear();

        assertNoDifference("mutable-values");
        assertThat(counts.getQueryCacheHitCount()).isEqualTo(queries.size());
    }

    @Test
    void aNativeQueryDependsOnAllTablesInItsText() {
        persist(Forum.class, "id", 1L);
        write(session -> session.persist(create(Topic.class, "id", 1L, "forum", session.find(Forum.class, 1L))));
        Function<Session, Object> query = session -> session.createNativeQuery(
                        "select t.* from Topic t join Forum f on f.id = t.forum_id where f.name = 'a'", Topic.class)
                .addSynchronizedEntityClass(Topic.class) // as Hibernate does unasked for a named query
                .setCacheable(true)
                .list();
        read(query);
        write(session -> set(session.find(Forum.class, 1L), "name", "b"));
        read(query);

        assertNoDifference("on-delete");
    }

    private static List<Object> cached(Session session, String query) {
        return session.createSelectionQuery(query, Object.class)
                .setCacheable(true)
                .list();
    }

    private static Field field(Class<?> type, Object name) {
        return Beans.fields(type).stream()
                .filter(field -> field.getName().equals(name))
                .findAny()
                .orElseThrow();
    }

    private static Object get(Object entity, String name) {
        return Beans.get(entity, field(entity.getClass(), name));
    }

    private static void set(Object entity, String name, Object value) {
        Beans.set(entity, field(entity.getClass(), name), value);
    }

    private static Object create(Class<?> type, Object... namesAndValues) {
        Map<Field, Object> values = new HashMap<>(Map.of(field(type, "name"), "a"));
        for (int i = 0; i < namesAndValues.length; i += 2) {
            values.put(field(type, namesAndValues[i]), namesAndValues[i + 1]);
        }
        return Beans.create(type, values);
    }

    private void persist(Class<?> type, Object... namesAndValues) {
        write(session -> session.persist(create(type, namesAndValues)));
    }

    private void write(Consumer<Session> work) {
        visit(COMMIT, session -> {
            work.accept(session);
            return "written";
        });
    }

    private void read(Function<Session, Object> work) {
        visit(COMMIT, work);
    }

    private void visit(Visit.End end, Function<Session, Object> work) {
        Step step = new Step("step " + (program.size() + 1), Step.Effect.WRITES, scope -> {
            try {
                return Beans.show(work.apply(scope.session()), 2);
            } catch (RuntimeException e) {
                throw new AssertionError("no step of these programs may fail", e);
            }
        });
        program.add(new Visit(0, tenant, user, false, List.of(step), end));
    }

    private void assertNoDifference(String name) {
        Family family = comparison.families.stream()
                .filter(each -> each.name().equals(name))
                .findAny()
                .orElseThrow();
        assertThat(comparison.firstDifference(family, program)).isEmpty();
    }
}
