package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.whatnot.client.LossReason;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.MapPropertySource;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ReflectionUtils;

/** What an application gets for its properties. Runs under several versions of Spring Boot: see client-sdk/samples/check. */
@Timeout(60)
final class WhatnotAutoConfigurationTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(WhatnotAutoConfiguration.class))
            .withPropertyValues("whatnot.endpoints=local");

    @Test
    void endpointsAreEnoughForAClient() {
        application.run(context -> {
            Namespace shop = context.getBean(NamespaceManager.class).namespace("shop");
            shop.put("/x", Value.of("1"));
            assertThat(shop.exists("/x")).isTrue();
            assertThat(context).doesNotHaveBean(Namespace.class);
            assertThat(context).doesNotHaveBean(LockRegistry.class);
            assertThat(context).doesNotHaveBean(LockProvider.class);
        });
    }

    @Test
    void blanksAtTheEndsOfLinesChangeNothing() {
        Map<String, Object> lines =
                Map.of("whatnot.endpoints", "local ", "whatnot.namespace", "shop ", "whatnot.cluster", "test ");
        application
                .withInitializer(context ->
                        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("file", lines)))
                .run(context ->
                        assertThat(context.getBean(Namespace.class).name()).isEqualTo("shop"));
    }

    @Test
    void aNamespaceBringsItsLocks() {
        application.withPropertyValues("whatnot.namespace=shop").run(context -> {
            assertThat(context.getBean(Namespace.class).name()).isEqualTo("shop");
            assertThat(context).hasSingleBean(LeaseLockRegistry.class);
            assertThat(context).hasSingleBean(LeaseLockProvider.class);
        });
    }

    @ParameterizedTest
    @CsvSource({"whatnot.name=plain, 0", "whatnot.lock-registry.cached=true, 1"})
    void aPropertyMakesTheRegistryKeepItsLeases(String property, int kept) {
        application.withPropertyValues("whatnot.namespace=shop", property).run(context -> {
            lockAndUnlock(context);
            assertThat(heldLocks(context)).isEqualTo(kept);
        });
    }

    @ParameterizedTest
    @CsvSource({"whatnot.cached-leases.idle-max=0", "whatnot.cached-leases.idle-time=100ms"})
    void propertiesBoundTheIdleLeases(String property) {
        application
                .withPropertyValues("whatnot.namespace=shop", "whatnot.lock-registry.cached=true")
                .withPropertyValues("whatnot.cached-leases.idle-time=1h")
                .withPropertyValues(property)
                .run(context -> {
                    lockAndUnlock(context);
                    while (heldLocks(context) > 0) {
                        Thread.sleep(10);
                    }
                    assertThat(heldLocks(context)).isZero();
                });
    }

    private static void lockAndUnlock(ApplicationContext context) {
        Lock lock = context.getBean(LeaseLockRegistry.class).obtain("order");
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
    }

    private static int heldLocks(ApplicationContext context) throws InterruptedException {
        return context.getBean(Namespace.class)
                .locks("/locks", Scope.PREFIX)
                .held()
                .size();
    }

    @Test
    void aPropertyTiesTheLocksOfShedLockToTheSession() {
        ApplicationContextRunner shop = application.withPropertyValues("whatnot.namespace=shop");
        shop.run(context -> assertThat(lockOfAJob(context).ephemeralSession()).isZero());
        shop.withPropertyValues("whatnot.shedlock.expiry=with-session")
                .run(context ->
                        assertThat(lockOfAJob(context).ephemeralSession()).isNotZero());
    }

    private static ElementView lockOfAJob(ApplicationContext context) throws InterruptedException {
        var job = new LockConfiguration(Instant.now(), "report", Duration.ofHours(1), Duration.ZERO);
        SimpleLock lock = context.getBean(LockProvider.class).lock(job).orElseThrow();
        ElementView element =
                context.getBean(Namespace.class).get("/shedlock/report").orElseThrow();
        lock.unlock();
        return element;
    }

    @Test
    void whatIsNotOnTheClassPathIsNotNeeded() {
        application
                .withPropertyValues("whatnot.namespace=shop")
                .withClassLoader(new FilteredClassLoader(
                        "org.springframework.integration",
                        "net.javacrumbs",
                        "io.micrometer.core",
                        "org.springframework.boot.actuate",
                        "org.springframework.boot.health"))
                .run(context -> {
                    assertThat(context).hasNotFailed().hasSingleBean(Namespace.class);
                    assertThat(context).doesNotHaveBean("whatnotHealthIndicator");
                    assertThat(context).doesNotHaveBean("whatnotMetrics");
                });
    }

    @Test
    void theApplicationsOwnBeansComeFirst() {
        application
                .withUserConfiguration(OwnBeans.class)
                .withPropertyValues("whatnot.namespace=shop")
                .run(context -> assertThat(context).getBean(LockRegistry.class).isSameAs(OwnBeans.LOCKS));
    }

    /** An application with locks of another kind. */
    @Configuration(proxyBeanMethods = false)
    static class OwnBeans {
        static final LockRegistry LOCKS = key -> {
            throw new UnsupportedOperationException("nobody locks here");
        };

        @Bean
        LockRegistry ownLocks() {
            return LOCKS;
        }
    }

    @Test
    void theClientHasTheNameOfTheApplicationAndWhatCustomizersSay() {
        application
                .withPropertyValues("spring.application.name=billing")
                .run(context -> assertThat(nameOf(context.getBean(NamespaceManager.class)))
                        .isEqualTo("billing"));
        application
                .withPropertyValues("spring.application.name=billing", "whatnot.name=billing-7")
                .run(context -> assertThat(nameOf(context.getBean(NamespaceManager.class)))
                        .isEqualTo("billing-7"));
        application
                .withBean(WhatnotCustomizer.class, () -> builder -> builder.name("custom"))
                .run(context -> assertThat(nameOf(context.getBean(NamespaceManager.class)))
                        .isEqualTo("custom"));
    }

    private static String nameOf(NamespaceManager client) throws InterruptedException {
        Namespace shop = client.namespace("shop");
        shop.put("/x", Value.of("1"));
        return shop.get("/x").orElseThrow().actor().name();
    }

    @Test
    void editorsKnowThePropertiesAndWhatTheyAreFor() throws IOException {
        StringBuilder metadata = new StringBuilder();
        ClassLoader loader = WhatnotProperties.class.getClassLoader();
        for (URL file : Collections.list(loader.getResources("META-INF/spring-configuration-metadata.json"))) {
            try (InputStream in = file.openStream()) {
                metadata.append(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertThat(metadata)
                .contains("\"whatnot.tls.authorities\"", "What the client calls itself", "\"whatnot.shedlock.expiry\"")
                .contains("\"whatnot.peers.trust-after\"");
    }

    // ---- health, metrics, events

    @Test
    void healthIsUpWhileTheClientIsServed() {
        application.run(context -> assertThat(healthOf(context)).startsWith("UP"));
    }

    @Test
    void healthIsDownWithTheReasonWhenNoNodeAnswers() {
        application
                .withPropertyValues("whatnot.endpoints=127.0.0.1:1")
                .run(context -> assertThat(healthOf(context)).startsWith("DOWN").contains("there is no session yet"));
    }

    /** Its class is another in Spring Boot 4. */
    static String healthOf(ApplicationContext context) {
        Object indicator = context.getBean("whatnotHealthIndicator");
        Method health = Objects.requireNonNull(ReflectionUtils.findMethod(indicator.getClass(), "health"));
        ReflectionUtils.makeAccessible(health);
        return String.valueOf(ReflectionUtils.invokeMethod(health, indicator));
    }

    @Test
    void healthCanBeSwitchedOff() {
        application
                .withPropertyValues("management.health.whatnot.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean("whatnotHealthIndicator"));
    }

    @Test
    void aLostSessionIsAnEventAndIsCounted() {
        application.withUserConfiguration(Listener.class).run(context -> {
            NamespaceManager client = context.getBean(NamespaceManager.class);
            long session = client.namespace("shop").lease("/x").acquire().id().session();
            client.admin().endSession(session);
            CompletableFuture<LossReason> told = context.getBean(Listener.class).told;
            assertThat(told.get(10, TimeUnit.SECONDS)).isEqualTo(LossReason.REVOKED);
            SimpleMeterRegistry registry = new SimpleMeterRegistry();
            context.getBean("whatnotMetrics", MeterBinder.class).bindTo(registry);
            while (registry.get("whatnot.sessions.lost").functionCounter().count() == 0) {
                Thread.sleep(10); // the other listener may be the first
            }
            assertThat(registry.get("whatnot.recoveries").functionCounter().count())
                    .isZero();
        });
    }

    /** An application that wants to know. */
    static class Listener {
        final CompletableFuture<LossReason> told = new CompletableFuture<>();

        @EventListener
        void lost(SessionLost event) {
            told.complete(event.reason());
        }
    }

    // ---- wrong properties

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            whatnot.endpoints=                | whatnot.endpoints is not set               | whatnot.endpoints=10.0.0.5:7400
            whatnot.endpoints=http://a:7400   | whatnot.endpoints is "http://a:7400"       | leave out "http://"
            whatnot.session-ttl=5ms           | whatnot.session-ttl is 5ms, but must be from 1s to 1h | Set whatnot.session-ttl to a time
            whatnot.request-timeout=0s        | whatnot.request-timeout is 0ms             | or leave it out for the default
            whatnot.cached-leases.idle-max=-1 | whatnot.cached-leases.idle-max is -1, but must be from 0 to 10000 | or leave it out for the default
            whatnot.cached-leases.idle-time=5 | whatnot.cached-leases.idle-time is 5ms, but must be from 100ms to 24h | or leave it out for the default
            whatnot.namespace=a/b             | whatnot.namespace is "a/b"                 | Choose another name
            whatnot.cluster=0123456789012345678901234567890123456789012345678901234567890123 | whatnot.cluster is "0123456789012345678901234567890123456789012345678901234567890123": the name of a cluster has at most 63 | Set whatnot.cluster to the name that the nodes have
            whatnot.user=ann                  | only one of whatnot.user and whatnot.password is set | Set both
            whatnot.tls.key=/k.pem            | only one of whatnot.tls.certificate and whatnot.tls.key is set | Name both files
            whatnot.tls.authorities=/no/such.pem | /no/such.pem                            | Correct the property
            """)
    void aWrongPropertyIsNamedWithTheRuleAndTheWayOut(String property, String problem, String action) {
        ApplicationContextRunner wrong = property.startsWith("whatnot.tls.authorities")
                ? application.withPropertyValues("whatnot.endpoints=a:7400")
                : application;
        wrong.withPropertyValues(property)
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining(WrongPropertyException.class.getName())
                        .hasStackTraceContaining(problem)
                        .hasStackTraceContaining(action));
    }

    @Test
    void aPasswordNeedsTls() {
        application
                .withPropertyValues("whatnot.user=ann", "whatnot.password=secret")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .hasMessageContaining("passwords are sent only over TLS")
                        .hasMessageContaining("whatnot.tls.authorities")
                        .hasMessageNotContaining("secret"));
    }

    @Test
    void springBootTellsWhatIsWrongWithoutAStackTrace() {
        application.withPropertyValues("whatnot.endpoints=").run(context -> {
            var analysis = new WrongPropertyAnalyzer().analyze(context.getStartupFailure());
            assertThat(analysis.getDescription()).isEqualTo("whatnot.endpoints is not set.");
            assertThat(analysis.getAction()).startsWith("Name nodes of the cluster");
        });
    }
}
