package io.whatnot.node.faults.servers;

import io.grpc.ChannelCredentials;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.testing.etcd.FreezeLoad;
import io.whatnot.core.testing.etcd.KeyWay;
import io.whatnot.core.testing.etcd.KeyWorkload;
import io.whatnot.core.testing.etcd.Verdict;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.node.faults.clients.Certificates;
import io.whatnot.node.faults.elastic.Stage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The clients of etcd's API in a fault run: a {@link KeyWorkload} on one thread of this process. They use the links of
 * the client processes, so the faults of the network hit them too.
 */
final class EtcdClients implements Scheduler, Executor, AutoCloseable {
    private static final Duration CALM = Duration.ofSeconds(2);
    private static final Duration WORKS_AGAIN = Duration.ofSeconds(60);

    private final SystemScheduler thread = new SystemScheduler("etcd-clients");
    private final Queue<Throwable> thrown = new ConcurrentLinkedQueue<>();
    private final FaultyCluster cluster;
    private final List<GrpcKeyWay> ways = new ArrayList<>();
    private final KeyWorkload workload;

    private EtcdClients(FaultyCluster cluster, ChannelCredentials credentials, long seed) {
        this.cluster = cluster;
        FaultyNetwork network = cluster.network();
        for (int process = network.nodes(); process < network.processes(); process++) {
            ways.add(new GrpcKeyWay(network, process, credentials, this));
        }
        this.workload = new KeyWorkload(this, new SplittableRandom(seed), List.copyOf(ways), this::lock);
    }

    static EtcdClients start(FaultyCluster cluster, long seed) throws IOException {
        EtcdClients clients = new EtcdClients(cluster, Certificates.ofEtcdClient(), seed);
        clients.execute(clients.workload::start);
        return clients;
    }

    /** Each lock has a new client, which knows where the nodes are now. */
    private CompletableFuture<FreezeLoad.Lock> lock() {
        NamespaceManager manager = cluster.connect("freezer");
        Namespace namespace = manager.namespace(KeyWay.NAMESPACE);
        Runnable close = () -> CompletableFuture.runAsync(manager::close, task -> new Thread(task).start());
        return onThread(namespace
                        .lease(FreezeLoad.PATH)
                        .prefix()
                        .waitTimeout(Duration.ofSeconds(5))
                        .acquireAsync())
                .thenApply(lease -> new FreezeLoad.Lock(
                        lease.token().value(),
                        (path, value) -> onThread(
                                namespace.putAsync(path, value, Put.with().lease(lease))),
                        close))
                .whenComplete((lock, failure) -> {
                    if (failure != null) {
                        close.run();
                    }
                });
    }

    private <T> CompletableFuture<T> onThread(CompletableFuture<T> future) {
        return future.whenCompleteAsync((result, failure) -> {}, this);
    }

    /** Stops the clients, judges them, and returns a summary. It writes their journal into the folder. */
    String conclude(Path folder, BiConsumer<String, String> violated) throws IOException, InterruptedException {
        if (!Stage.await(
                WORKS_AGAIN, () -> ask(() -> workload.failureWithin(CALM)).isEmpty())) {
            violated.accept(
                    "I14 etcd's clients work after the last fault",
                    ask(() -> workload.failureWithin(CALM)).orElse(""));
        }
        execute(workload::stop);
        Stage.await(KeyWorkload.SETTLING, () -> ask(workload::unsettled).isEmpty());
        Verdict verdict = ask(() -> workload.judge(violated));
        thrown.forEach(failure -> violated.accept("a workload does not throw", String.valueOf(failure)));
        Files.write(folder.resolve("etcd.journal"), ask(workload::journal));
        return "etcd's clients: " + verdict.summary();
    }

    private <T> T ask(Supplier<T> question) {
        return CompletableFuture.supplyAsync(question, this).join();
    }

    @Override
    public long nanoTime() {
        return thread.nanoTime();
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
        return thread.schedule(delayMillis, () -> {
            try {
                task.run();
            } catch (RuntimeException | AssertionError failure) {
                thrown.add(failure);
                throw failure;
            }
        });
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    @Override
    public void close() {
        CompletableFuture.runAsync(() -> ways.forEach(GrpcKeyWay::close), this).join();
        thread.close();
    }
}
