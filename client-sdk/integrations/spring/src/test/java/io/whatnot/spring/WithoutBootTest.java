package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whatnot.client.NamespaceManager;
import io.whatnot.samples.plain.RatesConfiguration;
import jakarta.persistence.EntityManager;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The set-up that the manual has for Spring without Boot. */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
final class WithoutBootTest {
    private final AtomicInteger loads = new AtomicInteger();

    /** The manual's configuration, with a cluster in this process. */
    static class Local extends RatesConfiguration {
        @Bean
        @Override
        public NamespaceManager whatnot(@Value("") String endpoints) {
            return NamespaceManager.local();
        }
    }

    private static AnnotationConfigApplicationContext start() {
        var context = new AnnotationConfigApplicationContext(Local.class, CachingInstance.Catalog.class);
        Cache cache = context.getBean(CoherentCacheManager.class).getCache("products");
        while (cache.get("start") == null) {
            cache.get("start", () -> "");
        }
        return context;
    }

    private void readInOpenSession(AnnotationConfigApplicationContext context) {
        TransactionSynchronizationManager.bindResource(this, new EntityManagerHolder(stub(EntityManager.class)));
        try {
            context.getBean(CachingInstance.Catalog.class).find("eur", () -> "load " + loads.incrementAndGet());
        } finally {
            TransactionSynchronizationManager.unbindResource(this);
        }
    }

    private static <T> T stub(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.getName().equals("isOpen") ? true : DispatcherType.REQUEST));
    }

    @Test
    void theManualShowsThisConfiguration() throws IOException {
        String source = Files.readString(
                Path.of("../../integrations/spring/src/test/java/io/whatnot/samples/plain/RatesConfiguration.java"));

        assertThat(Path.of("../../../docs/applications/spring.md"))
                .content()
                .contains(source.substring(source.indexOf("@Configuration")));
    }

    @Test
    void withTheFilterAnOpenSessionStores(CapturedOutput log) throws Exception {
        try (var context = start()) {
            for (int i = 0; i < 300; i++) {
                new RequestStartFilter()
                        .doFilter(
                                stub(ServletRequest.class),
                                stub(ServletResponse.class),
                                (request, response) -> readInOpenSession(context));
            }
        }

        assertThat(loads).hasValue(1);
        assertThat(log).doesNotContain("WARN");
    }

    @Test
    void withoutItTheLogAndTheMetersSayWhy(CapturedOutput log) {
        try (var context = start()) {
            SimpleMeterRegistry meters = new SimpleMeterRegistry();
            new CacheMetrics(context).bindTo(meters);
            for (int i = 0; i < 1_000; i++) {
                readInOpenSession(context);
            }

            assertThat(meters.get("whatnot.cache.unstored")
                            .tags("cache", "products", "reason", "open-session")
                            .functionCounter()
                            .count())
                    .isEqualTo(1_000);
            assertThat(CacheSummaries.of(context).toString()).contains("open-session=1000");
        }
        assertThat(log)
                .containsOnlyOnce("The cache \"products\" has not stored")
                .contains(RequestStartFilter.class.getName());
    }

    @Test
    void aCacheThatMostlyStoresGetsNoWarning(CapturedOutput log) {
        try (var context = start()) {
            for (int i = 0; i < 1_000; i++) {
                readInOpenSession(context);
                context.getBean(CachingInstance.Catalog.class).find(i, () -> "stored");
            }
        }

        assertThat(log).doesNotContain("has not stored");
    }

    @EnableCaching
    static class WithoutAdvice {}

    @Test
    void annotationsWithoutTheAdviceAreRefused() {
        try (NamespaceManager whatnot = NamespaceManager.local();
                var context = new AnnotationConfigApplicationContext()) {
            context.register(WithoutAdvice.class);
            context.registerBean(CoherentCacheManager.class, () -> new CoherentCacheManager(whatnot.namespace("shop")));

            assertThatThrownBy(context::refresh).hasMessageContaining("Use @EnableCoherentCaching");
        }
    }

    @EnableCoherentCaching
    static class Bare {}

    @Test
    void aManagerThatIsNotCoherentIsRefused() {
        assertThatThrownBy(() -> new AnnotationConfigApplicationContext(Bare.class, ConcurrentMapCacheManager.class))
                .hasMessageContaining("whose caches are not coherent");
    }

    @Test
    void aMissingPropertyGivesNoPrivateCluster() {
        assertThatThrownBy(() -> new AnnotationConfigApplicationContext(RatesConfiguration.class))
                .hasStackTraceContaining("whatnot.endpoints");
    }

    @Test
    void anOwnManagerReplacesTheDefaultAndOtherwiseANamespaceIsNeeded() {
        try (NamespaceManager whatnot = NamespaceManager.local();
                var context = new AnnotationConfigApplicationContext()) {
            context.register(Bare.class);
            context.registerBean(
                    "own",
                    CoherentCacheManager.class,
                    () -> new CoherentCacheManager(
                            whatnot.namespace("shop"), 1, (name, cache) -> cache.readWait(Duration.ZERO)));
            context.refresh();

            assertThat(context.getBeanNamesForType(CacheManager.class)).containsExactly("own");
        }
        assertThatThrownBy(() -> new AnnotationConfigApplicationContext(Bare.class))
                .hasMessageContaining("needs a bean of the type");
    }
}
