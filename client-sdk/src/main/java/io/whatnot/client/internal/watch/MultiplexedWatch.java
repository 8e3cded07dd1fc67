package io.whatnot.client.internal.watch;

import io.whatnot.client.EventMultiplexer;
import io.whatnot.client.EventMultiplexer.Subscriber;
import io.whatnot.client.EventMultiplexer.WhenFull;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.v1.V1;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A watch that copies its events into its subscribers' queues, and never waits for them. Guarded by the client lock. */
final class MultiplexedWatch implements EventMultiplexer, WatchSink {
    private final WatchStream watches;
    private final ClientSubscription shared;
    private final Set<QueuedSubscription> subscriptions = new LinkedHashSet<>();
    private @Nullable WhatnotException end;
    private boolean closed;

    /** Starts the watch. Requires the client's lock. */
    MultiplexedWatch(WatchStream watches, V1.StartWatch spec, String description) {
        this.watches = watches;
        this.shared = new ClientSubscription(watches, spec, new Position.Now(), description, false, this);
        watches.start(shared);
    }

    @Override
    public WatchSubscription subscribe(int capacity, WhenFull whenFull, Subscriber subscriber) {
        if (capacity < 1) {
            throw new IllegalArgumentException("the capacity is " + capacity + " events, but must be at least 1");
        }
        EventQueue queue = new EventQueue(capacity, Objects.requireNonNull(whenFull, "whenFull must not be null"));
        Objects.requireNonNull(subscriber, "subscriber must not be null");
        return watches.context.lock().get(() -> {
            if (closed) {
                throw new IllegalStateException("this multiplexer is closed; create another one");
            }
            QueuedSubscription added = new QueuedSubscription(watches, shared, queue, subscriber);
            added.user.whenClosed(() -> {
                added.stop();
                subscriptions.remove(added);
            });
            subscriptions.add(added);
            if (end == null) {
                added.readState();
            } else {
                added.onEnded(end);
            }
            return added.user;
        });
    }

    @Override
    public void close() {
        watches.context.lock().run(() -> {
            closed = true;
            watches.stop(shared);
            List.copyOf(subscriptions).forEach(subscription -> subscription.user.close());
        });
    }

    // ---- from the shared watch

    @Override
    public void onState(WatchState state) {
        toJoined(subscription -> subscription.onState(state));
    }

    @Override
    public void onEvents(Revision at, List<WatchEvent> events) {
        toJoined(subscription -> subscription.onEvents(at, events));
    }

    @Override
    public void onProgress(Revision upTo) {
        toJoined(subscription -> subscription.onProgress(upTo));
    }

    private void toJoined(Consumer<QueuedSubscription> call) {
        for (QueuedSubscription subscription : subscriptions) {
            if (subscription.hasJoined()) {
                call.accept(subscription);
            }
        }
    }

    @Override
    public void onNewCluster() {
        subscriptions.forEach(QueuedSubscription::onNewCluster);
    }

    @Override
    public void onEnded(WhatnotException why) {
        end = why;
        subscriptions.forEach(subscription -> subscription.onEnded(why));
    }

    @Override
    public void onClientClosed() {
        List.copyOf(subscriptions).forEach(QueuedSubscription::onClientClosed);
    }
}
