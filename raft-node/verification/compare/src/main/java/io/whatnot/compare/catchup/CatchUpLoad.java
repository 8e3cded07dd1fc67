package io.whatnot.compare.catchup;

import io.whatnot.cli.bench.Workload;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** The workloads of {@link CatchUpMain}. Their workers share three clients. */
final class CatchUpLoad {
    private static final int CLIENTS = 3;
    private static final int FOLDERS = 1_000;
    private static final Value VALUE = Value.of(new byte[128], "application/octet-stream");

    private record Timed(String name, IntFunction<CompletableFuture<?>> operation) implements Workload {
        @Override
        public CompletableFuture<Long> operate(int worker) {
            long start = System.nanoTime();
            return operation.apply(worker).thenApply(result -> System.nanoTime() - start);
        }
    }

    private final List<Namespace> clients;

    CatchUpLoad(String endpoints) {
        clients = Stream.generate(() -> NamespaceManager.connect(endpoints).namespace("catch-up"))
                .limit(CLIENTS)
                .toList();
    }

    /** Each operation writes a new element. */
    Workload puts() {
        AtomicInteger written = new AtomicInteger();
        return new Timed("puts", worker -> {
            int number = written.getAndIncrement();
            return of(worker).putAsync("/puts/" + number % FOLDERS + "/" + number, VALUE, Put.with());
        });
    }

    /** Each worker locks its own path. The latency includes the release. */
    Workload locks() {
        return new Timed(
                "locks",
                worker -> of(worker)
                        .lease("/locks/worker" + worker)
                        .acquireAsync()
                        .thenCompose(LeaseContext::releaseAsync));
    }

    private Namespace of(int worker) {
        return clients.get(worker % CLIENTS);
    }
}
