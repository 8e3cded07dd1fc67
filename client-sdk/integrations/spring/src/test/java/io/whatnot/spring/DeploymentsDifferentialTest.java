package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.testing.LocalCluster;
import jakarta.persistence.EntityManager;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionStatus;

/**
 * Random programs get the same results, and leave the same rows, from two instances with both kinds of cache as from one without any.
 *
 * <p>{@code -Dseconds} makes it run for so long, and {@code -Dseed} is the first seed. {@code -Dfeatures} chooses what the programs have.
 */
final class DeploymentsDifferentialTest {
    private enum Feature {
        PLAIN_JDBC,
        MIGRATIONS,
        VERSIONS,
        TENANTS,
        CHANGED_RESULTS,
        TIME_OUTS,
        LISTED_TABLES
    }

    private static final int STEPS = 1_500;

    /** The steps between two deployments. The first of them may find the caches still hidden. */
    private static final int DEPLOYMENT_STEPS = 300;

    private static final int HIDDEN_STEPS = 100;

    /** In all compared steps. Programs have about a hundred. */
    private static final int HITS_MIN = 50;

    private static final List<String> TENANTS = List.of("acme", "globex");

    private record Step(String name, Function<Side, Object> action) {}

    @Test
    void theCachesChangeNothingButTheSpeed() {
        Set<Feature> features = Stream.of(Feature.values())
                .filter(feature -> feature.name().matches(System.getProperty("features", ".*")))
                .collect(Collectors.toSet());
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("seconds", 0));
        long seed = Long.getLong("seed", 1);
        do {
            compare(seed++, features);
        } while (System.nanoTime() - end < 0);
        System.out.printf("%d steps each, up to the seed %d%n", STEPS, seed - 1);
    }

    private static void compare(long seed, Set<Feature> features) {
        SplittableRandom random = new SplittableRandom(seed);
        try (Side plain = new Side(false, features);
                Side cached = new Side(true, features)) {
            Deque<String> latest = new ArrayDeque<>();
            long[] hits = new long[STEPS / DEPLOYMENT_STEPS];
            for (int i = 0; i < STEPS; i++) {
                Store.TENANT.set(TENANTS.get(features.contains(Feature.TENANTS) ? random.nextInt(2) : 0));
                if (i % DEPLOYMENT_STEPS == HIDDEN_STEPS) {
                    awaitHits(cached, seed);
                }
                cached.chosen = random.nextInt(2);
                boolean deploys = (i + 1) % DEPLOYMENT_STEPS == 0;
                Step step = deploys ? deployment(i, features) : stepOf(random, i, features);
                latest.add(Store.TENANT.get() + " in " + cached.chosen + ": " + step.name);
                if (latest.size() > 30) {
                    latest.remove();
                }
                Supplier<String> repeat = () -> "-Dseed=" + seed + ", after\n" + String.join("\n", latest);
                long hitsBefore = cached.hits();
                assertThat(step.action.apply(cached)).as(repeat).isEqualTo(step.action.apply(plain));
                hits[i / DEPLOYMENT_STEPS] += deploys ? 0 : cached.hits() - hitsBefore;
            }
            assertThat(hits)
                    .as("Hibernate's hits between the deployments, with -Dseed=%d", seed)
                    .doesNotContain(0);
            assertThat(LongStream.of(hits).sum())
                    .as("all hits, with -Dseed=%d", seed)
                    .isGreaterThan(HITS_MIN);
            assertThat(cached.rows()).isEqualTo(plain.rows());
            assertThat(cached.loads).as("the loads of Spring's caches").isLessThan(plain.loads);
        } finally {
            Store.TENANT.remove();
        }
    }

    /** A deployment hides caches for a minute from when the other instance notices it, which takes real time. */
    private static void awaitHits(Side cached, long seed) {
        for (cached.chosen = 0; cached.chosen < 2; cached.chosen++) {
            long before = cached.hits();
            await("hits with -Dseed=" + seed)
                    .pollInSameThread()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        cached.pause();
                        for (int read = 0; read < 2; read++) {
                            var _ = cached.store().name(1);
                        }
                        return cached.hits() > before;
                    });
        }
    }

    /** The instances go from the old version to the new one, and back. The last step has no deployment. */
    private static Step deployment(int step, Set<Feature> features) {
        int number = step / DEPLOYMENT_STEPS;
        Store.Version version =
                features.contains(Feature.VERSIONS) && number < 2 ? Store.Version.NEW : Store.Version.OLD;
        String migration = features.contains(Feature.MIGRATIONS)
                ? "update customer set name = 'migrated " + step + "'"
                : "select 1";
        return new Step("deploy " + version + " as " + number % 2 + " with " + migration, side -> {
            if (step < STEPS - 1) {
                side.deploy(number % 2, version, migration);
            }
            return "";
        });
    }

    private static Step stepOf(SplittableRandom random, int value, Set<Feature> features) {
        int id = 1 + random.nextInt(2);
        List<Step> reads = reads(id, features);
        int kind = random.nextInt(100);
        if (kind < 80) {
            return pick(reads, random);
        } else if (kind < 82) {
            return new Step("wait for a minute", Side::pause);
        } else if (kind < 83 && features.contains(Feature.TIME_OUTS)) {
            return new Step("a write of " + id + " times out", side -> side.timeOut(id, value));
        }
        Step write = pick(writes(id, value, features), random);
        Step read = pick(reads, random);
        return switch (random.nextInt(4)) {
            case 0 -> inTransaction(write, read, "commit", (status, savepoint) -> {});
            case 1 -> inTransaction(write, read, "roll back", (status, savepoint) -> status.setRollbackOnly());
            case 2 ->
                features.contains(Feature.PLAIN_JDBC) && write.name.startsWith("JDBC")
                        ? inTransaction(write, read, "go back to a savepoint", (status, savepoint) -> savepoint.run())
                        : write;
            default -> write;
        };
    }

    private static Step pick(List<Step> steps, SplittableRandom random) {
        return steps.get(random.nextInt(steps.size()));
    }

    private static Step inTransaction(Step write, Step read, String name, BiConsumer<TransactionStatus, Runnable> end) {
        return new Step(
                write.name + ", " + read.name + ", " + name,
                side -> side.store().transactions.execute(status -> {
                    side.store().jdbc.execute("savepoint first");
                    var _ = write.action.apply(side);
                    side.store().entities.flush();
                    Object seen = read.action.apply(side);
                    end.accept(status, () -> side.store().jdbc.execute("rollback to savepoint first"));
                    return seen;
                }));
    }

    private static List<Step> reads(int id, Set<Feature> features) {
        return List.of(
                new Step("find customer " + id, side -> side.store().name(id)),
                jpa("find token " + id, entities -> entities.find(Store.Token.class, id) != null),
                jpa("find item " + id, entities -> entities.find(Store.Item.class, id).price),
                jpa(
                        "query the names",
                        entities -> entities.createQuery("select name from Customer order by id", String.class)
                                .setHint("org.hibernate.cacheable", true)
                                .getResultList()),
                new Step(
                        "get name " + id,
                        side -> features.contains(Feature.LISTED_TABLES)
                                ? side.store()
                                        .services
                                        .name(
                                                id,
                                                side.counted(() -> side.store().name(id)))
                                : ""),
                new Step(
                        "get price " + id,
                        side -> side.store()
                                .services
                                .price(
                                        id,
                                        side.counted(() -> side.store()
                                                .jdbc
                                                .queryForObject(
                                                        "select price from item where id = ?", Integer.class, id)))),
                new Step("get note " + id, side -> {
                    List<Map<String, Object>> rows = side.store()
                            .services
                            .note(
                                    id,
                                    side.counted(() ->
                                            side.store().jdbc.queryForList("select text from note where id = ?", id)));
                    String seen = rows.toString();
                    if (features.contains(Feature.CHANGED_RESULTS)) {
                        rows.get(0).put("text", "changed by a caller");
                    }
                    return seen;
                }));
    }

    private static List<Step> writes(int id, int value, Set<Feature> features) {
        List<Step> steps = new ArrayList<>(List.of(
                jpa("rename " + id, entities -> entities.find(Store.Customer.class, id).name = "name " + value),
                jpa("visit " + id, entities -> ++entities.find(Store.Customer.class, id).visits),
                jpa(
                        "rename all natively",
                        entities -> entities.createNativeQuery("update customer set name = 'all " + value + "'")
                                .executeUpdate()),
                new Step("change price " + id, side -> {
                    Store store = side.store();
                    store.services.changePrice(
                            id,
                            () -> store.inTransaction(() -> store.entities.find(Store.Item.class, id).price = value));
                    return "";
                }),
                new Step("change note " + id, side -> {
                    side.store()
                            .services
                            .changeNote(
                                    id,
                                    () -> side.store().jdbc.update("update note set text = ? where id = ?", value, id));
                    return "";
                })));
        if (features.contains(Feature.PLAIN_JDBC)) {
            steps.add(jdbc("update customer set name = 'plain " + value + "' where id = " + id));
            steps.add(jdbc("delete from account where id = " + id));
            steps.add(
                    jdbc("merge into account values (" + id + ")", "merge into token values (" + id + ", " + id + ")"));
            steps.add(jpa("remove account " + id, entities -> {
                Optional.ofNullable(entities.find(Store.Account.class, id)).ifPresent(entities::remove);
                return "";
            }));
        }
        return steps;
    }

    private static Step jpa(String name, Function<EntityManager, Object> work) {
        return new Step(name, side -> side.store().inTransaction(() -> work.apply(side.store().entities)));
    }

    private static Step jdbc(String... statements) {
        return new Step(
                "JDBC " + List.of(statements),
                side -> statements.length == 1
                        ? side.store().jdbc.update(statements[0])
                        : side.store().jdbc.batchUpdate(statements).length);
    }

    /** The databases of the tenants, and the instances. */
    private static final class Side implements AutoCloseable {
        private final @Nullable LocalCluster cluster;
        private final Set<Feature> features;
        private final Map<String, DataSource> databases = new TreeMap<>();
        private final List<Store> stores = new ArrayList<>();
        int chosen;
        int loads;

        Side(boolean hasCaches, Set<Feature> features) {
            this.cluster = hasCaches ? new LocalCluster() : null;
            this.features = features;
            TENANTS.forEach(tenant -> databases.put(tenant, Store.newDatabase()));
            for (int i = 0; i < (hasCaches ? 2 : 1); i++) {
                stores.add(start(hasCaches ? Store.Version.OLD : Store.Version.WITHOUT_CACHES, "select 1"));
            }
        }

        private Store start(Store.Version version, String migration) {
            Map<String, DataSource> pools = new TreeMap<>();
            databases.forEach((tenant, database) -> pools.put(tenant, timingOut(database)));
            return new Store(
                    version,
                    cluster == null ? null : cluster.client("store-" + UUID.randomUUID()),
                    features.contains(Feature.TENANTS)
                            ? Store.router(pools)
                            : Objects.requireNonNull(pools.get(TENANTS.get(0))),
                    context -> context.registerBean(
                            "migration",
                            InitializingBean.class,
                            () -> () -> new JdbcTemplate(context.getBean(DataSource.class)).execute(migration)),
                    features.contains(Feature.LISTED_TABLES) && cluster != null
                            ? new String[] {"whatnot.cache.caches.names.tables=customer"}
                            : new String[0]);
        }

        /** Its statements with the word "late" fail at once, and are left to {@link #timeOut}. */
        private static DataSource timingOut(DataSource database) {
            return TableInstances.changing(
                    database,
                    "getConnection",
                    connection -> TableInstances.changing(connection, "createStatement", statement -> {
                        ProxyFactory proxy = new ProxyFactory(statement);
                        proxy.addAdvice((MethodInterceptor) call -> {
                            if (call.getMethod().getName().equals("executeUpdate")
                                    && call.getArguments()[0].toString().contains("late")) {
                                throw new SQLTimeoutException("no answer");
                            }
                            return call.proceed();
                        });
                        return proxy.getProxy();
                    }));
        }

        Store store() {
            return stores.get(chosen % stores.size());
        }

        long hits() {
            return store().statistics().getSecondLevelCacheHitCount();
        }

        <T> Supplier<T> counted(Supplier<T> load) {
            return () -> {
                loads++;
                return load.get();
            };
        }

        void deploy(int instance, Store.Version version, String migration) {
            if (cluster == null) {
                store().jdbc.execute(migration);
            } else {
                stores.set(instance, start(version, migration)).close();
            }
        }

        /** The database commits the write after the caller has given up, and after another read. */
        Object timeOut(int id, int value) {
            String sql = "update customer set name = 'late " + value + "' where id = " + id;
            assertThatThrownBy(() -> store().jdbc.update(sql)).hasCauseInstanceOf(SQLTimeoutException.class);
            List<String> before =
                    stores.stream().map(store -> store.name(id)).distinct().toList();
            new JdbcTemplate(databases.get(Store.TENANT.get())).update(sql);
            return before;
        }

        Object pause() {
            if (cluster != null) {
                cluster.pass(Duration.ofSeconds(61));
            }
            return "";
        }

        List<Object> rows() {
            return databases.values().stream()
                    .flatMap(database -> Stream.of("account", "token", "customer", "item", "note")
                            .<Object>map(table ->
                                    new JdbcTemplate(database).queryForList("select * from " + table + " order by id")))
                    .toList();
        }

        @Override
        public void close() {
            stores.forEach(Store::close);
            if (cluster != null) {
                cluster.close();
            }
            databases.values().forEach(database -> new JdbcTemplate(database).execute("shutdown"));
        }
    }
}
