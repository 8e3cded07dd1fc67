package io.whatnot.client.internal.watch;

import io.whatnot.client.EventMultiplexer.Subscriber;
import io.whatnot.client.EventMultiplexer.WhenFull;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A subscriber of a {@link MultiplexedWatch}, with its event queue. A watch of its own gives it the state and the next
 * events. When that watch has caught up with the shared one, the subscriber changes to the shared watch. Guarded by the
 * client lock.
 */
final class QueuedSubscription implements WatchSink {
    private sealed interface Source {}

    /** It needs the state, and reads it when the subscriber is ready for it. */
    private record None() implements Source {}

    private record Own(ClientSubscription watch) implements Source {}

    private record Shared() implements Source {}

    /** It has ended. The subscriber still gets the queued events, and then the reason. */
    private record Ended(WhatnotException why) implements Source {}

    private record Closed() implements Source {}

    final ListenerSubscription user;
    private final WatchStream watches;
    private final ClientSubscription shared;
    private final EventQueue events;
    private final Subscriber subscriber;
    private final String description;

    private Source source = new None();
    /** The state to deliver before any event; null if there is none. */
    private @Nullable WatchState state;
    /** The progress to deliver after the events; null if there is none. */
    private @Nullable Revision progress;
    /** Everything up to this revision was queued. The shared watch may be behind it. */
    private long queued;

    QueuedSubscription(WatchStream watches, ClientSubscription shared, EventQueue events, Subscriber subscriber) {
        this.watches = watches;
        this.shared = shared;
        this.events = events;
        this.subscriber = subscriber;
        this.description = "a subscription to " + shared.description;
        this.user = new ListenerSubscription(watches, shared.spec, description, new Position.NeedsState(0), subscriber);
    }

    void readState() {
        Position from =
                new Position.NeedsState(Math.max(queued, shared.position().floor()));
        // It outlasts refusals: the shared watch decides whether the multiplexer can start.
        ClientSubscription own = new ClientSubscription(watches, shared.spec, from, description, true, this);
        changeTo(new Own(own));
        watches.start(own);
    }

    boolean hasJoined() {
        return source instanceof Shared;
    }

    private void changeTo(Source next) {
        if (source instanceof Own own) {
            watches.stop(own.watch);
        }
        source = next;
    }

    // ---- from its source

    @Override
    public void onLoading() {
        user.onLoading();
    }

    @Override
    public void onState(WatchState next) {
        if (next.at().value() >= queued) {
            events.clear();
            progress = null;
            state = next;
            reached(next.at());
        }
    }

    @Override
    public void onEvents(Revision at, List<WatchEvent> all) {
        if (at.value() <= queued) {
            return;
        }
        progress = null;
        if (events.add(at, all)) {
            progress = events.isEmpty() ? at : null; // its events have cancelled the queued ones
            reached(at);
        } else if (events.whenFull == WhenFull.END) {
            onEnded(new WhatnotException(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    Outcome.NOT_APPLIED,
                    "the subscriber is too slow: more than " + events.capacity
                            + " events are waiting; subscribe again, with a larger capacity or another policy"));
        } else {
            state = null;
            changeTo(new None());
            user.mailbox.postOnce(this::passOnNext);
        }
    }

    @Override
    public void onProgress(Revision upTo) {
        if (upTo.value() > queued) {
            progress = upTo;
            reached(upTo);
        } else {
            joinIfCaughtUp();
        }
    }

    private void reached(Revision at) {
        queued = at.value();
        joinIfCaughtUp();
        user.mailbox.postOnce(this::passOnNext);
    }

    private void joinIfCaughtUp() {
        if (source instanceof Own && shared.position() instanceof Position.After after && after.revision() <= queued) {
            changeTo(new Shared());
        }
    }

    @Override
    public void onNewCluster() {
        queued = 0;
    }

    @Override
    public void onEnded(WhatnotException why) {
        if (!(source instanceof Ended)) {
            changeTo(new Ended(why));
            user.mailbox.postOnce(this::passOnNext);
        }
    }

    @Override
    public void onClientClosed() {
        user.onClientClosed();
    }

    void stop() {
        changeTo(new Closed());
        state = null;
        events.clear();
    }

    // ---- to the subscriber

    /** Passes one revision on, and comes back when the subscriber has processed it. The others stay in the queue. */
    private void passOnNext() {
        watches.context.lock().run(() -> {
            if (state != null) {
                user.onState(state);
                state = null;
            } else if (!events.isEmpty()) {
                long dropped = events.takeDropped();
                Revision at = events.oldest();
                List<WatchEvent> next = events.takeOldest();
                if (dropped > 0) {
                    user.mailbox.post(() -> user.mailbox.call(() -> subscriber.dropped(dropped)));
                    next = Gaps.countsDropped(subscriber) ? next : Gaps.before(next, shared.spec, at);
                }
                user.onEvents(at, next);
            } else if (source instanceof Ended ended) {
                user.onEnded(ended.why);
                user.whenProcessed(user::close);
                return;
            } else if (progress != null) {
                user.onProgress(progress);
                progress = null;
            } else {
                if (source instanceof None) {
                    readState();
                }
                return;
            }
            user.whenProcessed(this::passOnNext);
        });
    }
}
