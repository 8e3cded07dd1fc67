package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_SUPPORTS;

import io.whatnot.client.ClusterSemaphore;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Scope;
import io.whatnot.testing.LocalCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Every blocking form of a lease lasts until its transaction has ended. There is no application context: it needs no set-up. */
@Timeout(60)
@SuppressWarnings("try") // a lease is used by being held
final class LeasesInTransactionsTest {
    static final String PATH = "/locks/stock";
    private static final Instant DUE = Instant.parse("2020-01-01T00:00:00Z");

    private final LocalCluster cluster = new LocalCluster();
    private final NamespaceManager client = cluster.client("own");
    private final Namespace shop = client.namespace("shop");
    private final Namespace other = cluster.client("other").namespace("shop");
    private final JdbcDataSource database = new JdbcDataSource();
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final DataSourceTransactionManager transactions = new DataSourceTransactionManager(database);

    enum Form {
        CALL((shop, work) -> shop.lease(PATH).call(lease -> run(work))),
        CACHED_CALL((shop, work) -> shop.lease(PATH).cached().call(lease -> run(work))),
        WITH_TTL((shop, work) -> shop.lease(PATH).ttl(Duration.ofMinutes(5)).call(lease -> run(work))),
        ACQUIRE((shop, work) -> under(shop.lease(PATH).acquire(), work)),
        TRY_ACQUIRE((shop, work) -> under(shop.lease(PATH).tryAcquire().orElseThrow(), work)),
        RELEASE_ASYNC((shop, work) -> {
            LeaseContext lease = shop.lease(PATH).acquire();
            try {
                work.run();
            } finally {
                lease.releaseAsync().get();
            }
        }),
        LOCK((shop, work) -> under(shop.lock(PATH), work)),
        CACHED_LOCK((shop, work) -> under(shop.cachedLock(PATH), work)),
        READ_LOCK((shop, work) -> under(shop.readWriteLock(PATH).readLock(), work)),
        REGISTRY((shop, work) -> under(new LeaseLockRegistry(shop).obtain("stock"), work)),
        CLAIM((shop, work) -> shop.pool(PATH).claim(1).call(claim -> run(work))),
        SEMAPHORE((shop, work) -> {
            ClusterSemaphore permits = shop.semaphore(PATH);
            permits.acquire();
            try {
                work.run();
            } finally {
                permits.release();
            }
        });

        @SuppressWarnings("ImmutableEnumChecker") // a function
        final Use use;

        Form(Use use) {
            this.use = use;
        }

        interface Use {
            void around(Namespace shop, Runnable work) throws Exception;
        }

        private static Object run(Runnable work) {
            work.run();
            return "";
        }

        private static void under(LeaseContext lease, Runnable work) {
            try (lease) {
                work.run();
            }
        }

        private static void under(Lock lock, Runnable work) {
            lock.lock();
            try {
                work.run();
            } finally {
                lock.unlock();
            }
        }
    }

    @BeforeEach
    void createTable() throws Exception {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        jdbc.execute("create table sale (id int)");
        other.pool(PATH).create(1);
    }

    @AfterEach
    void close() {
        jdbc.execute("shutdown");
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void itLastsUntilTheCommitOrTheRollback(Form form) throws Exception {
        for (boolean commits : new boolean[] {true, false}) {
            TransactionStatus transaction = begin(PROPAGATION_REQUIRED);
            form.use.around(shop, this::sell);
            assertThat(isFree()).isFalse();

            if (commits) {
                transactions.commit(transaction);
            } else {
                transactions.rollback(transaction);
            }

            assertThat(isFree()).isTrue();
            assertThat(sales()).isOne();
        }
    }

    @ParameterizedTest
    @EnumSource
    void itsLossRollsTheCommitBack(Form form) throws Exception {
        TransactionStatus transaction = begin(PROPAGATION_REQUIRED);
        form.use.around(shop, this::sell);
        loseTheSession();

        assertThatThrownBy(() -> transactions.commit(transaction))
                .isInstanceOf(LeaseLostException.class)
                .hasMessageContainingAll(PATH, "rolled back");
        assertThat(sales()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void theOptionReleasesEarlyAndRollsNothingBack(Form form) throws Exception {
        TransactionStatus transaction = begin(PROPAGATION_REQUIRED);
        form.use.around(shop.releasingEarly(), this::sell);

        assertThat(isFree()).isTrue();
        loseTheSession();
        transactions.commit(transaction);
        assertThat(sales()).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = "RELEASE_ASYNC", mode = EnumSource.Mode.EXCLUDE)
    void aLoopNeedsOneLease(Form form) throws Exception {
        TransactionStatus transaction = begin(PROPAGATION_REQUIRED);
        for (int i = 0; i < 50; i++) {
            form.use.around(shop, this::sell);
        }

        assertThat(other.locks(PATH, Scope.ELEMENT).held()).hasSize(1);
        transactions.commit(transaction);
        assertThat(isFree()).isTrue();
    }

    @Test
    void itGetsItsReleasedPermitBackInAnyFormAndWithAnyLabel() throws Exception {
        TransactionStatus transaction = begin(PROPAGATION_REQUIRED);
        for (int i = 0; i < 2; i++) {
            Form.SEMAPHORE.use.around(shop, this::sell);
            shop.pool(PATH)
                    .claim(1)
                    .label("order " + i)
                    .tryAcquire()
                    .orElseThrow()
                    .close();
        }

        transactions.commit(transaction);
        assertThat(isFree()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = "RELEASE_ASYNC", mode = EnumSource.Mode.EXCLUDE)
    void itDoesNotWaitForItsSuspendedTransaction(Form form) throws Exception {
        TransactionStatus outer = begin(PROPAGATION_REQUIRED);
        form.use.around(shop, this::sell);
        for (int propagation : new int[] {PROPAGATION_NOT_SUPPORTED, PROPAGATION_REQUIRES_NEW}) {
            TransactionStatus inner = begin(propagation);
            form.use.around(shop, this::sell);
            form.use.around(shop, this::sell);
            transactions.commit(inner);
            assertThat(isFree()).isFalse();
        }

        transactions.commit(outer);
        assertThat(isFree()).isTrue();
    }

    @Test
    void anInnerTransactionRepeatsNoRunAndItsRecordStays() throws Exception {
        TransactionStatus outer = begin(PROPAGATION_REQUIRED);
        assertThat(runJob(shop)).isTrue();
        TransactionStatus inner = begin(PROPAGATION_REQUIRES_NEW);
        assertThat(runJob(shop)).isFalse();
        assertThat(shop.runOnce(PATH, DUE.plusSeconds(9), lease -> sell())).isTrue();
        transactions.commit(inner);
        transactions.commit(outer);

        assertThat(other.runOnce(PATH, DUE.plusSeconds(9), lease -> sell())).isFalse();
    }

    @Test
    void aWaitForItsOwnReleasedPermitsNamesTheOption() throws Exception {
        shop.pool("/two").create(2);
        TransactionStatus transaction = begin(PROPAGATION_REQUIRED);
        shop.pool("/two").claim(1).acquire().close();

        assertThatThrownBy(() ->
                        shop.pool("/two").claim(2).waitTimeout(Duration.ZERO).acquire())
                .isInstanceOf(LockTimeoutException.class)
                .hasMessageContainingAll("keeps 1 closed", "releasingEarly()");
        transactions.rollback(transaction);
    }

    @ParameterizedTest
    @EnumSource
    void eachOfTwoTransactionsKeepsItsOwn(Form form) throws Exception {
        TransactionStatus outer = begin(PROPAGATION_REQUIRED);
        for (int propagation : new int[] {PROPAGATION_REQUIRES_NEW, PROPAGATION_NOT_SUPPORTED}) {
            TransactionStatus inner = begin(propagation);
            form.use.around(shop, this::sell);
            assertThat(isFree()).isEqualTo(propagation == PROPAGATION_NOT_SUPPORTED);
            transactions.commit(inner);
            assertThat(isFree()).isTrue();
        }

        TransactionStatus nested = begin(PROPAGATION_NESTED);
        form.use.around(shop, this::sell);
        transactions.commit(nested);
        transactions.commit(begin(PROPAGATION_REQUIRES_NEW));
        assertThat(isFree()).isFalse();
        transactions.commit(outer);
        assertThat(isFree()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            names = {"TRY_ACQUIRE"},
            mode = EnumSource.Mode.EXCLUDE)
    void theDefaultWaitIsTheTimeOutOfTheTransaction(Form form) throws Exception {
        other.lease(PATH).acquire();
        other.pool(PATH).claim(1).acquire();

        assertThat(failureOfAWait(form, 5, Duration.ofSeconds(8)))
                .isInstanceOf(LockTimeoutException.class)
                .hasMessageContainingAll("other", "Inside a transaction", "row");
    }

    @Test
    void withoutATimeOutTheDefaultWaitIsThirtySeconds() throws Exception {
        other.lease(PATH).acquire();

        assertThat(failureOfAWait(Form.CALL, -1, Duration.ofSeconds(32))).hasMessageContaining("within 30 s");
    }

    @Test
    void aManagerThatNotesNoTimeoutGivesThatOfTheAnnotation() throws Exception {
        other.lease(PATH).acquire();
        DataSourceTransactionManager likeJta = new DataSourceTransactionManager(database) {
            private static final long serialVersionUID = 1;

            @Override
            protected int determineTimeout(TransactionDefinition definition) {
                return TransactionDefinition.TIMEOUT_DEFAULT;
            }
        };
        DefaultTransactionAttribute limited = new DefaultTransactionAttribute();
        limited.setTimeout(5);
        Callable<?> locking = () -> shop.lease(PATH).acquire();
        ProxyFactory proxy = new ProxyFactory(locking);
        proxy.addAdvice(new TransactionInterceptor((TransactionManager) likeJta, (_, _) -> limited));
        FutureTask<?> waiting = new FutureTask<>((Callable<?>) proxy.getProxy());
        new Thread(waiting).start();
        await().until(() -> !other.locks(PATH, Scope.ELEMENT).waiting().isEmpty());
        cluster.pass(Duration.ofSeconds(8));
        assertThatThrownBy(waiting::get).hasMessageContaining("within 5 s");
    }

    @Test
    void anAsynchronousRequestDoesNotWaitADayForItsOwnTransaction() throws Exception {
        TransactionStatus transaction = begin(PROPAGATION_REQUIRED);
        shop.lease(PATH).acquireAsync().get().close();
        CompletableFuture<LeaseContext> again = shop.lease(PATH).acquireAsync();

        cluster.pass(Duration.ofSeconds(32));

        assertThatThrownBy(again::get).hasCauseInstanceOf(LockTimeoutException.class);
        transactions.commit(transaction);
    }

    @Test
    void aLeaseThatIsHandedOnLastsUntilBothTransactionsHaveEnded() throws Exception {
        TransactionStatus taking = begin(PROPAGATION_REQUIRED);
        LeaseContext first = shop.lease(PATH).acquire();
        CompletableFuture.runAsync(first::close).get();
        assertThat(isFree()).isFalse();
        transactions.commit(taking);
        assertThat(isFree()).isTrue();

        LeaseContext second = CompletableFuture.supplyAsync(
                        () -> shop.lease(PATH).acquireAsync().join())
                .get();
        TransactionStatus closing = begin(PROPAGATION_REQUIRED);
        second.close();
        assertThat(isFree()).isFalse();
        transactions.commit(closing);
        assertThat(isFree()).isTrue();
    }

    @Test
    void theThreadThatHasHandedALeaseOnWaitsForTheWorkersCommit() throws Exception {
        LeaseContext handed = shop.lease(PATH).acquire();
        try (ExecutorService worker = Executors.newSingleThreadExecutor()) {
            TransactionStatus selling = worker.submit(() -> {
                        TransactionStatus transaction = begin(PROPAGATION_REQUIRED);
                        handed.close();
                        return transaction;
                    })
                    .get();
            assertThat(shop.lease(PATH).tryAcquire()).isEmpty();
            worker.execute(() -> transactions.commit(selling));
            assertThat(shop.lease(PATH).acquire().token()).isNotEqualTo(handed.token());
        }
    }

    @Test
    void aLeaseThatStaysOpenOutlastsTheTransactionAndASecondCloseDoesNothing() throws Exception {
        TransactionStatus first = begin(PROPAGATION_REQUIRED);
        LeaseContext lease = shop.lease(PATH).acquire();
        transactions.commit(first);
        assertThat(isFree()).isFalse();
        lease.close();

        TransactionStatus second = begin(PROPAGATION_REQUIRED);
        lease.close();
        sell();
        transactions.commit(second);
        assertThat(sales()).isOne();
    }

    @Test
    void nothingIsKeptWithoutARealTransactionOrAfterItsEnd() throws Exception {
        TransactionStatus none = begin(PROPAGATION_SUPPORTS);
        Form.CALL.use.around(shop, this::sell);
        assertThat(isFree()).isTrue();
        transactions.commit(none);

        TransactionStatus transaction = begin(PROPAGATION_REQUIRED);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                Form.under(shop.lock(PATH), () -> {});
            }

            @Override
            public void afterCompletion(int status) {
                Form.under(shop.lock(PATH), () -> {});
            }
        });
        transactions.commit(transaction);
        assertThat(isFree()).isTrue();
    }

    @Test
    void theErrorAtTheLimitNamesTheOption() throws Exception {
        client.admin().changeSettings(Map.of("ownedMax", 20L));
        TransactionStatus transaction = begin(PROPAGATION_REQUIRED);

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 30; i++) {
                        Form.under(shop.lock("/" + i), () -> {});
                    }
                })
                .hasMessageContainingAll("RESOURCE_EXHAUSTED", "keeps 20 closed leases", "releasingEarly()");

        transactions.rollback(transaction);
        assertThat(other.locks("/", Scope.PREFIX).held()).isEmpty();
    }

    // ---- jobs

    @Test
    void aRunCountsOnlyAfterItsCommit() throws Exception {
        TransactionStatus failing = begin(PROPAGATION_REQUIRED);
        assertThat(runJob(shop)).isTrue();
        assertThat(runJob(shop)).as("the same run in the same transaction").isFalse();
        assertThat(other.get(PATH)).isEmpty();
        transactions.rollback(failing);

        TransactionStatus committing = begin(PROPAGATION_REQUIRED);
        assertThat(runJob(other)).isTrue();
        transactions.commit(committing);

        assertThat(runJob(shop)).isFalse();
        assertThat(sales()).isOne();
    }

    @Test
    void aRollbackToASavepointForgetsOnlyTheRunsAfterIt() throws Exception {
        TransactionStatus outer = begin(PROPAGATION_REQUIRED);
        for (String job : new String[] {"/first", "/second"}) {
            TransactionStatus nested = begin(PROPAGATION_NESTED);
            shop.runOnce(job + "/undone", DUE, lease -> sell());
            transactions.rollback(nested);
            shop.runOnce(job + "/done", DUE, lease -> sell());
        }
        transactions.commit(outer);

        assertThat(other.subtree("/"))
                .extracting(element -> element.path().toString())
                .containsExactly("/first", "/first/done", "/second", "/second/done");
    }

    private boolean runJob(Namespace in) throws Exception {
        return in.runOnce(PATH, DUE, lease -> sell());
    }

    private Throwable failureOfAWait(Form form, int timeoutSeconds, Duration passing) throws Exception {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        new Thread(() -> {
                    DefaultTransactionDefinition limited = new DefaultTransactionDefinition();
                    limited.setTimeout(timeoutSeconds);
                    TransactionStatus transaction = transactions.getTransaction(limited);
                    try {
                        form.use.around(shop, () -> failure.complete(new AssertionError("it was granted")));
                    } catch (Exception e) {
                        failure.complete(e);
                    }
                    transactions.rollback(transaction);
                })
                .start();
        while (!failure.isDone() && other.locks(PATH, Scope.ELEMENT).waiting().isEmpty()) {
            Thread.onSpinWait();
        }
        cluster.pass(passing);
        return failure.get(30, TimeUnit.SECONDS);
    }

    private void loseTheSession() throws InterruptedException {
        LeaseContext witness = shop.releasingEarly().lease("/witness").acquire();
        cluster.expire(client);
        witness.lost().join();
    }

    private TransactionStatus begin(int propagation) {
        return transactions.getTransaction(new DefaultTransactionDefinition(propagation));
    }

    private void sell() {
        jdbc.update("insert into sale values (1)");
    }

    private Integer sales() {
        return jdbc.queryForObject("select count(*) from sale", Integer.class);
    }

    private boolean isFree() throws InterruptedException {
        Optional<LeaseContext> lease = other.releasingEarly().lease(PATH).tryAcquire();
        lease.ifPresent(LeaseContext::close);
        return lease.isPresent() && other.semaphore(PATH).availablePermits() == 1;
    }
}
