package io.whatnot.samples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.KeptElement;
import io.whatnot.client.Leadership.Candidacy;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The recipes of docs/applications/java.md do what the page says. Threads stand for processes: each is an owner of its own. */
@Timeout(60)
final class RecipesTest {
    private final NamespaceManager whatnot = NamespaceManager.local();
    private final Namespace shop = whatnot.namespace("shop");
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void close() {
        threads.shutdownNow();
        whatnot.close();
    }

    @Test
    void theFirstStepsPrintWhatTheyPut() throws Exception {
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            FirstSteps.main(new String[0]);
        } finally {
            System.setOut(before);
        }
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("hello");
    }

    @Test
    void whenTheLeaderStopsAnotherLeads() throws Exception {
        Candidacy a = Leader.start(shop, "a");
        awaitAtWork("a");
        try (Candidacy b = Leader.start(shop, "b")) {
            assertThat(b.isLeading()).isFalse();
            a.close();
            awaitAtWork("b");
        }
    }

    private void awaitAtWork(String name) throws InterruptedException {
        while (!shop.get("/jobs/billing").map(e -> e.value().text()).equals(Optional.of(name + " is at work"))) {
            Thread.sleep(10);
        }
    }

    /** Runs its task when the test says so. */
    private static final class ManualTimer extends ScheduledThreadPoolExecutor {
        Runnable task = () -> {};
        Duration delay = Duration.ZERO;

        ManualTimer() {
            super(0);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable next, long after, TimeUnit unit) {
            task = next;
            delay = Duration.of(after, unit.toChronoUnit());
            return super.schedule(() -> {}, 0, unit);
        }
    }

    @Test
    void aReportThatAllTimersSendIsSentOnceAnHourAndNotAtAStart() {
        AtomicInteger sent = new AtomicInteger();
        Instant noon = Instant.parse("2020-12-18T12:00:00Z");
        AtomicReference<Instant> now = new AtomicReference<>(noon.minusSeconds(600));
        List<ManualTimer> timers = List.of(new ManualTimer(), new ManualTimer());
        timers.forEach(timer -> new HourlyReport(shop, sent::incrementAndGet, timer, now::get).start());

        for (int hour = 0; hour < 3; hour++) {
            now.set(noon.plusSeconds(3_600L * hour).plusMillis(hour == 1 ? -300 : 300));
            timers.forEach(timer -> timer.task.run());
            assertThat(sent).hasValue(hour + 1);
        }

        new HourlyReport(shop, sent::incrementAndGet, timers.get(0), now::get).start();
        assertThat(timers.get(0).delay).isEqualTo(Duration.ofHours(1).minusMillis(300));
        timers.forEach(ManualTimer::shutdown);
    }

    @Test
    void workersDoEachJobOfTheQueueOnce() throws Exception {
        WorkQueue queue = new WorkQueue(shop);
        for (int i = 0; i < 20; i++) {
            queue.add("job " + i);
        }
        BlockingQueue<String> worked = new LinkedBlockingQueue<>();
        List<Future<Boolean>> workers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            workers.add(threads.submit(() -> {
                while (!shop.children("/queue").isEmpty()) {
                    queue.doNext(job -> {
                        worked.add(job);
                        return job + " is done";
                    });
                }
                return true;
            }));
        }
        for (Future<Boolean> worker : workers) {
            assertThat(worker.get()).isTrue();
        }
        String[] jobs = IntStream.range(0, 20).mapToObj(i -> "job " + i).toArray(String[]::new);
        assertThat(worked).containsExactlyInAnyOrder(jobs);
        assertThat(shop.children("/done"))
                .extracting(e -> e.value().text().replace(" is done", ""))
                .containsExactly(jobs);
    }

    @Test
    void theConfigurationFollowsEachChange() throws Exception {
        Configuration configuration = Configuration.load(shop);
        assertThat(configuration.currency()).isEqualTo("EUR");
        shop.put("/config/currency", Value.of("CHF"));
        while (!configuration.currency().equals("CHF")) {
            Thread.sleep(10);
        }
    }

    @Test
    void theInstancesOfAServiceAreThoseThatRun() throws Exception {
        KeptElement one = Service.register(shop, "billing", "10.0.0.1:80");
        Service.register(shop, "billing", "10.0.0.2:80");
        Service billing = Service.find(shop, "billing");
        assertThat(billing.addresses()).containsExactly("10.0.0.1:80", "10.0.0.2:80");
        one.close();
        while (billing.addresses().size() > 1) {
            Thread.sleep(10);
        }
        assertThat(billing.addresses()).containsExactly("10.0.0.2:80");
    }

    @Test
    void processesStartTogether() throws Exception {
        Future<Boolean> one = threads.submit(() -> StartTogether.ready(shop, "1.4", 2));
        assertThat(StartTogether.ready(shop, "1.4", 2)).isTrue();
        assertThat(one.get()).isTrue();
    }

    @Test
    void threeCallsPassTheGateAtATime() throws Exception {
        PaymentGate gate = new PaymentGate(shop);
        Semaphore called = new Semaphore(0);
        Semaphore mayEnd = new Semaphore(0);
        List<Future<String>> calls = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            calls.add(threads.submit(() -> gate.pass(() -> {
                called.release();
                mayEnd.acquire();
                return "paid";
            })));
        }
        called.acquire(3);
        assertThat(called.tryAcquire(200, TimeUnit.MILLISECONDS)).isFalse();
        mayEnd.release(1);
        called.acquire(1);
        mayEnd.release(4);
        for (Future<String> call : calls) {
            assertThat(call.get()).isEqualTo("paid");
        }
    }

    @Test
    void afterAHundredMailsTheNextOneWaits() throws Exception {
        MailGate gate = new MailGate(shop);
        AtomicInteger sent = new AtomicInteger();
        Future<?> mails = threads.submit(() -> {
            for (int i = 0; i < 101; i++) {
                gate.send(sent::incrementAndGet);
            }
            return null;
        });
        while (sent.get() < 100) {
            Thread.sleep(10);
        }
        Thread.sleep(200);
        assertThat(sent).hasValue(100);
        mails.cancel(true);
    }

    @Test
    void everyBrowserSeesWhereTheVansAreAlthoughOneIsSlow() throws Exception {
        shop.put("/vans/7", Value.of("Bern"));
        VanMap map = VanMap.open(shop);
        Semaphore network = new Semaphore(0);
        map.show((van, place) -> network.acquireUninterruptibly());
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        map.show((van, place) -> seen.add(van + " " + place.text())).started().get();
        shop.put("/vans/7", Value.of("Thun"));
        assertThat(seen.take()).isEqualTo("vans ");
        assertThat(seen.take()).isEqualTo("7 Bern");
        assertThat(seen.take()).isEqualTo("7 Thun");
        network.release(100);
    }

    @Test
    void ofAsynchronousAdditionsNoneIsLost() throws InterruptedException, ExecutionException {
        Stock stock = new Stock(shop);
        CompletableFuture<?>[] additions =
                IntStream.range(0, 20).mapToObj(i -> stock.add("apples", 3)).toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(additions).get();
        assertThat(stock.add("apples", 0).get()).isEqualTo(60);
    }

    @Test
    void noTicketIsGivenTwice() throws Exception {
        try (NamespaceManager own = NamespaceManager.local()) {
            Tickets tickets = new Tickets(own.namespace("shop"));
            ExecutorService processes = Executors.newFixedThreadPool(4);
            try {
                List<Long> given = new ArrayList<>();
                for (Future<Long> ticket :
                        processes.invokeAll(Collections.<Callable<Long>>nCopies(40, tickets::next))) {
                    given.add(ticket.get());
                }
                assertThat(given).doesNotHaveDuplicates().contains(1L, 40L);
            } finally {
                processes.shutdownNow();
            }
        }
    }
}
