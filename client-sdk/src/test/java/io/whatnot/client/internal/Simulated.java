package io.whatnot.client.internal;

import io.whatnot.client.Consistency;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Op;
import io.whatnot.client.Recovered;
import io.whatnot.client.internal.base.ClientOptions;
import io.whatnot.client.internal.base.IdleLimits;
import io.whatnot.client.internal.session.NamedLeases;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Tracing;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.Wire;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.LoggerFactory;

/** Clients whose time, threads, transport and chance are the test's. */
public final class Simulated {
    private Simulated() {}

    private static NamespaceManager none() {
        throw new UnsupportedOperationException("it would have a thread and a clock of its own");
    }

    /** Options of a client that follows the leader. */
    public static ClientOptions options(
            List<String> endpoints, String name, String cluster, long ttlMillis, long requestMillis, double drift) {
        return options(endpoints, name, cluster, ttlMillis, requestMillis, drift, true);
    }

    public static ClientOptions options(
            List<String> endpoints,
            String name,
            String cluster,
            long ttlMillis,
            long requestMillis,
            double drift,
            boolean followLeader) {
        return options(endpoints, name, cluster, ttlMillis, requestMillis, drift, followLeader, recovered -> {});
    }

    /** Options with SLF4J logging, no tracing and no listener for lost sessions. */
    public static ClientOptions options(
            List<String> endpoints,
            String name,
            String cluster,
            long ttlMillis,
            long requestMillis,
            double drift,
            boolean followLeader,
            Consumer<Recovered> onRecovered) {
        return new ClientOptions(
                endpoints,
                name,
                cluster,
                ttlMillis,
                requestMillis,
                drift,
                followLeader,
                onRecovered,
                reason -> {},
                LoggerFactory::getLogger,
                Tracing.NONE,
                IdleLimits.DEFAULT);
    }

    /** The same options with other bounds for idle cached leases. */
    public static ClientOptions withIdleLimits(ClientOptions options, int targetsMax, long millis) {
        return new ClientOptions(
                options.endpoints(),
                options.name(),
                options.cluster(),
                options.sessionTtlMillis(),
                options.requestMillis(),
                options.drift(),
                options.followLeader(),
                options.onRecovered(),
                options.onSessionLost(),
                options.loggers(),
                options.tracing(),
                new IdleLimits(targetsMax, millis));
    }

    /** A client that begins at the first of its endpoints; it has no thread that the test did not give it. */
    public static NamespaceManager client(
            ClientOptions options,
            Wire wire,
            Scheduler scheduler,
            InstantSource wallClock,
            Executor callbacks,
            Executor listeners,
            RandomGenerator random) {
        return client(options, wire, scheduler, wallClock, callbacks, listeners, callbacks, 0, random);
    }

    /** The same, with an executor for tasks that block, such as the bodies of leaders, and any first endpoint. */
    public static NamespaceManager client(
            ClientOptions options,
            Wire wire,
            Scheduler scheduler,
            InstantSource wallClock,
            Executor callbacks,
            Executor listeners,
            Executor threads,
            int begin,
            RandomGenerator random) {
        return new ClientManager(
                options,
                wire,
                scheduler,
                wallClock,
                callbacks::execute,
                listeners,
                threads,
                begin,
                random,
                namespace -> {},
                Simulated::none,
                () -> {});
    }

    /** Makes the client's first endpoint an elastic node in its process. */
    public static void followOwnInstance(NamespaceManager client) {
        ((ClientManager) client).followOwnInstance(0, () -> 0, () -> "", V1.StatusReply::getDefaultInstance);
    }

    /** Sends what users have only blocking calls for, with an owner of its own. */
    public static <R extends Result> CompletableFuture<R> send(
            NamespaceManager client, String owner, Command command, Class<R> type) {
        return manager(client).requests().forUser(manager(client).requests().command(owner, command, type));
    }

    /** Does what the client's shutdown hook does. */
    public static void exit(NamespaceManager client) {
        manager(client).deliverReleases();
    }

    /** Reads what users have only blocking calls for. */
    public static <R extends Result> CompletableFuture<R> read(
            NamespaceManager client, Query query, Consistency consistency, Class<R> type) {
        return manager(client).requests().forUser(manager(client).requests().read(query, consistency, type));
    }

    /** Treats the client's only endpoint as the elastic node in its process. */
    public static void followOwnInstance(
            NamespaceManager client,
            LongSupplier waitMillis,
            Supplier<String> waitsFor,
            Supplier<V1.StatusReply> status) {
        manager(client).followOwnInstance(0, waitMillis, waitsFor, status);
    }

    /** The endpoints that the client knows. */
    public static List<String> endpoints(NamespaceManager client) {
        return manager(client).endpoints();
    }

    /** Closes it without waiting, so that the clock may be moved meanwhile. */
    public static CompletableFuture<Void> closeAsync(NamespaceManager client) {
        return manager(client).closeAsync();
    }

    private static ClientManager manager(NamespaceManager client) {
        if (client instanceof ClientManager manager) {
            return manager;
        }
        throw new IllegalArgumentException("not a client of this library's: " + client);
    }

    /** An operation of a transaction as the cluster is asked for it. */
    public static Transaction.Operation operation(String namespace, Op op) {
        return ClientTransactionRequest.operation(namespace, op, new NamedLeases());
    }
}
