package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Outcome;
import io.whatnot.spring.LeasesInTransactionsTest.Form;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A transaction commits only while the leases around it and inside it are held, and the exception says whether it has. */
@SuppressWarnings("try") // a lease is used by being held
final class LastCheckTest extends JpaShop {
    @BeforeEach
    void createThePool() throws Exception {
        whatnot.semaphore(LeasesInTransactionsTest.PATH, 1).availablePermits();
    }

    /** The interrupt is swallowed, as a driver may do. */
    private void loseTheSession() {
        CompletableFuture<?> lost =
                whatnot.lease("/witness").acquireAsync().join().lost();
        new Thread(new FutureTask<>(() -> {
                    cluster.expire(client);
                    return "";
                }))
                .start();
        lost.join();
        Thread.interrupted();
    }

    private void loseTheSessionInTheFlush() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        entities.unwrap(Session.class).addEventListeners(new SessionEventListener() {
            private static final long serialVersionUID = 1;

            @Override
            public void flushEnd(int entityCount, int collectionCount) {
                if (isFirst.getAndSet(false)) {
                    loseTheSession();
                }
            }
        });
    }

    private void assertRolledBack(Work program) {
        LeaseLostException lost = catchThrowableOfType(LeaseLostException.class, program::run);
        assertThat(lost.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(stock(1)).isEqualTo(10);
    }

    @ParameterizedTest
    @EnumSource
    void aLeaseAroundTheTransactionIsChecked(Form form) {
        assertRolledBack(() -> form.use.around(whatnot, () -> {
            loseTheSession();
            transact(() -> product(1).stock--);
        }));
        assertRolledBack(() -> form.use.around(
                whatnot,
                () -> transact(() -> {
                    product(1).stock--;
                    loseTheSessionInTheFlush();
                })));
    }

    @ParameterizedTest
    @EnumSource
    void aLeaseInsideItIsCheckedAfterTheFlush(Form form) {
        assertRolledBack(() -> transact(() -> {
            form.use.around(whatnot, () -> product(1).stock--);
            loseTheSessionInTheFlush();
        }));
    }

    @Test
    void soItIsWithAManagerThatWhatnotDoesNotKnow() {
        TransactionTemplate unknown = new TransactionTemplate(new JpaTransactionManager(factory));
        assertThatThrownBy(() -> unknown.executeWithoutResult(_ -> {
                    change(1, product -> product.stock--);
                    loseTheSessionInTheFlush();
                }))
                .hasRootCauseInstanceOf(LeaseLostException.class);
        assertThat(stock(1)).isEqualTo(10);
    }

    @ParameterizedTest
    @EnumSource(names = {"CALL", "CACHED_CALL", "LOCK", "REGISTRY", "CLAIM", "SEMAPHORE"})
    void aLossAfterTheCommitSaysSo(Form form) {
        LeaseLostException lost = catchThrowableOfType(
                LeaseLostException.class,
                () -> form.use.around(whatnot, () -> {
                    transact(() -> product(1).stock--);
                    loseTheSession();
                }));
        assertThat(lost).hasMessageContaining("HAS COMMITTED");
        assertThat(lost.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(stock(1)).isEqualTo(9);
    }

    @Test
    void anotherThreadsReleaseDoesNotHideALostPermit() {
        assertRolledBack(() -> Form.SEMAPHORE.use.around(whatnot, () -> {
            loseTheSession();
            CompletableFuture.runAsync(() -> assertThatCode(() -> Form.SEMAPHORE.use.around(whatnot, () -> {}))
                            .doesNotThrowAnyException())
                    .join();
            transact(() -> product(1).stock--);
        }));
    }

    @Test
    void aWorkersTransactionNeedsTheLeaseThatItCalls() throws Exception {
        try (LeaseContext handed = whatnot.lease("/stock/1").acquireAsync().get()) {
            assertRolledBack(() -> handed.call(() -> {
                transact(() -> {
                    product(1).stock--;
                    loseTheSession();
                });
                return "";
            }));
        }
    }

    @Test
    void aLeaseThatIsReleasedInsideTheTransactionLastsUntilItsEnd() throws Exception {
        LeaseContext lease = whatnot.lease("/stock/1").acquire();
        transact(() -> {
            lease.releaseAsync().get();
            assertThat(lease.isHeld()).isTrue();
        });
        assertThat(lease.isHeld()).isFalse();
    }

    @Test
    void aLeaseThatTheThreadDoesNotRelyOnStopsNothing() throws Exception {
        try (NamespaceManager closed = cluster.client("closed")) {
            closed.namespace("shop").lease("/forgotten").acquire();
        }
        LeaseContext handed = whatnot.lease("/handed").acquire();
        CompletableFuture.runAsync(handed::close).get();
        whatnot.releasingEarly().lease("/unrelated").acquire();
        LeaseContext inUse = whatnot.lease("/in-use").acquire();
        CompletableFuture.runAsync(() -> assertThatThrownBy(() -> inUse.call(() -> {
                            loseTheSession();
                            return "";
                        }))
                        .isInstanceOf(LeaseLostException.class))
                .get();

        transact(() -> product(1).stock--);
        assertThat(stock(1)).isEqualTo(9);
        inUse.close();
    }

    @Test
    void theFlushIsTheOneThatTheCommitWouldDo() {
        change(1, product -> {
            entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
            product.stock--;
        });
        assertThat(stock(1)).isEqualTo(10);
        assertThatThrownBy(() -> change(1, product -> product.code = "long".repeat(100)))
                .isInstanceOf(DataIntegrityViolationException.class);
    }
}
