package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.testing.LocalCluster;
import io.whatnot.testing.LocalClusterExtension;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Annotated methods that read from a replica, without Spring Boot. */
@Timeout(60)
@ExtendWith(LocalClusterExtension.class)
final class ReplicaReadsTest {
    @ParameterizedTest
    @CsvSource({"PT0S, 6", "PT1H, 0"})
    void noKindOfReadStoresWithinTheLag(Duration lag, int stored, LocalCluster cluster) {
        try (CachingInstance instance = new CachingInstance(cluster, "a", lag)) {
            CachingInstance.Catalog catalog = instance.catalog;
            assertThat(instance.products().get(0)).isNull(); // starts the cache
            catalog.evictAll();

            catalog.find(1, () -> "old");
            catalog.findOnce(2, () -> "old");
            catalog.findLater(3, CompletableFuture.completedFuture("old")).join();
            catalog.findLaterOnce(4, CompletableFuture.completedFuture("old")).join();
            catalog.findMono(5, Mono.just("old")).block();
            new TransactionTemplate(instance.database).executeWithoutResult(status -> catalog.find(6, () -> "old"));

            assertThat(Stream.of(1, 2, 3, 4, 5, 6)
                            .filter(key -> instance.products().get(key) != null))
                    .hasSize(stored);
        }
    }
}
