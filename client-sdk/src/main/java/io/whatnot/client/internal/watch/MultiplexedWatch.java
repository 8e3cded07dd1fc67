package io.whatnot.client.internal.watch;

import io.whatnot.client.EventMultiplexer;
import io.whatnot.client.WatchListener;
import io.whatnot.client.WatchRequest;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A watch that copies its events into its subscribers' queues, and never waits for a subscriber. */
final class MultiplexedWatch implements EventMultiplexer {
    private final Logger log;
    private final WatchRequest withState;
    private final Executor callbacks;
    private final Executor later;
    private final List<QueuedSubscription> subscriptions = new CopyOnWriteArrayList<>();
    private final WatchSubscription watch;

    /** A subscriber that joins now gets all events after this revision. Null until a node has accepted the watch. */
    private volatile @Nullable Revision since;

    private volatile @Nullable WhatnotException end;
    private volatile boolean closed;

    /**
     * Starts the watch.
     *
     * @param request the watch request, without the initial state
     * @param withState the same request with the initial state
     * @param callbacks where subscribers are called
     * @param later runs a task after a pause
     */
    MultiplexedWatch(Logger log, WatchRequest request, WatchRequest withState, Executor callbacks, Executor later) {
        this.log = log;
        this.withState = withState;
        this.callbacks = callbacks;
        this.later = later;
        this.watch = request.start(new Distributor());
    }

    private final class Distributor implements WatchListener {
        @Override
        public void events(Revision at, List<WatchEvent> events) {
            since = at; // set first: a subscriber that joins during the next line needs a state with these events
            subscriptions.forEach(subscription -> subscription.offer(at, events));
        }

        @Override
        public void initialState(Revision at, List<ElementView> elements) { // after a loss of events
            since = at;
            subscriptions.forEach(subscription -> subscription.startOver(at, elements));
        }

        /** Called before any other callback, and whenever a node accepts the watch. */
        @Override
        public void progress(Revision upTo) {
            Revision from = since == null ? upTo : since;
            since = from;
            subscriptions.forEach(subscription -> subscription.progress(from, upTo));
        }

        @Override
        public void ended(WhatnotException why) {
            end = why;
            subscriptions.forEach(subscription -> subscription.end(why));
        }
    }

    @Override
    public WatchSubscription subscribe(int capacity, WhenFull whenFull, Subscriber subscriber) {
        if (capacity < 1) {
            throw new IllegalArgumentException("the capacity is " + capacity + " events, but must be at least 1");
        }
        QueuedSubscription added = new QueuedSubscription(
                log,
                capacity,
                Objects.requireNonNull(whenFull, "whenFull must not be null"),
                Objects.requireNonNull(subscriber, "subscriber must not be null"),
                withState,
                callbacks,
                later,
                subscriptions::remove);
        subscriptions.add(added);
        if (closed) {
            added.close();
            throw new IllegalStateException("this multiplexer is closed; create another one");
        }
        WhatnotException why = end;
        Revision from = since;
        if (why != null) {
            added.end(why);
        } else if (from != null) {
            added.progress(from, Revision.NONE); // the events of `from` may not have been offered yet
        } else {
            watch.started().whenComplete((at, failure) -> added.startFailed(failure));
        }
        return added;
    }

    @Override
    public void close() {
        closed = true;
        watch.close();
        subscriptions.forEach(QueuedSubscription::close);
    }
}
