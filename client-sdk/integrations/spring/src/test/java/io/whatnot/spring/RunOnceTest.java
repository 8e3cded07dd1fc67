package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Scope;
import io.whatnot.spring.leases.LeasedCall;
import io.whatnot.testing.LocalCluster;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;

/** Instances whose schedulers have one thread, and fire when the test says so. */
@Timeout(60)
final class RunOnceTest {
    private static final ConditionFactory SOON =
            await().atMost(Duration.ofSeconds(30)).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5));
    private static final Instant START = Instant.parse("2025-03-28T09:20:00Z");
    private static final Instant TEN = Instant.parse("2025-03-28T10:00:00Z");

    private final LocalCluster cluster = new LocalCluster();
    private final Namespace observer = cluster.client("observer").namespace("shop");
    private final List<Instance> instances = new ArrayList<>();
    private final BlockingQueue<String> runs = new LinkedBlockingQueue<>();
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    @EnableLeases
    @EnableScheduling
    static class Application {}

    /** What the job of an instance does. */
    record Work(Consumer<Instant> at) {}

    static class Jobs {
        final Work work;

        Jobs(Work work) {
            this.work = work;
        }
    }

    static class Hourly extends Jobs {
        Hourly(Work work) {
            super(work);
        }

        @RunOnce("/job")
        @Scheduled(cron = "0 0 * * * *")
        void run() {
            work.at.accept(Current.scheduledTime());
        }
    }

    static class InLondon extends Jobs {
        InLondon(Work work) {
            super(work);
        }

        @RunOnce
        @Scheduled(cron = "@midnight", zone = "Europe/London")
        void run() {
            work.at.accept(Current.scheduledTime());
        }
    }

    static class AtARate extends Jobs {
        AtARate(Work work) {
            super(work);
        }

        @RunOnce("/job")
        @Scheduled(fixedRateString = "${rate:1}", timeUnit = TimeUnit.HOURS)
        void run() {
            work.at.accept(Current.scheduledTime());
        }
    }

    static class Often extends Jobs {
        Often(Work work) {
            super(work);
        }

        @RunOnce
        @Scheduled(fixedRate = 20, scheduler = "chosen")
        void run() {
            work.at.accept(Current.scheduledTime());
        }
    }

    static class Delayed extends Jobs {
        Delayed(Work work) {
            super(work);
        }

        @RunOnce("/job")
        @Scheduled(fixedDelay = 100)
        void run() {
            work.at.accept(Current.scheduledTime());
        }
    }

    static class Feed {
        public final String supplier;

        Feed(String supplier) {
            this.supplier = supplier;
        }

        @RunOnce
        @Scheduled(cron = "@yearly")
        String load() {
            return Current.lease().targets().toString();
        }

        @RunOnce("/feeds/#{#target.supplier}/#{#beanName}")
        @WithLease("/feeds")
        @Scheduled(cron = "@yearly")
        long countLeases() {
            return LeasedCall.running()
                    .filter(call -> call.lease().targets().toString().matches(".*feeds(/A%2FB/north)?]"))
                    .count();
        }
    }

    private final class Instance {
        final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        final ManualScheduler scheduler;
        final NamespaceManager client;

        Instance(String name, Class<?> jobs, Instant now, Runnable body) {
            this.client = cluster.client(name);
            this.scheduler = new ManualScheduler(now);
            context.register(Application.class, jobs);
            context.registerBean(Namespace.class, () -> client.namespace("shop"));
            context.registerBean(TaskScheduler.class, () -> scheduler);
            context.registerBean(
                    Work.class,
                    () -> new Work(due -> {
                        runs.add(name + " " + due);
                        body.run();
                    }));
            context.refresh();
            instances.add(this);
        }
    }

    @AfterEach
    void close() {
        mayEnd.countDown();
        instances.forEach(instance -> instance.context.close());
        cluster.close();
    }

    @Test
    void eachFiringRunsOnceAndKnowsItsTimeHoweverEarlyOrLateItComes() throws Exception {
        Instance a = new Instance("a", Hourly.class, START, () -> {});
        Instance b = new Instance("b", Hourly.class, START, () -> {});

        for (int hour = 0; hour < 4; hour++) {
            Instant due = TEN.plus(Duration.ofHours(hour));
            Instance first = hour % 2 == 0 ? a : b;
            first.scheduler.fire(Duration.ofMillis(hour < 2 ? -300 : 2_400_000));
            assertThat(runs.take()).isEqualTo((first == a ? "a " : "b ") + due);
            (first == a ? b : a).scheduler.fire(Duration.ofSeconds(1));
            awaitRecord("/job", due);
        }
        assertThat(runs).isEmpty();
    }

    @Test
    void noDayIsSkippedWhenSummerTimeBegins() throws Exception {
        Instance a = new Instance("a", InLondon.class, START, () -> {});

        for (LocalDate day = LocalDate.parse("2025-03-29"); day.getMonthValue() == 3; day = day.plusDays(1)) {
            a.scheduler.fire(Duration.ZERO);
            assertThat(runs.take())
                    .isEqualTo(
                            "a " + day.atStartOfDay(ZoneId.of("Europe/London")).toInstant());
        }
        awaitRecord("/jobs/io.whatnot.spring.RunOnceTest%24InLondon.run", Instant.parse("2025-03-30T23:00:00Z"));
    }

    @Test
    void aFixedRateFollowsTheClockSoARestartRepeatsNoRun() throws Exception {
        Instance a = new Instance("a", AtARate.class, START, () -> {});
        assertThat(a.scheduler.planned()).isEqualTo(TEN);
        a.scheduler.fire(Duration.ofMillis(-300));
        assertThat(runs.take()).isEqualTo("a " + TEN);

        Instance restarted = new Instance("b", AtARate.class, TEN.plusSeconds(5), () -> {});

        assertThat(restarted.scheduler.planned())
                .isEqualTo(TEN.plusSeconds(3_600))
                .isEqualTo(a.scheduler.planned());
    }

    @Test
    void anotherInstanceRunsWhatHasFailed() throws Exception {
        Instance a = new Instance("a", Hourly.class, START, () -> {
            awaitEnd();
            throw new IllegalStateException("no paper");
        });
        Instance b = standBy(a);

        mayEnd.countDown();

        assertThat(runs.take()).isEqualTo("b " + TEN);
        assertThat(a.scheduler.failures.take()).hasMessage("no paper");
        awaitRecord("/job", TEN);
        assertThat(b.scheduler.failures).isEmpty();
    }

    @Test
    void anotherInstanceTakesOverFromOneThatHasDiedAndThenMakesUpTheNewestFiring() throws Exception {
        Instance a = new Instance("a", Hourly.class, START, this::awaitEnd);
        Instance b = standBy(a);
        b.scheduler.fire(Duration.ZERO);
        b.scheduler.fire(Duration.ZERO);

        cluster.expire(a.client);

        assertThat(List.of(runs.take(), runs.take())).containsExactly("b " + TEN, "b " + TEN.plusSeconds(7_200));
    }

    @Test
    void aNewInstanceResumesARunThatADeathOrAShutdownHasCutShort() throws Exception {
        Instance a = new Instance("a", Hourly.class, START, this::awaitEnd);
        a.scheduler.fire(Duration.ZERO);
        assertThat(runs.take()).isEqualTo("a " + TEN);
        Instance b = new Instance("b", Hourly.class, TEN.plusSeconds(60), this::awaitEnd);
        SOON.until(() -> observer.locks("/job", Scope.ELEMENT).waiting().size() == 1);
        cluster.expire(a.client);
        assertThat(runs.take()).isEqualTo("b " + TEN);

        CompletableFuture<?> closed = CompletableFuture.runAsync(b.context::close);
        SOON.until(b.scheduler.getScheduledExecutor()::isShutdown);
        b.scheduler.getScheduledExecutor().shutdownNow();
        closed.get();
        new Instance("c", Hourly.class, TEN.plusSeconds(120), () -> {});
        assertThat(runs.take()).isEqualTo("c " + TEN);
        awaitRecord("/job", TEN);
    }

    @Test
    void aRunThatReturnsWithItsInterruptDoesNotCount() throws Exception {
        Instance a = new Instance(
                "a", Hourly.class, START, () -> Thread.currentThread().interrupt());
        a.scheduler.fire(Duration.ZERO);
        assertThat(a.scheduler.failures.take()).isInstanceOf(InterruptedException.class);
        new Instance("b", Hourly.class, TEN.plusSeconds(60), () -> {});
        assertThat(List.of(runs.take(), runs.take())).containsExactly("a " + TEN, "b " + TEN);
    }

    @Test
    void aNewInstanceDoesNotRepeatARunThatHasFailedByItself() throws Exception {
        Instance a = new Instance("a", Hourly.class, START, () -> {
            throw new IllegalStateException("no paper");
        });
        a.scheduler.fire(Duration.ZERO);
        assertThat(a.scheduler.failures.take()).hasMessage("no paper");
        assertThat(runs.take()).isEqualTo("a " + TEN);
        assertThat(observer.get("/job/@started")
                        .map(started -> started.value().text())
                        .orElse(""))
                .isEmpty();

        new Instance("b", Hourly.class, TEN.plusSeconds(60), () -> {}).scheduler.fire(Duration.ZERO);
        assertThat(runs.take()).isEqualTo("b " + TEN.plusSeconds(3_600));
    }

    @Test
    void aDirectCallWaitsForTheRunningJob() throws Exception {
        Instance b = standBy(new Instance("a", Hourly.class, START, this::awaitEnd));
        CompletableFuture<?> byHand = CompletableFuture.runAsync(b.context.getBean(Hourly.class)::run);
        SOON.until(() -> observer.locks("/job", Scope.ELEMENT).waiting().size() == 2);
        assertThat(byHand).isNotDone();
        mayEnd.countDown();
        assertThatThrownBy(byHand::get).hasMessageContaining("A direct call has no scheduled time");
    }

    @Test
    void aFixedDelayLiesBetweenTheRunsOfAllInstancesAlsoAfterAFailure() {
        List<Instant> times = new CopyOnWriteArrayList<>();
        List<AnnotationConfigApplicationContext> all = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                var context = new AnnotationConfigApplicationContext();
                Namespace namespace = cluster.client("instance " + i).namespace("shop");
                all.add(context);
                context.register(Application.class, Delayed.class);
                context.registerBean(Namespace.class, () -> namespace);
                context.registerBean(
                        Work.class,
                        () -> new Work(_ -> {
                            times.add(Instant.now());
                            if (times.size() == 3) {
                                throw new IllegalStateException("the third run fails");
                            }
                        }));
                context.refresh();
            }
            SOON.until(() -> times.size() >= 8);
        } finally {
            all.forEach(AnnotationConfigApplicationContext::close);
        }
        for (int i = 1; i < 8; i++) {
            assertThat(Duration.between(times.get(i - 1), times.get(i))).isGreaterThanOrEqualTo(Duration.ofMillis(100));
        }
    }

    @Test
    void eachBeanOfAClassHasItsOwnJob() {
        try (var context = new AnnotationConfigApplicationContext()) {
            context.register(Application.class);
            context.registerBean(Namespace.class, () -> observer);
            context.registerBean("north", Feed.class, () -> new Feed("A/B"));
            context.registerBean("south", Feed.class, () -> new Feed("C"));
            context.refresh();

            for (String name : List.of("north", "south")) {
                assertThat(context.getBean(name, Feed.class).load())
                        .isEqualTo("[/jobs/io.whatnot.spring.RunOnceTest%24Feed.load/" + name + "]");
            }
            assertThat(context.getBean("north", Feed.class).countLeases()).isEqualTo(2);
        }
    }

    @Test
    void anInstanceThatWaitsHasAFreeSchedulerAndStopsAtOnce() throws Exception {
        Instance b = standBy(new Instance("a", Hourly.class, START, this::awaitEnd));

        CompletableFuture<Boolean> otherTask = new CompletableFuture<>();
        b.scheduler.execute(() -> otherTask.complete(true));
        assertThat(otherTask.get()).isTrue();

        b.context.close();
        SOON.until(() -> observer.locks("/job", Scope.ELEMENT).waiting().isEmpty());
    }

    @Test
    void anInstanceWhoseSchedulerIsBusyLeavesTheJobToAnother() throws Exception {
        Instance a = new Instance("a", Hourly.class, START, () -> {});
        Instance b = new Instance("b", Hourly.class, START, () -> {});
        a.scheduler.execute(this::awaitEnd);

        a.scheduler.fire(Duration.ZERO);
        SOON.until(() -> a.scheduler.getScheduledThreadPoolExecutor().getQueue().size() == 1);
        b.scheduler.fire(Duration.ZERO);

        assertThat(runs.take()).isEqualTo("b " + TEN);
    }

    @Test
    void aFiringInAnOutageRunsAfterItAndDoesNotBlockTheScheduler() throws Exception {
        Instance a = new Instance("a", Hourly.class, START, () -> {});
        cluster.partition(a.client);

        a.scheduler.fire(Duration.ZERO);
        cluster.pass(Duration.ofSeconds(40));
        assertThat(a.scheduler.submit(() -> runs.size()).get()).isZero();
        cluster.heal(a.client);

        assertThat(runs.take()).isEqualTo("a " + TEN);
    }

    @Test
    void itRunsOnTheChosenSchedulerAlsoIfThatHasAThreadForEachTask() {
        List<Instant> times = new CopyOnWriteArrayList<>();
        List<String> threads = new CopyOnWriteArrayList<>();
        try (var context = new AnnotationConfigApplicationContext()) {
            SimpleAsyncTaskScheduler chosen = new SimpleAsyncTaskScheduler();
            chosen.setThreadNamePrefix("chosen-");
            context.register(Application.class, Often.class);
            context.registerBean(Namespace.class, () -> observer);
            context.registerBean("chosen", TaskScheduler.class, () -> chosen);
            context.registerBean("taskScheduler", TaskScheduler.class, () -> new ManualScheduler(START));
            context.registerBean(
                    Work.class,
                    () -> new Work(due -> {
                        threads.add(Thread.currentThread().getName());
                        times.add(due);
                    }));
            context.refresh();

            SOON.until(() -> times.size() >= 10);
            assertThatThrownBy(context.getBean(Often.class)::run)
                    .hasMessageContaining("A direct call has no scheduled time");
        }
        assertThat(times).isSorted().doesNotHaveDuplicates().allMatch(due -> due.toEpochMilli() % 20 == 0);
        assertThat(threads).allMatch(name -> name.startsWith("chosen-"));
    }

    /** Lets an instance begin the job of ten o'clock, and returns another that waits for it. */
    private Instance standBy(Instance running) throws Exception {
        running.scheduler.fire(Duration.ZERO);
        assertThat(runs.take()).isEqualTo("a " + TEN);
        Instance b = new Instance("b", Hourly.class, START, () -> {});
        b.scheduler.fire(Duration.ZERO);
        SOON.until(() -> observer.locks("/job", Scope.ELEMENT).waiting().size() == 1);
        return b;
    }

    @Test
    void itsBeansCanBeProcessedAheadOfTime() {
        try (var context = new AnnotationConfigApplicationContext()) {
            context.register(Application.class);
            context.refreshForAotProcessing(new RuntimeHints());

            assertThat(Stream.of(context.getBeanDefinitionNames())
                            .map(name -> RegisteredBean.of(context.getBeanFactory(), name))
                            .map(bean -> bean.resolveInstantiationDescriptor()
                                    .targetClass()
                                    .getSimpleName()))
                    .contains("JobScheduling");
        }
    }

    private void awaitEnd() {
        try {
            mayEnd.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void awaitRecord(String path, Instant due) {
        SOON.untilAsserted(() ->
                assertThat(observer.get(path).map(job -> job.value().text())).contains(due.toString()));
    }
}
