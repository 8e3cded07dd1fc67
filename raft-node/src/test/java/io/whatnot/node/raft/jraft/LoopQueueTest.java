package io.whatnot.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.node.net.LogLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Events with a negative number are slow, and 0 fails. */
@Timeout(60)
final class LoopQueueTest {
    private final LogLoop loop = new LogLoop(false);
    private final ExecutorService blocking = Executors.newSingleThreadExecutor();
    private final List<Handled> handled = Collections.synchronizedList(new ArrayList<>());
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    private record Handled(int number, boolean onLoop, boolean endsBatch) {}

    @AfterEach
    void stop() {
        loop.close();
        blocking.shutdown();
    }

    private LoopQueue<AtomicInteger> queue(boolean othersWait) {
        LoopQueue.Rules<AtomicInteger> rules = new LoopQueue.Rules<>(
                (event, sequence, endsBatch) -> {
                    if (event.get() == 0) {
                        throw new IllegalStateException("zero");
                    }
                    handled.add(new Handled(event.get(), loop.isCurrent(), endsBatch));
                },
                event -> event.get() >= 0,
                othersWait,
                (cause, sequence, event) -> failure.complete(cause));
        return new LoopQueue<>(AtomicInteger::new, 16, rules, loop, blocking);
    }

    private static void publish(LoopQueue<AtomicInteger> queue, int... numbers) {
        for (int number : numbers) {
            queue.ring().publishEvent((event, sequence) -> event.set(number));
        }
    }

    private void awaitHandled(int count) {
        await().atMost(Duration.ofSeconds(50)).until(() -> handled.size() == count);
    }

    @Test
    void aSlowEventEndsTheBatchOnTheLoopAndKeepsItsPlace() {
        LoopQueue<AtomicInteger> queue = queue(false);

        loop.execute(() -> publish(queue, 1, 2, -3, 4));
        awaitHandled(4);
        publish(queue, 5);
        awaitHandled(5);

        assertThat(handled.subList(0, 4))
                .containsExactly(
                        new Handled(1, true, false),
                        new Handled(2, true, true),
                        new Handled(-3, false, false),
                        new Handled(4, false, true));
        assertThat(handled.get(4)).isEqualTo(new Handled(5, true, true));
    }

    @Test
    void aFailedEventIsReportedAndTheNextIsHandled() {
        publish(queue(false), 0, 1);

        assertThat(failure.join()).hasMessage("zero");
        awaitHandled(1);
    }

    @Test
    void aLoopThatPublishesMoreThanFitsDoesNotWaitForItself() {
        LoopQueue<AtomicInteger> queue = queue(false);

        loop.execute(() -> publish(queue, IntStream.rangeClosed(1, 100).toArray()));

        awaitHandled(100);
        assertThat(handled).extracting(Handled::number).isSorted();
    }

    @Test
    void anotherThreadNeedNotWaitForABusyLoop() {
        LoopQueue<AtomicInteger> queue = queue(true);
        CompletableFuture<Boolean> busy = new CompletableFuture<>();
        loop.execute(busy::join);
        try {
            publish(queue, 1);
            awaitHandled(1);
        } finally {
            busy.complete(true);
        }
    }

    @Test
    void noEventOfSeveralThreadsIsLostOrOvertaken() {
        LoopQueue<AtomicInteger> queue = queue(true);
        int each = 20_000;

        loop.execute(() -> publish(queue, IntStream.rangeClosed(1, each).toArray()));
        publish(queue, IntStream.rangeClosed(1, each).map(number -> -number).toArray());

        awaitHandled(2 * each);
        assertThat(handled.stream().map(Handled::number).filter(number -> number > 0))
                .isSorted();
        assertThat(handled.stream().filter(event -> event.number < 0))
                .noneMatch(Handled::onLoop)
                .extracting(event -> -event.number)
                .isSorted();
    }

    @Test
    void theBuildHasTheJRaftWhoseQueuesAreKnown() {
        assertThat(JRaftVersion.isKnown()).isTrue();
    }
}
