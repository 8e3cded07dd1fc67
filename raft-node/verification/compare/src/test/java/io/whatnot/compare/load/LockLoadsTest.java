package io.whatnot.compare.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.compare.clients.Mutex;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class LockLoadsTest {
    /** These turns end with their failure. */
    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void aLockThatLetsEverybodyInFailsTheTurn() throws Exception {
        Load load = LockLoads.handOvers((client, path) -> (Mutex.Blocking) Runnable::run, "/a", 8);
        assertThatThrownBy(() -> load.turn(LONG)).hasMessageContaining("Two workers hold the lock /a/contended");
    }

    @Test
    void aCorrectLockHasARate() throws Exception {
        Object monitor = new Object();
        Mutex.Blocking mutex = body -> {
            synchronized (monitor) {
                body.run();
            }
        };
        assertThat(LockLoads.handOvers((client, path) -> mutex, "/a", 8).turn(Duration.ofMillis(10)))
                .isPositive();
    }

    @Test
    void aFailedOperationFailsTheTurn() throws Exception {
        Mutex refusing = (worker, body) -> CompletableFuture.failedFuture(new IOException("no leader"));
        Load load = LockLoads.separate((client, path) -> refusing, "/a", 4);
        assertThatThrownBy(() -> load.turn(LONG)).hasMessageContainingAll("4 operations failed", "no leader");
    }

    @Test
    void oneLockInTwentyIsOnAPathOfAnotherClient() throws Exception {
        int locks = 100_000;
        AtomicInteger all = new AtomicInteger();
        AtomicInteger foreign = new AtomicInteger();
        LockLoads.Mutexes counting = (client, path) -> (Mutex.Blocking) body -> {
            if (all.incrementAndGet() > locks) {
                throw new IOException("enough");
            }
            foreign.addAndGet(Integer.parseInt(path.substring("/a/".length())) / 2_500 == client ? 0 : 1);
        };
        Load load = LockLoads.ownPaths(counting, "/a", 4);
        assertThatThrownBy(() -> load.turn(LONG)).hasMessageContaining("enough");
        assertThat(foreign.get()).isBetween(locks * 4 / 100, locks * 6 / 100);
    }
}
