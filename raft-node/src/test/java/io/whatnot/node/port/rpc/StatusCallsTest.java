package io.whatnot.node.port.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.ProcessUsage;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class StatusCallsTest {
    private static final V1.StatusReply STATUS =
            V1.StatusReply.newBuilder().setNode("n1").build();

    private final List<V1.StatusReply> replies = new CopyOnWriteArrayList<>();

    @Test
    void callsDoNotBlockOnASampleAndShareIt() {
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        AtomicLong samples = new AtomicLong();
        StatusCalls calls = new StatusCalls(() -> STATUS, () -> {
            mayEnd.join();
            return new ProcessUsage(OptionalLong.empty(), OptionalLong.of(samples.incrementAndGet()));
        });

        calls.answer(replies::add);
        calls.answer(replies::add);
        mayEnd.complete(null);
        await().until(() -> replies.size() == 2);
        calls.answer(replies::add);
        await().until(() -> replies.size() == 3);

        assertThat(replies)
                .extracting(reply -> reply.getCountersOrThrow("process_context_switches"))
                .containsExactly(1L, 1L, 2L);
    }

    @Test
    void aFailedSampleLeavesOutOnlyTheUsage() {
        new StatusCalls(() -> STATUS, () -> {
                    throw new IllegalStateException("no sample");
                })
                .answer(replies::add);

        await().untilAsserted(() -> assertThat(replies).containsExactly(STATUS));
    }
}
