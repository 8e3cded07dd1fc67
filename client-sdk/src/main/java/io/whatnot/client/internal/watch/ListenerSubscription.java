package io.whatnot.client.internal.watch;

import io.whatnot.client.Outcome;
import io.whatnot.client.WatchListener;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.callback.Mailbox;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.v1.V1;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The user's end of a watch: its listener, start and position. It posts all that it gets to the listener's mailbox. */
final class ListenerSubscription implements WatchSubscription, WatchSink {
    final Mailbox mailbox;
    private final ClientContext context;
    private final V1.StartWatch spec;
    private final WatchListener listener;
    private final CompletableFuture<Revision> started = new CompletableFuture<>();
    private final StartDeadline deadline;

    /** Completes before {@link #started}, and does not wait for the listener: that may need a lock of the thread that waits here. */
    final CompletableFuture<Void> inPlace = new CompletableFuture<>();

    // Guarded by the client lock.
    private Runnable stop = () -> {};
    /** Whether the listener has a position, so that a state means lost events. */
    private boolean hasPosition;

    /** Requires the client's lock. */
    ListenerSubscription(
            WatchStream watches, V1.StartWatch spec, String description, Position first, WatchListener listener) {
        this.context = watches.context;
        this.spec = spec;
        this.listener = listener;
        this.hasPosition = first instanceof Position.After;
        this.mailbox = new Mailbox(
                context.logger(ClientSubscription.class),
                description,
                context.lock(),
                watches.listeners,
                new Revision(first.floor()));
        this.deadline = new StartDeadline(watches, description, started);
        started.exceptionally(failure -> {
            inPlace.completeExceptionally(failure);
            return Revision.NONE;
        });
    }

    private static WhatnotException unavailable(String message) {
        return new WhatnotException(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, message);
    }

    /** Closes the watch if it can't start, without a call of the listener. Requires the client's lock. */
    void closeUnlessPlaced() {
        inPlace.exceptionally(_ -> {
            close();
            return null;
        });
    }

    /** Sets what stops the source of the events. It runs under the client's lock, maybe more than once. */
    void whenClosed(Runnable stop) {
        this.stop = stop;
    }

    @Override
    public void onAccepted() {
        context.lock().later(() -> inPlace.complete(null));
    }

    @Override
    public void onLoading() {
        deadline.loading();
    }

    @Override
    public void onLeft(String reason) {
        deadline.failed(reason);
    }

    @Override
    public void onState(WatchState state) {
        Revision at = state.at();
        if (hasPosition) {
            mailbox.post(() -> mailbox.call(() -> listener.resynced(mailbox.position(), at)));
        }
        Runnable elements = () -> listener.initialState(at, state.elements());
        if ((hasPosition || !state.elements().isEmpty()) && !Gaps.noticesResync(listener)) {
            onEvents(at, Gaps.before(state.locks(), spec, at));
        } else if (state.locks().isEmpty()) {
            deliver(at, elements);
        } else {
            mailbox.post(() -> mailbox.call(elements));
            onEvents(at, state.locks());
        }
        if (listener instanceof ClosableListener internal) {
            mailbox.post(() -> mailbox.call(internal::stateEnded));
        }
    }

    @Override
    public void onEvents(Revision at, List<WatchEvent> events) {
        deliver(at, () -> listener.events(at, events));
    }

    @Override
    public void onProgress(Revision upTo) {
        deliver(upTo, () -> listener.progress(upTo));
    }

    private void deliver(Revision at, Runnable call) {
        hasPosition = true;
        mailbox.post(() -> {
            if (mailbox.deliver(at, call) && !started.isDone()) {
                started.complete(at);
            }
        });
    }

    @Override
    public void onNewCluster() {
        if (listener instanceof ClosableListener internal) {
            internal.newCluster(mailbox::post);
        }
    }

    @Override
    public boolean skipsGap() {
        if (listener instanceof ClosableListener internal && internal.handlesGaps()) {
            mailbox.post(() -> mailbox.call(() -> listener.resynced(mailbox.position(), mailbox.position())));
            return true;
        }
        return false;
    }

    @Override
    public void onEnded(WhatnotException why) {
        mailbox.post(() -> {
            started.completeExceptionally(why);
            mailbox.call(() -> listener.ended(why));
            mailbox.close();
        });
    }

    @Override
    public void onClientClosed() {
        close(Errors.closed());
        if (listener instanceof ClosableListener internal) {
            context.lock().later(() -> internal.clientClosed(Errors.closed()));
        }
    }

    @Override
    public void whenProcessed(Runnable task) {
        mailbox.post(task);
    }

    // ---- for users

    @Override
    public CompletableFuture<Revision> started() {
        // The future's callbacks may block, and must not delay the listener or the thread that closes the watch.
        return started.isDone() ? started.copy() : ClientFuture.of(started, context.callbacks());
    }

    @Override
    public Revision position() {
        return mailbox.position();
    }

    @Override
    public void close() {
        close(unavailable("the watch was closed"));
    }

    private void close(WhatnotException why) {
        mailbox.close();
        context.lock().run(() -> {
            stop.run();
            context.lock().later(() -> started.completeExceptionally(why));
        });
    }
}
