package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** For whom a client asks: whose locks are in whose way. */
@Timeout(60)
final class OwnersTest {
    private static final Duration NOT_AT_ALL = Duration.ZERO;

    private final NamespaceManager whatnot = NamespaceManager.local();
    private final Namespace ns = whatnot.namespace("shop");
    private final ExecutorService anotherThread = Executors.newSingleThreadExecutor();

    @AfterEach
    void close() {
        whatnot.close();
        anotherThread.shutdown();
    }

    @Test
    void whatAThreadAsksForByBlockingCallsIsForOneOwner() throws Exception {
        LeaseContext first = ns.lease("/a").acquire();
        assertThat(first.call(() -> ns.lease("/a").call(LeaseContext::token))).isEqualTo(first.token());
        assertThat(ns.put("/a", Value.of("x")).version()).isEqualTo(1);
        assertThat(first.isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTryDoesNotEnterALeaseThatItsThreadMayHaveHandedOn(boolean isCached) throws Exception {
        LeaseRequest request =
                isCached ? ns.lease("/a").prefix().cached() : ns.lease("/a").prefix();
        LeaseContext handed = request.tryAcquire().orElseThrow();

        assertThat(request.tryAcquire()).isEmpty();
        assertThat(ns.lock("/a/b").tryLock()).isFalse();
        assertThatThrownBy(() -> request.waitTimeout(NOT_AT_ALL).call(lease -> "entered"))
                .hasMessageContaining("may have handed it");
        assertThat(ns.lease("/b").tryAcquire()).isPresent();
        assertThat(whatnot.namespace("other").lease("/a").tryAcquire()).isPresent();

        anotherThread.submit(handed::close).get();
        assertThat(request.tryAcquire()).isPresent();
    }

    @Test
    void aTryEntersALeaseWithinWhichItCertainlyRuns() throws Exception {
        assertThat(ns.lease("/a").call(outer -> ns.lease("/a").tryAcquire()).isPresent())
                .isTrue();
        assertThat(ns.lease("/b").acquire().call(() -> ns.lock("/b").tryLock())).isTrue();
        assertThat(ns.lease("/b").tryAcquire())
                .as("but no longer after that call")
                .isEmpty();
        ns.lock("/c").lock();
        assertThat(ns.lease("/c").tryAcquire()).isPresent();
        ns.lease("/d").owner("job 7").acquire();
        assertThat(ns.lease("/d").owner("job 7").tryAcquire()).isPresent();
    }

    @Test
    void aTryRefusesAWaitTime() {
        assertThatThrownBy(ns.lease("/a").waitTimeout(Duration.ofSeconds(1))::tryAcquire)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("call acquire()");
    }

    @Test
    void anotherThreadIsAnotherOwner() throws Exception {
        LeaseContext held = ns.lease("/a").acquire();
        assertThat(anotherThread.submit(() -> ns.lease("/a").tryAcquire()).get(30, TimeUnit.SECONDS))
                .isEmpty();
        held.close();
        assertThat(anotherThread.submit(() -> ns.lease("/a").tryAcquire()).get(30, TimeUnit.SECONDS))
                .isPresent();
    }

    @Test
    void eachAsynchronousCallIsForAnOwnerOfItsOwn() throws Exception {
        ns.lease("/a").acquireAsync().get(30, TimeUnit.SECONDS);
        CompletableFuture<LeaseContext> second =
                ns.lease("/a").waitTimeout(NOT_AT_ALL).acquireAsync();
        assertThat(second.handle((lease, failure) -> failure).get(30, TimeUnit.SECONDS))
                .isInstanceOf(LockTimeoutException.class);
        assertThat(ns.lease("/a").tryAcquire()).as("nor is it the thread's").isEmpty();
    }

    @Test
    void anOwnerThatIsNamedIsTheSameWhereverItIsNamed() throws Exception {
        ns.lease("/a").owner("job 7").acquireAsync().get(30, TimeUnit.SECONDS);
        assertThat(anotherThread
                        .submit(() -> ns.lease("/a").owner("job 7").tryAcquire())
                        .get(30, TimeUnit.SECONDS))
                .isPresent();
        assertThat(ns.lease("/a").owner("job 8").tryAcquire()).isEmpty();
    }

    @Test
    void anyThreadMayCheckRenewAndReleaseALease() throws Exception {
        LeaseContext lease = ns.lease("/a").ttl(Duration.ofMinutes(1)).acquire();
        anotherThread
                .submit(() -> {
                    assertThat(lease.isHeld()).isTrue();
                    lease.renew();
                    lease.close();
                    return null;
                })
                .get(30, TimeUnit.SECONDS);
        assertThat(lease.isHeld()).isFalse();
        assertThat(ns.lease("/a").owner("somebody").tryAcquire()).isPresent();
    }
}
