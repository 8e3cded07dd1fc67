package io.whatnot.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An instance with the default pool, threads, time-outs and {@code open-in-view} loses its cluster. */
final class OutageTest {
    /** More than Tomcat has threads. */
    private static final int WRITES = 300;

    private static final int PRODUCTS = 20;

    @Test
    void requestsThatNeedNoClusterAreAnsweredHoweverManyWritesArrive() throws Exception {
        Database.createProducts(PRODUCTS);
        try (Instance instance = new Instance("survivor", "outage")) {
            instance.awaitStart();
            for (int product = 0; product < PRODUCTS; product++) {
                instance.post("/open/raise?id=" + product);
            }

            instance.proxy.stall();
            List<CompletableFuture<HttpResponse<String>>> writes = new ArrayList<>();
            for (int write = 0; write < WRITES; write++) {
                writes.add(instance.send("POST", "/open/raise?id=" + write % PRODUCTS));
            }
            await().atMost(Duration.ofMinutes(1))
                    .until(() ->
                            writes.stream().filter(write -> !write.isDone()).count() <= 4);
            for (int product = 0; product < PRODUCTS; product++) {
                assertThat(instance.get("/open/uncached?id=" + product)).isPositive();
                assertThat(instance.get("/open/price?id=" + product)).isPositive();
            }
            assertThat(instance.send("GET", "/actuator/health/liveness").join().statusCode())
                    .isEqualTo(200);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> instance.send("GET", "/actuator/health").join().statusCode() == 503);
            List<Long> prices = Database.prices();
            assertThat(instance.send("POST", "/open/raise?id=0").join().statusCode())
                    .isEqualTo(500);
            assertThat(Database.prices())
                    .as("a write is refused before its commit")
                    .isEqualTo(prices);

            instance.proxy.heal();
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> instance.post("/open/raise?id=0"));
        }
    }
}
