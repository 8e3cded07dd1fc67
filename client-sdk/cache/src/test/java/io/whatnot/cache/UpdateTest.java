package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.DeadlockException;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.core.model.Scope;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Actions that throw, block or use the cache, and interrupts. */
final class UpdateTest extends Processes {
    @Test
    void anActionThatThrowsInvalidatesAllTheSame() {
        reader.get(KEY);

        assertThatThrownBy(() -> writer.update(KEY, () -> {
                    change(KEY);
                    throw new SQLException("the answer to the commit was lost");
                }))
                .isInstanceOf(SQLException.class);

        assertThat(reader.get(KEY)).isEqualTo("new");
    }

    @Test
    void readsDuringAnActionCallTheLoaderAndStoreNothing() throws Exception {
        CoherentCache<Long, String> other =
                builder(readerClient).readWait(Duration.ofMillis(1)).build(this::load);

        writer.update(KEY, () -> {
            assertThat(List.of(writer.get(KEY), inThread(() -> other.get(KEY)).get()))
                    .containsOnly("old");
            change(KEY);
        });

        assertThat(List.of(writer.stats().loadsWithoutLease(), other.stats().loadsWithoutLease()))
                .containsOnly(1L);
        assertThat(List.of(writer.get(KEY), other.get(KEY))).containsOnly("new");
    }

    @Test
    void anActionMayWriteItsOwnStripeInAnyCacheObject() throws Exception {
        CoherentCache<Long, String> twin = builder(writerClient).build(this::load);
        List.of(KEY, NEIGHBOUR).forEach(reader::get);

        writer.update(KEY, () -> {
            twin.update(NEIGHBOUR, () -> change(NEIGHBOUR));
            writer.invalidate(KEY);
            change(KEY);
        });

        assertThat(List.of(reader.get(KEY), reader.get(NEIGHBOUR))).containsOnly("new");
    }

    @Test
    void nestedUpdatesInOppositeOrdersGetADeadlockError() throws Exception {
        CyclicBarrier bothInside = new CyclicBarrier(2);

        Future<Boolean> one = inThread(nested(writer, 1, 2, bothInside));
        Future<Boolean> other = inThread(nested(reader, 2, 1, bothInside));

        assertThat(List.of(one.get(), other.get())).containsExactlyInAnyOrder(true, false);
    }

    private Callable<Boolean> nested(CoherentCache<Long, String> cache, long outer, long inner, CyclicBarrier inside) {
        return () -> {
            try {
                cache.update(outer, () -> {
                    inside.await();
                    cache.update(inner, () -> change(inner));
                });
                return true;
            } catch (DeadlockException e) {
                return false;
            }
        };
    }

    @Test
    void anUpdateOfMoreStripesThanALeaseHasTargetsDropsOnlyItsKeys() throws Exception {
        List<Long> keys = LongStream.rangeClosed(KEY - 20, KEY).boxed().toList();
        keys.forEach(reader::get);
        reader.get(NEIGHBOUR);

        writer.updateAll(keys, () -> keys.forEach(this::change));

        assertThat(keys.stream().map(reader::get)).containsOnly("new");
        assertThat(reader.getIfPresent(NEIGHBOUR)).isEqualTo("old");
    }

    @Test
    void theCallersOwnLeasesStayCached() throws Exception {
        try (LeaseContext own =
                writerClient.namespace("shop").lease("/products/42").cached().acquire()) {
            reader.get(KEY);
            writer.update(KEY, () -> change(KEY));
            writer.invalidateAll();

            own.releaseAsync().get();
            assertThat(own.stamp().isValid()).isTrue();
        }
    }

    @Test
    void anInterruptEndsTheWaitOfAnUpdateAndLeavesNoLease() throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();

        reader.update(KEY, () -> {
            Future<Boolean> waiting = inThread(() -> {
                thread.complete(Thread.currentThread());
                writer.update(KEY, () -> change(KEY));
                return true;
            });
            until(() -> !readerClient
                    .namespace("shop")
                    .locks("/", Scope.PREFIX)
                    .waiting()
                    .isEmpty());
            thread.join().interrupt();
            assertThatThrownBy(waiting::get).hasCauseInstanceOf(InterruptedException.class);
        });

        assertThat(reader.get(KEY)).isEqualTo("old");
        assertThat(reader.getIfPresent(KEY)).isEqualTo("old");
    }

    @Test
    void anInterruptedThreadStillInvalidatesAndReads() {
        reader.get(KEY);
        change(KEY);

        Thread.currentThread().interrupt();
        writer.invalidate(KEY);
        String value = reader.get(KEY);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(value).isEqualTo("new");
    }

    @Test
    void aWriteThatWaitsTooLongNamesTheHolderAndDoesNotRun() throws Exception {
        CoherentCache<Long, String> impatient =
                builder(writerClient).writeWait(Duration.ofMillis(1)).build();

        reader.update(
                KEY,
                () -> assertThatThrownBy(() -> impatient.update(KEY, () -> change(KEY)))
                        .isInstanceOf(LockTimeoutException.class)
                        .hasMessageContainingAll("reader", "update of a cache"));

        assertThat(database).isEmpty();
    }
}
