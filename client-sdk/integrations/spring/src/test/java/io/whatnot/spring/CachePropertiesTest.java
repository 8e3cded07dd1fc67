package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whatnot.cache.CoherentCache;
import io.whatnot.cache.KeyGroup;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/** When an application gets coherent caches, and with which options. */
@Timeout(60)
final class CachePropertiesTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class, cachingOfSpringBoot()))
            .withUserConfiguration(CachingInstance.Caching.class)
            .withPropertyValues("whatnot.endpoints=local");
    private final ApplicationContextRunner enabled =
            application.withPropertyValues("whatnot.namespace=shop", "whatnot.cache.enabled=true");

    private static Class<?> cachingOfSpringBoot() {
        return Stream.of("autoconfigure.cache", "cache.autoconfigure")
                .map(folder -> "org.springframework.boot." + folder + ".CacheAutoConfiguration")
                .filter(name -> ClassUtils.isPresent(name, null))
                .map(name -> ClassUtils.resolveClassName(name, null))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void withoutThePropertyTheApplicationKeepsSpringBootsManager() {
        application
                .withPropertyValues("whatnot.namespace=shop")
                .run(context -> assertThat(context)
                        .hasSingleBean(CacheManager.class)
                        .doesNotHaveBean(CoherentCacheManager.class)
                        .doesNotHaveBean(CacheMetrics.class));
    }

    @Test
    void thePropertyReplacesItAlsoWithABlankAtItsEnd() {
        enabled.withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new MapPropertySource("file", Map.of("whatnot.cache.enabled", "true "))))
                .run(context ->
                        assertThat(context).getBean(CacheManager.class).isInstanceOf(CoherentCacheManager.class));
    }

    @Test
    @Tag("slow")
    void theApplicationsOwnManagerAndItsWishForNoneComeFirst() {
        CacheManager own = new NoOpCacheManager();
        enabled.withBean("own", CacheManager.class, () -> own)
                .run(context -> assertThat(context).getBean(CacheManager.class).isSameAs(own));
        enabled.withPropertyValues("spring.cache.type=none")
                .run(context -> assertThat(context).getBean(CacheManager.class).isInstanceOf(NoOpCacheManager.class));
    }

    @Test
    @Tag("slow")
    void aCacheHasTheDefaultsAndItsOwnOptionsAndItsMetrics() {
        enabled.withPropertyValues(
                        "whatnot.cache.defaults.read-wait=1m",
                        "whatnot.cache.defaults.expire-after-write=0s",
                        "whatnot.cache.caches.bestSellers.expire-after-write=1h",
                        "whatnot.cache.caches[no.room].expire-after-write=1h",
                        "whatnot.cache.caches[no.room].maximum-size=0")
                .run(context -> {
                    CacheManager caches = context.getBean(CacheManager.class);
                    assertThat(secondRead(caches.getCache("bestSellers"))).isEqualTo("first");
                    SimpleMeterRegistry registry = new SimpleMeterRegistry();
                    context.getBean(CacheMetrics.class).bindTo(registry);
                    assertThat(secondRead(caches.getCache("expiring"))).isEqualTo("second");
                    secondRead(caches.getCache("no.room"));

                    assertThat(registry.get("cache.gets")
                                    .tag("result", "hit")
                                    .tag("cache", "bestSellers")
                                    .functionCounter()
                                    .count())
                            .isEqualTo(1);
                    assertThat(registry.get("cache.gets")
                                    .tag("result", "miss")
                                    .tag("cache", "expiring")
                                    .functionCounter()
                                    .count())
                            .isEqualTo(2);
                    assertThat(registry.get("cache.size")
                                    .tag("cache", "no.room")
                                    .gauge()
                                    .value())
                            .isZero();
                });
    }

    @Test
    void keysAreGroupedByAnExpression() {
        record Order(String tenant, int number) {}
        enabled.withPropertyValues(
                        "whatnot.cache.defaults.read-wait=1m",
                        "whatnot.cache.defaults.reader-timeout=1m",
                        "whatnot.cache.caches.pages.group-by=[0]",
                        "whatnot.cache.caches.orders.group-by=tenant")
                .run(context -> {
                    CacheManager caches = context.getBean(CacheManager.class);
                    assertGrouped(caches.getCache("pages"), new SimpleKey("ann", 1), new SimpleKey("bob", 1));
                    assertGrouped(caches.getCache("pages"), "ann", "abe");
                    assertGrouped(caches.getCache("orders"), new Order("ann", 1), new Order("bob", 1));
                    assertThatThrownBy(() -> caches.getCache("orders").get(1))
                            .hasMessageContainingAll("whatnot.cache.caches.orders.group-by", "java.lang.Integer");
                });
    }

    private static void assertGrouped(Cache cache, Object ofAnn, Object ofBob) {
        List.of(ofAnn, ofBob).forEach(key -> cache.get(key, () -> "old"));
        cache.evict(KeyGroup.of("ann"));
        assertThat(cache.get(ofAnn)).isNull();
        assertThat(cache.get(ofBob)).isNotNull();
    }

    private static String secondRead(Cache cache) {
        cache.get(1, () -> "first");
        return String.valueOf(cache.get(1, () -> "second"));
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource(delimiter = '|', textBlock = """
            caches-max=0                    | whatnot.cache.caches-max is 0, but must be at least 1
            defaults.maximum-size=-1        | whatnot.cache.defaults.maximum-size is wrong: maximumSize
            caches.products.write-wait=0s   | whatnot.cache.caches.products.write-wait is wrong: writeWait
            defaults.reader-timeout=3       | whatnot.cache.defaults.reader-timeout is wrong: readerTimeout
            replica-lag=-1s                 | whatnot.cache.replica-lag is -1s, but must be from 0s to 1h
            caches.pages.replica-lag=2h     | whatnot.cache.caches.pages.replica-lag is wrong: replicaLag
            caches.pages.group-by=#tenant   | has a variable, but must depend only on the key
            caches.pages.group-by="[0]"     | is a constant
            caches.pages.group-by=[0        | is no expression of SpEL
            maximum-size=5                  | [whatnot.cache.maximum-size] were left unbound
            enabled=ture                    | whatnot.cache.enabled
            """)
    void aWrongPropertyStopsTheStart(String property, String problem) {
        enabled.withPropertyValues("whatnot.cache." + property)
                .run(context -> assertThat(context.getStartupFailure()).hasStackTraceContaining(problem));
    }

    @Test
    void aMisspeltBoundOfCachedLeasesStopsTheStart() {
        enabled.withPropertyValues("whatnot.cached-leases.idle-mx=5")
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("[whatnot.cached-leases.idle-mx] were left unbound"));
    }

    @Test
    @Tag("slow")
    void aMissingNamespaceOrModuleStopsTheStart() {
        application
                .withPropertyValues("whatnot.cache.enabled=true")
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("but whatnot.namespace is not set"));
        enabled.withClassLoader(new FilteredClassLoader(CoherentCache.class))
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("Add the dependency io.whatnot:whatnot-cache"));
    }

    @Test
    void aCacheThatTheBuildLeftOutStopsTheStart() {
        ApplicationContextRunner built = new ApplicationContextRunner()
                .withPropertyValues("whatnot.endpoints=local", "whatnot.namespace=shop", "whatnot.cache.enabled=true")
                .withSystemProperties("spring.aot.enabled=true")
                .withConfiguration(AutoConfigurations.of(WhatnotAutoConfiguration.class));
        built.run(context -> assertThat(context.getStartupFailure()).hasMessageContaining("in the build too"));
        built.withConfiguration(AutoConfigurations.of(WhatnotCacheAutoConfiguration.class))
                .run(context -> assertThat(context).hasSingleBean(CoherentCacheManager.class));
    }

    private static ApplicationContextRunner withCaches(String... properties) {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class))
                .withPropertyValues("whatnot.endpoints=local", "whatnot.namespace=shop", "whatnot.cache.enabled=true")
                .withPropertyValues("whatnot.cache.defaults.read-wait=1m")
                .withPropertyValues(properties);
    }

    @Test
    void aNewInstanceKnowsTheNamesInItsProperties() {
        withCaches("whatnot.cache.caches.products.maximum-size=5", "spring.cache.cache-names=offers, products")
                .run(context -> assertThat(
                                context.getBean(CoherentCacheManager.class).getCacheNames())
                        .containsExactlyInAnyOrder("products", "offers"));
    }

    @Test
    void aChangedObjectDoesNotReachACacheThatStoresByCopy() {
        withCaches("whatnot.cache.caches.shared.store-by-copy=false").run(context -> {
            CoherentCacheManager caches = context.getBean(CoherentCacheManager.class);
            for (String name : List.of("copied", "shared")) {
                for (int i = 0; i < 2; i++) { // a miss, and a hit
                    caches.getCache(name).get(1, () -> new StringBuilder("10")).append("!");
                }
            }
            assertThat(caches.getCache("copied").get(1, StringBuilder.class)).hasToString("10");
            assertThat(caches.getCache("shared").get(1, StringBuilder.class)).hasToString("10!!");
            assertThat(caches.getCache("copied").<AtomicInteger>get(2, AtomicInteger::new))
                    .hasValue(0);
            assertThat(caches.getCache("copied").get(2))
                    .as("what can't be copied")
                    .isNull();
        });
    }

    record Price(int cents) implements Serializable {}

    @Test
    void copiesHaveTheApplicationsClassesWhicheverThreadComesFirst() {
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class))
                .withPropertyValues(
                        "whatnot.endpoints=local",
                        "whatnot.namespace=shop",
                        "whatnot.cache.enabled=true",
                        "whatnot.cache.defaults.read-wait=1m",
                        "whatnot.cache.defaults.reader-timeout=1m",
                        "whatnot.cache.defaults.store-by-copy=true")
                .run(context -> {
                    CoherentCacheManager caches = context.getBean(CoherentCacheManager.class);
                    Thread first = new Thread(() -> caches.getCache("prices").get(1, () -> new Price(5)));
                    first.setContextClassLoader(ClassLoader.getPlatformClassLoader());
                    first.start();
                    first.join();

                    assertThat(caches.getCache("prices").get(1, Price.class)).isEqualTo(new Price(5));
                });
    }
}
