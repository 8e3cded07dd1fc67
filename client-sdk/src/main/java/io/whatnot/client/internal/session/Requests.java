package io.whatnot.client.internal.session;

import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LossReason;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.CallHandler.Answered;
import io.whatnot.client.internal.connection.ClusterView;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.connection.ReadCall;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Sends commands and reads, and returns futures of their results. The futures complete in an effect. */
public final class Requests {
    private final ClientContext context;
    private final SessionKeeper keeper;
    private final Uses uses;
    /** The newest revision that this client has seen or made in its cluster. Guarded by the client lock. */
    private long seen;

    public Requests(SessionKeeper keeper, Uses uses, ClusterView view) {
        this.context = keeper.context();
        this.keeper = keeper;
        this.uses = uses;
        view.onNewCluster(() -> seen = 0);
    }

    public ClientContext context() {
        return context;
    }

    /** The newest revision that this client has seen or made in its cluster. */
    public long newestSeen() {
        return context.lock().get(() -> seen);
    }

    /** The id of the client's session; 0 if it has none. Requires the client lock. */
    public long session() {
        ClientSession session = keeper.current();
        return session == null ? 0 : session.id();
    }

    /** Whether the cluster has this feature level, or has not told its level yet. */
    public boolean mayHaveLevel(int level) {
        int known = context.lock().get(keeper.sender()::featureLevel);
        return known < 0 || known >= level;
    }

    /** Wraps a future for the user; see {@link ClientFuture}. */
    public <T> CompletableFuture<T> forUser(CompletableFuture<T> future) {
        return ClientFuture.of(future, context.callbacks());
    }

    /** Sends a command that names no lease. */
    public <R extends Result> CompletableFuture<R> command(String owner, Command command, Class<R> type) {
        return commandUnder(owner, none -> command, type);
    }

    /** Sends a command that may name leases. If it does, it is sent only in their session. */
    public <R extends Result> CompletableFuture<R> commandUnder(
            String owner, Function<NamedLeases, Command> making, Class<R> type) {
        NamedLeases leases = new NamedLeases();
        Command command = making.apply(leases);
        if (leases.lost != null) {
            return CompletableFuture.failedFuture(new LeaseLostException(
                    LossReason.UNPROVEN, "lease " + leases.lost + ", which the change names, is no longer held"));
        }
        Waiter<R> waiter = new Waiter<>(type);
        context.lock().run(new RepeatedCommand(keeper, uses, owner, command, leases, deadlines(), waiter)::send);
        return waiter.result;
    }

    /** Sends a command of a new owner, and tells the handler under the lock. Requires the lock. */
    public void send(Command command, Deadlines deadlines, CallHandler handler) {
        new RepeatedCommand(keeper, uses, Owners.FRESH, command, new NamedLeases(), deadlines, handler).send();
    }

    public <R extends Result> CompletableFuture<R> read(Query query, Consistency consistency, Class<R> type) {
        Waiter<R> waiter = new Waiter<>(type);
        ReadCall call = new ReadCall(query, consistency, () -> seen, deadlines(), waiter);
        context.lock().run(() -> {
            ClientSession session = keeper.current();
            if (session != null && consistency != Consistency.NODE && !readsElements(query)) {
                call.sendOnlyWhen(session.releases.allSoFar());
            }
            keeper.sender().submit(call);
        });
        return waiter.result;
    }

    /**
     * Runs a task under the lock when {@link #newestSeen} includes the releases that are on their way, or the cluster can't be asked.
     * Requires the lock.
     */
    public void afterOwnReleases(Runnable task) {
        ClientSession session = keeper.current();
        if (session == null || session.releases.allSoFar().getAsBoolean()) {
            task.run();
        } else {
            var _ = read(new Query.Settings(), Consistency.LINEARIZABLE, Result.Settings.class)
                    .whenComplete((answer, _) -> context.lock().run(() -> {
                        seen = answer == null
                                ? seen
                                : Math.max(seen, answer.revision().value());
                        task.run();
                    }));
        }
    }

    /** These answers are the same before and after a release, so the releases of other threads need not delay them. */
    private static boolean readsElements(Query query) {
        return query instanceof Query.Get || query instanceof Query.Closest || query instanceof Query.List;
    }

    /**
     * Reads all pages of a list.
     *
     * @param after makes the query for the page after an item; after null for the first page
     */
    public <P extends Result, T> List<T> readAll(
            Function<@Nullable T, Query> after,
            Consistency consistency,
            Class<P> type,
            Function<P, List<T>> items,
            Predicate<P> hasMore)
            throws InterruptedException {
        List<T> all = new ArrayList<>();
        P page;
        do {
            page = Errors.await(read(after.apply(all.isEmpty() ? null : all.getLast()), consistency, type));
            all.addAll(items.apply(page));
        } while (hasMore.test(page));
        return all;
    }

    private Deadlines deadlines() {
        return Deadlines.at(context.requestDeadline());
    }

    private final class Waiter<R extends Result> implements CallHandler {
        private final Class<R> type;
        private final CompletableFuture<R> result = new CompletableFuture<>();

        Waiter(Class<R> type) {
            this.type = type;
        }

        @Override
        public void answered(Answered answer) {
            seen = Math.max(seen, Result.revisionOf(answer.result()).value());
            if (type.isInstance(answer.result())) {
                context.lock().later(() -> result.complete(type.cast(answer.result())));
            } else if (answer.result() instanceof Refused refused) {
                failed(Errors.of(refused, session()));
            } else {
                failed(Errors.unexpected(answer.result()));
            }
        }

        @Override
        public void failed(WhatnotException why) {
            context.lock().later(() -> result.completeExceptionally(why));
        }
    }
}
