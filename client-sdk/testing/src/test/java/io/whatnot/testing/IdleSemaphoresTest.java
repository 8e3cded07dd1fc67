package io.whatnot.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.ClusterSemaphore;
import io.whatnot.client.Namespace;
import io.whatnot.client.PoolOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The pool that a semaphore creates stays only while it is used. */
@Timeout(120)
final class IdleSemaphoresTest {
    private static final Duration IDLE = Duration.ofSeconds(21);

    private final LocalCluster cluster = new LocalCluster();
    private final Namespace shop = cluster.client("ann").namespace("shop");

    @AfterEach
    void close() {
        cluster.close();
    }

    private List<String> pools() throws InterruptedException {
        return shop.pools().stream().map(pool -> pool.path().toString()).toList();
    }

    @Test
    void onlyPoolsThatAreHeldCreatedOrResizedOutlastAPause() throws Exception {
        for (String name : List.of("/created", "/held", "/idle", "/resized")) {
            ClusterSemaphore semaphore = shop.semaphore(name, 2);
            semaphore.acquire();
            if (!name.equals("/held")) {
                semaphore.release();
            }
        }
        shop.pool("/created").create(2);
        shop.pool("/resized").resize(2);

        cluster.pass(Duration.ofSeconds(9));
        assertThat(pools()).hasSize(4);
        cluster.pass(IDLE);
        assertThat(pools()).containsExactly("/created", "/held", "/resized");
    }

    @Test
    void afterAPauseTheSemaphoreHasItsOwnSizeAndNotThatOfAPoolAbove() throws Exception {
        shop.pool("/users").create(100, PoolOption.PREFIX);
        ClusterSemaphore semaphore = shop.semaphore("/users/ann", 1);
        semaphore.acquire();
        semaphore.release();

        cluster.pass(IDLE);

        assertThat(pools()).containsExactly("/users");
        assertThat(semaphore.tryAcquire()).isTrue();
        assertThat(semaphore.tryAcquire()).isFalse();
    }
}
