package io.whatnot.client.internal.watch;

import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.callback.Mailbox;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.v1.V1;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The watch of one {@link Flow.Subscriber}. Events wait in a queue until the subscriber requests them. Until then they count as
 * unprocessed, so the node gets no credit for them: the subscriber's demand is the watch's flow control.
 */
final class PublishedWatch implements WatchSink, Flow.Subscription {
    private sealed interface Item {}

    private record Events(Iterator<WatchEvent> left) implements Item {}

    /** Runs when all items before it have been emitted, or dropped by a cancellation. */
    private record Task(Runnable action) implements Item {}

    private final WatchStream watches;
    private final V1.StartWatch spec;
    private final ClientSubscription watch;
    private final Mailbox mailbox;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final StartDeadline deadline;
    private final Queue<Item> items = new ConcurrentLinkedQueue<>();
    private final AtomicLong demand = new AtomicLong();

    /** Null after the cancellation or the last signal. */
    private volatile Flow.@Nullable Subscriber<? super WatchEvent> subscriber;

    // Guarded by the client lock.
    private boolean isSubscribed;
    /** Whether a state means lost events. */
    private boolean hasPosition;

    /** Starts the watch. Requires the client's lock. */
    PublishedWatch(
            WatchStream watches,
            V1.StartWatch spec,
            String description,
            Position first,
            Flow.Subscriber<? super WatchEvent> subscriber) {
        this.watches = watches;
        this.spec = spec;
        this.subscriber = subscriber;
        this.hasPosition = first instanceof Position.After;
        this.watch = new ClientSubscription(watches, spec, first, description, false, this);
        this.mailbox = new Mailbox(
                watches.context.logger(PublishedWatch.class),
                description,
                watches.context.lock(),
                watches.listeners,
                Revision.NONE);
        this.deadline = new StartDeadline(watches, description, started);
        started.exceptionally(late -> {
            watches.context.lock().run(() -> failUnlessSubscribed(late));
            return null;
        });
        watches.start(watch);
    }

    private void subscribe() {
        if (!isSubscribed) {
            isSubscribed = true;
            started.complete(null);
            add(new Task(() -> signal(to -> to.onSubscribe(this))));
        }
    }

    private void failUnlessSubscribed(Throwable why) {
        if (!isSubscribed) {
            watches.stop(watch);
            end(to -> to.onError(why));
        }
    }

    private void end(Consumer<Flow.Subscriber<? super WatchEvent>> last) {
        subscribe();
        add(new Task(() -> finish(last)));
    }

    // ---- from the watch

    @Override
    public void onAccepted() {
        subscribe();
    }

    @Override
    public void onLeft(String reason) {
        deadline.failed(reason);
    }

    @Override
    public void onState(WatchState state) {
        List<WatchEvent> gap = hasPosition ? Gaps.before(List.of(), spec, state.at()) : List.of();
        List<ElementView> elements = spec.getInitialState() ? state.elements() : List.of();
        onEvents(state.at(), gap);
        onEvents(state.at(), state.locks());
        add(new Events(IntStream.range(0, elements.size())
                .mapToObj(index -> added(elements.get(index), state.locks().size() + index, state.at()))
                .iterator()));
    }

    private WatchEvent added(ElementView element, int index, Revision at) {
        return new WatchEvent(
                spec.getNamespace(),
                at,
                index,
                element.path(),
                Change.ADDED,
                Cause.REQUEST,
                Actor.CLUSTER,
                0,
                element.value(),
                null,
                element.version(),
                null,
                null,
                "");
    }

    @Override
    public void onEvents(Revision at, List<WatchEvent> events) {
        hasPosition = true;
        add(new Events(events.iterator()));
    }

    @Override
    public void onProgress(Revision upTo) {
        hasPosition = true;
    }

    @Override
    public void onNewCluster() {}

    @Override
    public void onEnded(WhatnotException why) {
        end(to -> to.onError(why));
    }

    @Override
    public void onClientClosed() {
        end(isSubscribed ? Flow.Subscriber::onComplete : to -> to.onError(Errors.closed()));
    }

    @Override
    public void whenProcessed(Runnable task) {
        add(new Task(task));
    }

    private void add(Item item) {
        items.add(item);
        mailbox.postOnce(this::emit);
    }

    // ---- from the subscriber

    @Override
    public void request(long count) {
        if (count <= 0) {
            IllegalArgumentException why = new IllegalArgumentException("the subscriber has requested " + count
                    + " events, but must request at least 1 (Reactive Streams, rule 3.9)");
            watches.context.lock().run(() -> mailbox.post(() -> finish(to -> to.onError(why))));
        } else if (demand.getAndUpdate(old -> old + Math.min(count, Long.MAX_VALUE - old)) == 0) {
            watches.context.lock().run(() -> mailbox.postOnce(this::emit));
        }
    }

    @Override
    public void cancel() {
        subscriber = null;
        watches.context.lock().run(() -> {
            watches.stop(watch);
            mailbox.postOnce(this::emit);
        });
    }

    // ---- to the subscriber, in the mailbox

    private void emit() {
        for (Item next = items.peek(); next != null; next = items.peek()) {
            if (next instanceof Events(Iterator<WatchEvent> left) && subscriber != null && left.hasNext()) {
                if (demand.get() == 0) {
                    return;
                }
                signal(to -> to.onNext(left.next()));
                demand.decrementAndGet(); // afterwards, so that a request in onNext needs no lock
            } else if (items.remove() instanceof Task(Runnable action)) {
                action.run();
            }
        }
    }

    /** A subscriber that throws has cancelled (rule 2.13). */
    private void signal(Consumer<Flow.Subscriber<? super WatchEvent>> signal) {
        Flow.Subscriber<? super WatchEvent> to = subscriber;
        if (to != null) {
            mailbox.call(() -> {
                try {
                    signal.accept(to);
                } catch (RuntimeException | Error e) {
                    cancel();
                    throw e;
                }
            });
        }
    }

    private void finish(Consumer<Flow.Subscriber<? super WatchEvent>> last) {
        signal(last);
        cancel();
    }
}
