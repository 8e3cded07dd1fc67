package io.whatnot.client.internal.recipe;

import io.whatnot.client.KeptElement;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.ClientLock;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.watch.ClosableListener;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Puts an ephemeral element, and puts it again whenever a watch reports its deletion or missed events. This covers
 * ended sessions, deletion by other clients, and a cluster that lost its state or was created anew. After the first put
 * it gives up only if a parent that it requires is gone: it repeats a put that fails, and replaces a watch that ends. Many elements share their
 * watch: see {@link KeptWatches}. Guarded by the client lock.
 */
public final class PutAgain implements KeptElement {
    /** One put is in flight at a time, so that the latest value wins. */
    private enum State {
        IDLE,
        PUTTING,
        /** Another put must follow the put in flight. */
        OUTDATED,
        /** The deletion must follow the put in flight. */
        CLOSING,
        CLOSED
    }

    final Namespace namespace;
    final AbsolutePath path;

    private final ClientContext context;
    private final ClientLock lock;
    private final Logger log;
    private final KeptWatches sharing;
    private final Put how;
    private final String description;
    private final Retries puts;
    private final Retries watches;
    private final KeptDeletion deletion;
    private final CompletableFuture<KeptElement> started = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private State state = State.IDLE;
    private Value value;
    private @Nullable WatchSubscription watch;
    /** Whether a put has succeeded. */
    private boolean hasStarted;
    /** Completes with the next put that is sent. */
    private CompletableFuture<Void> nextPut = new CompletableFuture<>();

    private PutAgain(
            RecipeContext recipes, Namespace namespace, String path, Value value, Put how, LongSupplier session) {
        if (how.leaseId() != null
                || how.owner() != null
                || !how.ttl().isZero()
                || !how.condition().equals(ElementCommand.Condition.NONE)) {
            throw new IllegalArgumentException(
                    "keep(" + path + ") has a lease, an owner, a ttl or a condition, but takes only"
                            + " ifParentExists() or temporaryParents(); use a put for the others");
        }
        this.how = how.ephemeral();
        this.context = recipes.client;
        this.sharing = recipes.keptWatches;
        this.lock = context.lock();
        this.log = context.logger(PutAgain.class);
        this.namespace = namespace;
        this.path = AbsolutePath.parse(path);
        this.value = Objects.requireNonNull(value, "value must not be null");
        this.description = "the kept element " + path + " in " + namespace.name();
        this.puts = new Retries(context, log, description, this::put);
        this.watches = new Retries(context, log, description, this::watch);
        this.deletion = new KeptDeletion(context, namespace, path, session);
    }

    /**
     * Starts keeping an element. The future completes once the element exists. If the watch does not start or the first
     * put fails, the future fails and the element is not kept.
     *
     * @param session gives the id of the client's session, under the lock
     */
    public static CompletableFuture<KeptElement> start(
            RecipeContext recipes, Namespace namespace, String path, Value value, Put how, LongSupplier session) {
        ClientContext context = recipes.client;
        PutAgain kept = context.lock().get(() -> new PutAgain(recipes, namespace, path, value, how, session));
        context.lock().run(() -> recipes.keptWatches.add(kept));
        return ClientFuture.of(kept.started, context.callbacks(), kept::close, _ -> kept.close());
    }

    /** Begins, or puts again. */
    void takeTurn() {
        if (hasBegunToPut()) {
            put();
            return;
        }
        watch().started()
                .whenComplete((at, failure) -> lock.run(() -> {
                    // The first put may close a watch whose start is not yet announced.
                    if (failure != null && !hasStarted) {
                        failToStart(failure);
                    }
                }));
    }

    boolean hasBegunToPut() {
        return hasStarted || state != State.IDLE;
    }

    void failToStart(Throwable why) {
        close();
        lock.later(() -> started.completeExceptionally(why));
    }

    private WatchSubscription watch() {
        watch = namespace
                .watch(path.toString())
                .changes(Change.DELETED, Change.PRUNED)
                .initialState()
                .startInBackground(new ClosableListener() {
                    @Override
                    public String description() {
                        return "the watch of " + description;
                    }

                    @Override
                    public void clientClosed(WhatnotException why) {} // no thread waits for it

                    @Override
                    public void initialState(Revision at, List<ElementView> elements) {
                        lock.run(() -> {
                            watches.succeeded();
                            put();
                        });
                    }

                    @Override
                    public void events(Revision at, List<WatchEvent> events) {
                        lock.run(PutAgain.this::put);
                    }

                    @Override
                    public void ended(WhatnotException why) {
                        lock.run(() -> {
                            closeWatch(); // withdraws its report from health()
                            if (state != State.CLOSING && state != State.CLOSED) {
                                watches.failed(why.getMessage());
                            }
                        });
                    }
                });
        return watch;
    }

    private void closeWatch() {
        if (watch != null) {
            lock.later(watch::close);
            watch = null;
        }
    }

    @Override
    public void value(Value next) {
        change(next);
    }

    @Override
    public CompletableFuture<Void> valueAsync(Value next) {
        return ClientFuture.of(change(next), context.callbacks());
    }

    private CompletableFuture<Void> change(Value next) {
        Objects.requireNonNull(next, "value must not be null");
        return lock.get(() -> {
            CompletableFuture<Void> confirmed = nextPut;
            value = next;
            put();
            return confirmed;
        });
    }

    private void put() {
        switch (state) {
            case IDLE -> {
                state = State.PUTTING;
                CompletableFuture<Void> confirmed = nextPut;
                nextPut = new CompletableFuture<>();
                CompletableFuture.completedFuture(value) // turns an exception of putAsync into a failed put
                        .thenCompose(sent -> namespace.putAsync(path.toString(), sent, how))
                        .whenComplete((result, failure) -> lock.run(() -> answered(confirmed, result, cause(failure))));
            }
            case PUTTING -> state = State.OUTDATED;
            case OUTDATED, CLOSING, CLOSED -> {}
        }
    }

    private void answered(
            CompletableFuture<Void> confirmed, Result.@Nullable Written result, @Nullable Throwable failure) {
        deletion.putHasEnded(result, failure);
        lock.later(failure == null ? () -> confirmed.complete(null) : () -> confirmed.completeExceptionally(failure));
        State before = state;
        state = before == State.CLOSING ? State.CLOSED : State.IDLE;
        if (state == State.CLOSED) {
            deletion.start();
        } else if (failure == null) {
            if (!hasStarted && !sharing.hasOwnWatch(this)) {
                watches.stop();
                closeWatch();
            }
            hasStarted = true;
            puts.succeeded();
            lock.later(() -> started.complete(this));
        } else if (!hasStarted) {
            failToStart(failure);
        } else if (failure instanceof WhatnotException refused && refused.code() == ErrorCode.NO_SUCH_ELEMENT) {
            close();
        } else {
            puts.failed(failure.getMessage());
        }
        if (before == State.OUTDATED) {
            put();
        }
        sharing.putHasEnded(this);
    }

    @Override
    public void close() {
        end();
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return ClientFuture.of(end(), context.callbacks());
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ClientFuture.of(ended, context.callbacks());
    }

    private CompletableFuture<Void> end() {
        return lock.get(() -> {
            CompletableFuture<Void> deleted = deletion.attempt();
            puts.stop();
            watches.stop();
            closeWatch();
            sharing.remove(this);
            lock.later(() -> ended.complete(null));
            CompletableFuture<Void> unsent = nextPut;
            lock.later(() -> unsent.completeExceptionally(
                    new IllegalStateException(description + " is closed; call keep to put it again")));
            switch (state) {
                case IDLE -> {
                    state = State.CLOSED;
                    deletion.start();
                }
                case PUTTING, OUTDATED -> state = State.CLOSING;
                case CLOSING, CLOSED -> {}
            }
            return deleted;
        });
    }

    static @Nullable Throwable cause(@Nullable Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    @Override
    public String toString() {
        return "kept element " + path;
    }
}
