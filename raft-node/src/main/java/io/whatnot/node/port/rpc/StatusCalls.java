package io.whatnot.node.port.rpc;

import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.ProcessUsage;
import io.whatnot.core.wire.SharedThreads;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests for the node's status, and adds the resource usage of its process. Sampling reads a file for each
 * thread of the process, so it runs off the event loop, and concurrent calls share one sample.
 */
final class StatusCalls {
    private final Supplier<V1.StatusReply> status;
    private final Supplier<ProcessUsage> sampler;
    private @Nullable CompletableFuture<ProcessUsage> sample;

    StatusCalls(Supplier<V1.StatusReply> status, Supplier<ProcessUsage> sampler) {
        this.status = status;
        this.sampler = sampler;
    }

    void answer(Consumer<V1.StatusReply> reply) {
        V1.StatusReply.Builder answer = status.get().toBuilder();
        var _ = sample().whenComplete((usage, failure) -> {
            if (failure == null) {
                usage.cpuNanos().ifPresent(nanos -> answer.putCounters("process_cpu_micros", nanos / 1000));
                usage.contextSwitches().ifPresent(count -> answer.putCounters("process_context_switches", count));
                answer.putCounters("process_start_millis", ProcessUsage.startMillis());
            }
            reply.accept(answer.build());
        });
    }

    private synchronized CompletableFuture<ProcessUsage> sample() {
        if (sample == null || sample.isDone()) {
            sample = CompletableFuture.supplyAsync(sampler, SharedThreads.blocking());
        }
        return sample;
    }
}
