package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import reactor.core.publisher.Mono;

/** An annotation that can't work stops the start, and says why. */
@Timeout(60)
@SuppressWarnings({"UnusedMethod", "UnusedVariable", "UnusedNestedClass"}) // Spring looks at them
final class WrongAnnotationsTest {
    private static final String DAILY = "0 0 0 * * *";

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(WhatnotAutoConfiguration.class))
            .withPropertyValues("whatnot.endpoints=local", "whatnot.namespace=shop");

    @Retention(RetentionPolicy.RUNTIME)
    @interface Says {
        String value();
    }

    @EnableScheduling
    static class Scheduling {}

    record Order(long id) {}

    @Says("a private method")
    static class Private {
        @WithLease("/a")
        private void work() {}
    }

    @WithLease("/stock")
    @Retention(RetentionPolicy.RUNTIME)
    @interface OnStock {}

    @Says("has this annotation twice")
    static class Twice {
        @OnStock
        @WithLease("/a")
        void work() {}
    }

    static class AtTheStart implements InitializingBean {
        @Override
        @WithLease("/a")
        public void afterPropertiesSet() {}
    }

    @OnStock
    static class OnAClass {}

    @Says("Name a fixed text")
    static class LabelWithExpression {
        @WithLease(value = "/a", label = "of #{#p0}")
        void work(long id) {}
    }

    @Says("a final method")
    static class Final {
        @WithLease("/a")
        final void work() {}
    }

    @Says("a static method")
    static class Static {
        @WithLease("/a")
        static void work() {}
    }

    @Says("returns a CompletableFuture")
    static class ReturnsFuture {
        @WithLease("/a")
        CompletableFuture<String> work() {
            return new CompletableFuture<>();
        }
    }

    @Says("must be around any reactive transaction")
    static class ReturnsMono {
        @WithLease("/a")
        Mono<String> work() {
            return Mono.empty();
        }
    }

    @Says("returns a Stream")
    static class ReturnsStream {
        @WithLease("/a")
        Stream<String> work() {
            return Stream.empty();
        }
    }

    @Says("stock")
    static class RelativePath {
        @WithLease("stock")
        void work() {}
    }

    @Says("number of targets")
    static class NoPath {
        @WithLease({})
        void work() {}
    }

    @Says("outside of an expression")
    static class BareVariable {
        @WithLease("/stock/#id")
        void work(long id) {}
    }

    @Says("outside of an expression")
    static class AsInAMapping {
        @WithLease("/stock/{id}")
        void work(long id) {}
    }

    @Says("An argument begins with #")
    static class NoHash {
        @WithLease("/stock/#{id}")
        void work(long id) {}
    }

    @Says("#p1 is no argument")
    static class NoSuchArgument {
        @WithLease("/stock/#{#p1}")
        void work(long id) {}
    }

    @Says("Order has no public property \"number\"")
    static class NoSuchProperty {
        @WithLease("/stock/#{#p0.number}")
        void work(Order order) {}
    }

    @Says("Long has no public method \"text\"")
    static class NoSuchMethod {
        @WithLease("/stock/#{#p0.id.text()}")
        void work(Order order) {}
    }

    @Says("no bean @tenants")
    static class NoSuchBean {
        @WithLease("/#{@tenants.current()}")
        void work() {}
    }

    @Says("Tenants")
    static class NoSuchClass {
        @WithLease("/#{T(shop.Tenants).current()}")
        void work() {}
    }

    @Says("No ending suffix")
    static class Unclosed {
        @WithLease("/stock/#{#p0")
        void work(long id) {}
    }

    @Says("has the type Order")
    static class WholeObject {
        @WithLease("/stock/#{#p0}")
        void work(Order order) {}
    }

    @Says("ttl is \"soon\"")
    static class NoTime {
        @WithLease(value = "/a", ttl = "soon")
        void work() {}
    }

    @Says("wait in milliseconds")
    static class LongWait {
        @WithLease(value = "/a", waitTimeout = "2d")
        void work() {}
    }

    @Says("ttl")
    static class CachedWithTtl {
        @WithLease(value = "/a", cached = true, ttl = "1s")
        void work() {}
    }

    @Says("no @Scheduled")
    static class NeverScheduled {
        @RunOnce
        void work() {}
    }

    @Says("a private method")
    static class PrivateJob {
        @RunOnce
        @Scheduled(cron = DAILY)
        private void work() {}
    }

    @Says("an @Async method")
    static class AsyncJob {
        @RunOnce
        @Async
        @Scheduled(cron = DAILY)
        void work() {}
    }

    @Says("returns a Mono")
    static class ReactiveJob {
        @RunOnce
        @Scheduled(cron = DAILY)
        Mono<Void> work() {
            return Mono.empty();
        }
    }

    @Says("#orders.![id]")
    static class WholeObjects {
        @WithLease("/orders/#{#p0}")
        void work(List<Order> orders) {}
    }

    @Says("Use cron, fixedRate or fixedDelay")
    static class OneTime {
        @RunOnce
        @Scheduled(initialDelay = 1000)
        void work() {}
    }

    @Says("A job has #beanName")
    static class JobWithExpression {
        @RunOnce("/jobs/#{#p0}")
        @Scheduled(cron = DAILY)
        void work() {}
    }

    @Says("keeps elements below its path")
    static class DeepestJob {
        @RunOnce("/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a")
        @Scheduled(cron = DAILY)
        void work() {}
    }

    @Says("Give each job its own path")
    static class OnePathForTwoJobs {
        @RunOnce("/job")
        @Scheduled(cron = DAILY)
        void work() {}

        @RunOnce("/job")
        @Scheduled(cron = DAILY)
        void workToo() {}
    }

    static class Right {
        @RunOnce
        @Scheduled(cron = DAILY)
        void work() {}
    }

    static Stream<Class<?>> wrongBeans() {
        return Stream.of(WrongAnnotationsTest.class.getDeclaredClasses())
                .filter(type -> type.isAnnotationPresent(Says.class));
    }

    @ParameterizedTest
    @MethodSource("wrongBeans")
    void theStartFailsWithTheMethodAndTheReason(Class<?> bean) {
        application
                .withBean(Scheduling.class)
                .withBean(bean)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(
                                bean.getSimpleName() + ".work",
                                bean.getAnnotation(Says.class).value()));
    }

    @Test
    void theyAreNotForClassesOrTheStartOfABean() {
        application
                .withBean(AtTheStart.class)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("AtTheStart", "without a proxy"));
        application
                .withBean(OnAClass.class)
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("OnAClass", "on its methods"));
    }

    @Test
    void theyNeedANamespace() {
        application
                .withPropertyValues("whatnot.namespace=false")
                .withBean(Right.class)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("Right.work", "whatnot.namespace"));
    }

    @Test
    void aJobNeedsNoSchedulerButRefusesOneThatDoesNotKnowIt() {
        application.withBean(Right.class).run(context -> assertThat(context).hasNotFailed());
        application
                .withBean("own", ScheduledAnnotationBeanPostProcessor.class, ScheduledAnnotationBeanPostProcessor::new)
                .withBean(Right.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("the bean own would run it in every instance"));
    }
}
