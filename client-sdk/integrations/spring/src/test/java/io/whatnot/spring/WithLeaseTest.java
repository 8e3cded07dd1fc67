package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.model.Target;
import io.whatnot.testing.LocalCluster;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The annotation in Spring without Boot. {@link WrongAnnotationsTest} has those that can't work. */
@Timeout(60)
final class WithLeaseTest {
    private final LocalCluster cluster = new LocalCluster();
    private final NamespaceManager client = cluster.client("own");
    private final Namespace other = cluster.client("other").namespace("shop").releasingEarly();
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private Shop shop;

    /** The transaction's order is the one that Spring Security recommends. */
    @Configuration(proxyBeanMethods = false)
    @EnableLeases
    @EnableAsync
    @EnableTransactionManagement(order = 0)
    static class Application {
        @Bean
        EmbeddedDatabase database() {
            return new EmbeddedDatabaseBuilder()
                    .setType(EmbeddedDatabaseType.H2)
                    .generateUniqueName(true)
                    .build();
        }

        @Bean
        PlatformTransactionManager archive(DataSource database) {
            return new DataSourceTransactionManager(new DelegatingDataSource(database));
        }

        @Bean
        @Primary
        PlatformTransactionManager transactions(DataSource database) {
            return new DataSourceTransactionManager(database);
        }
    }

    record Order(UUID id, String customer) {}

    static class Shop {
        @WithLease("/stock/#{#p0}")
        @Transactional
        public <T> T sell(Object id, Callable<T> work) throws Exception {
            return work.call();
        }

        @Transactional
        public <T> T inTransaction(Callable<T> work) throws Exception {
            return work.call();
        }

        @WithLease({"/orders/#{#p0.id}", "/customers/of:#{#a0.customer().toLowerCase()}/#{#p1 % 16}"})
        List<Target> ship(Order order, int parcel) {
            return Current.lease().targets();
        }

        @WithLease({"/accounts/#{#p0}", "/accounts/#{#p1}"})
        List<Target> transfer(long from, long to) {
            return Current.lease().targets();
        }

        @WithLease(
                value = "${unset:/reports}",
                prefix = true,
                shared = true,
                ttl = "5s",
                waitTimeout = "1ms",
                label = "reading")
        <T> T read(Callable<T> work) throws Exception {
            return work.call();
        }

        @WithLease({"/orders/#{#p0.![id]}", "/stock/#{#p1}"})
        List<Target> pack(List<Order> orders, long... products) {
            return Current.lease().targets();
        }

        @WithLease(value = "/cached", cached = true)
        void cached() {}

        @WithLease(value = "/early", releasingEarly = true)
        void early() {}

        @Async
        @WithLease("/export")
        Future<Boolean> export() {
            return CompletableFuture.completedFuture(Current.lease().isHeld());
        }
    }

    interface Till {
        @WithLease("/till")
        boolean open();
    }

    interface Repository {
        @WithLease("/repository")
        boolean save();
    }

    static final class FinalTill implements Till {
        @Override
        public boolean open() {
            return Current.lease().isHeld();
        }
    }

    @BeforeEach
    void start() {
        context.register(Application.class, Shop.class, FinalTill.class);
        context.registerBean(Namespace.class, () -> client.namespace("shop"));
        context.registerBean(Repository.class, () -> (Repository) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Repository.class},
                (proxy, method, arguments) -> method.getName().equals("save")
                        ? (Object) Current.lease().isHeld()
                        : method.invoke(this, arguments)));
        context.refresh();
        shop = context.getBean(Shop.class);
    }

    @AfterEach
    void close() {
        context.close();
        cluster.close();
    }

    @Test
    void theLeaseIsAroundTheTransactionAndTheMethodHasItsToken() throws Exception {
        CompletableFuture<LeaseContext> atTheBegin = new CompletableFuture<>();
        context.getBean(DataSourceTransactionManager.class).addListener(new TransactionExecutionListener() {
            @Override
            public void beforeBegin(TransactionExecution transaction) {
                atTheBegin.complete(Current.lease());
            }
        });

        shop.sell(7, () -> {
            assertThat(held()).singleElement().satisfies(lease -> {
                assertThat(lease.target()).isEqualTo(Target.element("/stock/7"));
                assertThat(lease.label()).isEqualTo("Shop.sell");
            });
            return assertThat(Current.lease().token())
                    .isEqualTo(atTheBegin.get().token());
        });

        assertThat(held()).isEmpty();
        assertThatThrownBy(Current::lease).hasMessageContaining("through its bean");
    }

    @Test
    void theTransactionInsideALostLeaseIsRolledBack() {
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        jdbc.execute("create table sale (id int)");

        assertThatThrownBy(() -> shop.sell(7, () -> {
                    jdbc.update("insert into sale values (7)");
                    CompletableFuture<?> lost = Current.lease().lost();
                    new Thread(new FutureTask<>(() -> {
                                cluster.expire(client);
                                return "";
                            }))
                            .start();
                    lost.join();
                    return Thread.interrupted(); // as a driver may swallow it
                }))
                .isInstanceOf(LeaseLostException.class);

        assertThat(jdbc.queryForList("select id from sale")).isEmpty();
    }

    @Test
    void inTheTransactionOfItsCallerItLastsUntilTheCommitUnlessItReleasesEarly() throws Exception {
        shop.inTransaction(() -> {
            shop.sell(7, () -> shop.sell(7, () -> "nested"));
            shop.early();
            return assertThat(held()).extracting(Blocker::target).containsOnly(Target.element("/stock/7"));
        });

        assertThat(held()).isEmpty();
    }

    @Test
    void aLeaseOfACallbackBeforeTheCommitIsCheckedToo() {
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        jdbc.execute("create table sale (id int)");
        TransactionSynchronization listener = new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean isReadOnly) {
                assertThatCode(() -> {
                            CompletableFuture<?> lost =
                                    shop.sell(7, Current::lease).lost();
                            cluster.expire(client);
                            lost.join();
                        })
                        .doesNotThrowAnyException();
            }
        };

        assertThatThrownBy(() -> shop.inTransaction(() -> {
                    TransactionSynchronizationManager.registerSynchronization(listener);
                    return jdbc.update("insert into sale values (7)");
                }))
                .isInstanceOf(LeaseLostException.class);

        assertThat(jdbc.queryForList("select id from sale")).isEmpty();
    }

    @Test
    void aLeaseOrRunInTheTransactionOfASecondDatabaseWaitsForBothCommits() throws Exception {
        PlatformTransactionManager second = context.getBean("archive", PlatformTransactionManager.class);
        shop.inTransaction(() -> {
            TransactionStatus inner = second.getTransaction(null);
            client.namespace("shop").runOnce("/job", Instant.EPOCH, lease -> {});
            second.commit(inner);
            assertThat(other.exists("/job")).isFalse();
            return assertThat(held()).hasSize(1);
        });

        assertThat(other.exists("/job")).isTrue();
        assertThat(held()).isEmpty();
    }

    @Test
    void equalNumbersAndConstantsHaveOnePath() throws Exception {
        assertThat(shop.sell(new BigDecimal("70.0"), () -> Current.lease().targets()))
                .containsExactly(Target.element("/stock/70"));
        assertThat(shop.sell(ChronoUnit.HALF_DAYS, () -> Current.lease().targets()))
                .containsExactly(Target.element("/stock/HALF_DAYS"));
    }

    @Test
    void anyArgumentIsOneSectionOfThePath() throws Exception {
        for (String id : List.of("a/b", "..", "", "https://example.com/?q=#{#p1}${user.home}", "\u9501".repeat(300))) {
            assertThat(shop.sell(id, () -> Current.lease().targets()))
                    .containsExactly(Target.element("/stock/" + SubPath.escape(id)));
        }
        UUID id = UUID.randomUUID();
        assertThat(shop.ship(new Order(id, "Ann Lee"), 17))
                .containsExactly(Target.element("/orders/" + id), Target.element("/customers/of:ann+lee/1"));
        assertThat(shop.ship(new Order(id, "a".repeat(255)), 1))
                .isNotEqualTo(shop.ship(new Order(id, "a".repeat(254)), 1));
        assertThat(shop.transfer(1, 1)).containsExactly(Target.element("/accounts/1"));
    }

    @Test
    @SuppressWarnings("NullAway") // null is the bad input
    void anArgumentWithoutALastingTextIsRefusedBeforeTheMethodRuns() {
        assertThatThrownBy(() -> shop.sell(null, () -> "ran")).hasMessageContainingAll("Shop.sell", "#p0 is null");
        assertThatThrownBy(() -> shop.sell(new Object(), () -> "ran"))
                .hasMessageContainingAll("Shop.sell", "the type Object");
        assertThatThrownBy(() -> shop.ship(null, 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Shop.ship");
    }

    @Test
    void aCollectionLocksEachOfItsElementsInOneStep() throws Exception {
        UUID id = UUID.randomUUID();
        assertThat(shop.pack(List.of(new Order(id, "ann")), 3, 1, 3))
                .containsExactly(
                        Target.element("/orders/" + id), Target.element("/stock/3"), Target.element("/stock/1"));
        assertThat(shop.sell(
                        IntStream.range(0, 256).boxed().toList(),
                        () -> Current.lease().targets()))
                .hasSize(256)
                .contains(Target.element("/stock/255"));
        assertThat(shop.sell(Set.of(), this::held)).isEmpty();
    }

    @Test
    void noErrorAdvisesTheTextOfACollection() {
        assertThatThrownBy(() -> shop.sell(IntStream.range(0, 257).toArray(), () -> "ran"))
                .hasMessageContainingAll("Shop.sell", "257 paths", "prefix = true");
        assertThatThrownBy(() -> shop.sell(Arrays.asList(1, null), () -> "ran")).hasMessageContaining("contains null");
        for (Object several :
                List.of(List.of(new Object()), List.of(List.of(1)), Map.of(1, 1), Stream.of(1), new byte[1])) {
            assertThatThrownBy(() -> shop.sell(several, () -> "ran"))
                    .hasMessageContaining("whose text may differ")
                    .hasMessageNotContaining("toString");
        }
    }

    @Test
    void itHasTheOptionsOfALease() throws Exception {
        assertThat(shop.read(this::held)).singleElement().satisfies(lease -> {
            assertThat(lease.target()).isEqualTo(Target.prefix("/reports").shared());
            assertThat(lease.label()).isEqualTo("reading");
        });
        assertThat(shop.read(() -> Current.lease().remaining())).isLessThanOrEqualTo(Duration.ofSeconds(5));

        shop.cached();
        assertThat(held()).extracting(Blocker::caching).containsExactly(Caching.CACHED);

        other.lease("/reports/today").acquire();
        assertThatThrownBy(() -> shop.read(() -> "ran")).isInstanceOf(LockTimeoutException.class);
    }

    @Test
    void theCallerGetsTheExceptionsOfTheMethodAndKeepsItsInterrupt() throws Exception {
        IOException own = new IOException();
        assertThatThrownBy(() -> shop.sell(7, () -> {
                    throw own;
                }))
                .isSameAs(own);

        other.lease("/early").acquire();
        Thread.currentThread().interrupt();
        assertThatThrownBy(shop::early)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("interrupted");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void aResultThatStillRunsIsRefusedButAnAsyncMethodHasTheLeaseInItsThread() throws Exception {
        assertThatThrownBy(() -> shop.sell(7, CompletableFuture::new))
                .hasMessageContaining("it returns a CompletableFuture");

        assertThat(shop.export().get()).isTrue();
    }

    @Test
    void itWorksOnAnInterfaceAlsoIfOnlyAProxyImplementsIt() {
        assertThat(context.getBean(Till.class).open()).isTrue();
        assertThat(context.getBean(Repository.class).save()).isTrue();
    }

    private List<Blocker> held() throws InterruptedException {
        return other.locks("/", Scope.PREFIX).held();
    }
}
