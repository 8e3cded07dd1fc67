package io.whatnot.client.internal.watch;

import io.whatnot.client.EventMultiplexer;
import io.whatnot.client.Outcome;
import io.whatnot.client.WatchListener;
import io.whatnot.client.WatchRequest;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.ClientLock;
import io.whatnot.client.internal.ClientLock.DeferredActions;
import io.whatnot.client.internal.ClientManager;
import io.whatnot.client.internal.ClientOptions;
import io.whatnot.client.internal.Errors;
import io.whatnot.client.internal.ListenerExecutor;
import io.whatnot.client.internal.connection.ClusterView;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.CommonCodec;
import io.whatnot.core.protocol.EventCodec;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps watches running. If a watch's node is lost or no longer has the needed events, the watch resumes on another
 * node after its last revision. If no node that answers has the events, the watch restarts from the current state and notifies its
 * listener.
 */
public final class WatchStream {
    private static final long SWEEP_MILLIS = 500;
    /** A node that is silent for this long counts as lost. Nodes report progress twice a second. */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long PAUSE_MILLIS_MIN = 50;
    private static final long PAUSE_MILLIS_MAX = 1_000;

    private final Logger log;
    private final ClientLock lock;
    private final Wire wire;
    private final ClusterView view;
    private final Scheduler scheduler;
    private final ClientOptions options;
    private final Executor callbacks;
    private final ListenerExecutor listeners;
    private final LongSupplier newestSeen;

    private final Set<ClientSubscription> subscriptions = new LinkedHashSet<>();
    private final Map<String, WatchConnection> connections = new LinkedHashMap<>();
    private @Nullable String preferred;
    private long lastId;
    private int failures;
    private boolean sweeping;
    private boolean closed;

    /**
     * Creates an instance without watches.
     *
     * @param newestSeen the newest revision that the client has seen or made
     */
    public WatchStream(
            ClientLock lock,
            Wire wire,
            ClusterView view,
            Scheduler scheduler,
            ClientOptions options,
            Executor callbacks,
            LongSupplier newestSeen) {
        this.log = options.logger(WatchStream.class);
        this.lock = lock;
        this.wire = wire;
        this.view = view;
        this.scheduler = scheduler;
        this.options = options;
        this.callbacks = callbacks;
        this.listeners = new ListenerExecutor(options.logger(ListenerExecutor.class), callbacks);
        this.newestSeen = newestSeen;
    }

    // ---- from users

    WatchSubscription start(WatchSpec spec, WatchListener listener) {
        ClientSubscription subscription = new ClientSubscription(
                options.logger(ClientSubscription.class), this, spec, listener, callbacks, listeners.forListener());
        lock.run(deferred -> {
            if (closed) {
                subscription.over(
                        new WhatnotException(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, ClientManager.CLOSED),
                        deferred);
                return;
            }
            subscriptions.add(subscription);
            subscription.startsWithin(options.requestMillis(), scheduler, view.endpoints());
            place(subscription, deferred);
        });
        return subscription;
    }

    /** Shares one watch among many subscribers. The two requests differ only in asking for the initial state. */
    EventMultiplexer multiplex(WatchRequest request, WatchRequest withState) {
        return new MultiplexedWatch(
                options.logger(MultiplexedWatch.class),
                request,
                withState,
                callbacks,
                task -> scheduler.schedule(PAUSE_MILLIS_MIN, task));
    }

    void stop(ClientSubscription subscription) {
        lock.run(deferred -> {
            subscriptions.remove(subscription);
            leave(subscription, true, deferred);
        });
    }

    /** Records that the listener has processed this many bytes, and returns the credit that is due to the node. */
    void dealtWith(ClientSubscription subscription, long bytes) {
        lock.run(deferred -> give(subscription, subscription.creditDue(bytes), deferred));
    }

    /** Gives the node more credit immediately. */
    void credit(ClientSubscription subscription, long bytes) {
        lock.run(deferred -> give(subscription, bytes, deferred));
    }

    private static void give(ClientSubscription subscription, long bytes, DeferredActions deferred) {
        WatchConnection connection = subscription.connection;
        if (connection != null && bytes > 0) {
            V1.WatchCall call = V1.WatchCall.newBuilder()
                    .setWatch(subscription.id)
                    .setCredit(bytes)
                    .build();
            connection.send(call, deferred);
        }
    }

    // ---- assigning watches to nodes

    /** Finds the subscription a node and starts it there. */
    private void place(ClientSubscription subscription, DeferredActions deferred) {
        long now = scheduler.nanoTime();
        if (preferred == null || view.isAvoided(preferred, now) || view.isLagging(preferred, now)) {
            preferred = view.forWatches(now);
        }
        String endpoint = preferred;
        if (subscription.forgetful.contains(endpoint)) {
            endpoint = remembering(subscription, now);
            if (endpoint == null) {
                subscription.resync();
                endpoint = preferred;
            }
        }
        WatchConnection connection = connections.get(endpoint);
        if (connection == null) {
            connection = connect(endpoint, deferred);
        }
        subscription.connection = connection;
        subscription.id = ++lastId;
        connection.subscriptions.put(subscription.id, subscription);
        V1.WatchCall start = V1.WatchCall.newBuilder()
                .setWatch(subscription.id)
                .setStart(subscription.startMessage(newestSeen.getAsLong()))
                .build();
        connection.send(start, deferred);
    }

    /** Returns a node that may still have the events that the subscription needs. Prefers nodes that do not lag. */
    private @Nullable String remembering(ClientSubscription subscription, long now) {
        return Stream.concat(view.good(now).stream(), view.endpoints().stream())
                .filter(other -> !subscription.forgetful.contains(other) && !view.isAvoided(other, now))
                .findFirst()
                .orElse(null);
    }

    private void placeLater(List<ClientSubscription> displaced, long millis) {
        scheduler.schedule(
                millis,
                () -> lock.run(deferred -> displaced.stream()
                        .filter(subscription -> subscriptions.contains(subscription) && subscription.connection == null)
                        .forEach(subscription -> place(subscription, deferred))));
    }

    private void leave(ClientSubscription subscription, boolean tell, DeferredActions deferred) {
        WatchConnection connection = subscription.connection;
        subscription.connection = null;
        if (connection == null || !connection.subscriptions.remove(subscription.id, subscription)) {
            return;
        }
        if (connection.subscriptions.isEmpty()) {
            connection.over = true;
            connections.remove(connection.endpoint, connection);
            deferred.add(connection::close);
        } else if (tell) {
            V1.WatchCall stop = V1.WatchCall.newBuilder()
                    .setWatch(subscription.id)
                    .setStop(V1.StopWatch.getDefaultInstance())
                    .build();
            connection.send(stop, deferred);
        }
    }

    private WatchConnection connect(String endpoint, DeferredActions deferred) {
        WatchConnection connection = new WatchConnection(this, endpoint, scheduler.nanoTime());
        connections.put(endpoint, connection);
        V1.Hello hello = V1.Hello.newBuilder()
                .setClient(options.name())
                .setCluster(options.cluster())
                .build();
        deferred.add(() -> connection.start(wire, hello));
        sweepLater();
        return connection;
    }

    // ---- responses

    void received(WatchConnection from, V1.WatchReply reply) {
        lock.run(deferred -> {
            if (from.over) {
                return;
            }
            from.heardNanos = scheduler.nanoTime();
            if (!from.open) {
                from.open = true;
                failures = 0;
                view.answered(from.endpoint);
            }
            try {
                read(from, reply, deferred);
            } catch (IllegalArgumentException e) {
                log.error("this version of the client can't read what {} sent", from.endpoint, e);
                lose(from, "unreadable: " + e.getMessage(), deferred);
            }
        });
    }

    private void read(WatchConnection from, V1.WatchReply reply, DeferredActions deferred) {
        switch (reply.getKindCase()) {
            case STARTED -> {
                ClientSubscription subscription =
                        from.subscriptions.get(reply.getStarted().getWatch());
                if (subscription != null) {
                    subscription.started(reply.getStarted(), deferred);
                }
            }
            case STATE -> state(from, reply.getState(), deferred);
            case EVENTS -> events(from, reply.getEvents(), deferred);
            case PROGRESS -> {
                noteMembers(reply.getProgress().getMembersList());
                Set<Long> behind = Set.copyOf(reply.getProgress().getBehindList());
                from.subscriptions.forEach((id, subscription) -> {
                    if (!behind.contains(id)) {
                        subscription.progress(reply.getProgress().getRevision(), deferred);
                    }
                });
                leaveIfItLags(from, reply.getProgress().getRevision(), deferred);
            }
            case ENDED -> ended(from, reply.getEnded(), deferred);
            case KIND_NOT_SET -> {
                // a message type from a newer version
            }
        }
    }

    private void noteMembers(List<String> endpoints) {
        if (options.followLeader()) {
            view.membersAre(endpoints);
        }
    }

    private void state(WatchConnection from, V1.State message, DeferredActions deferred) {
        ClientSubscription subscription = from.subscriptions.get(message.getWatch());
        if (subscription == null) {
            return;
        }
        if (subscription.isBehind(message.getRevision())) {
            leave(subscription, true, deferred);
            placeLater(List.of(subscription), PAUSE_MILLIS_MAX);
            return;
        }
        List<ElementView> elements = new ArrayList<>(message.getElementsCount());
        long bytes = 0;
        for (V1.Element element : message.getElementsList()) {
            elements.add(CommonCodec.decode(element));
            bytes += element.getSerializedSize();
        }
        subscription.state(new Revision(message.getRevision()), elements, bytes, message.getLast(), deferred);
    }

    private static void events(WatchConnection from, V1.Events message, DeferredActions deferred) {
        Revision revision = new Revision(message.getRevision());
        List<WatchEvent> events = null;
        long bytes = 0;
        for (long id : message.getWatchesList()) {
            ClientSubscription subscription = from.subscriptions.get(id);
            if (subscription == null) {
                continue;
            }
            if (events == null) { // decode once for all watches: a frame covers one namespace
                List<WatchEvent> decoded = new ArrayList<>(message.getEventsCount());
                for (V1.Event event : message.getEventsList()) {
                    decoded.add(EventCodec.decode(subscription.spec.namespace(), revision, event));
                    bytes += event.getSerializedSize();
                }
                events = Collections.unmodifiableList(decoded);
            }
            subscription.events(revision, events, bytes, message.getLast(), deferred);
        }
    }

    private void ended(WatchConnection from, V1.Ended message, DeferredActions deferred) {
        ClientSubscription subscription = from.subscriptions.get(message.getWatch());
        if (subscription == null) {
            return;
        }
        leave(subscription, false, deferred);
        Refused why = ResultCodec.decode(message.getRefused());
        if (why.code() == ErrorCode.COMPACTED) {
            log.info(
                    "{} no longer has the events after revision {}; trying another node",
                    from.endpoint,
                    subscription.cursor);
            subscription.forgetful.add(from.endpoint);
            noteMembers(message.getMembersList());
            place(subscription, deferred);
        } else if (why.code() == ErrorCode.VIEW_EXPIRED || why.code().isRetryable()) {
            if (why.code() == ErrorCode.UNAVAILABLE) {
                view.failed(from.endpoint, scheduler.nanoTime()); // the node is behind the client; try another
            }
            placeLater(List.of(subscription), PAUSE_MILLIS_MIN);
        } else {
            subscriptions.remove(subscription);
            subscription.end(Errors.of(why), deferred);
        }
    }

    /** If the node lags, moves each watch that another node may serve. Runs on each progress report, twice a second. */
    private void leaveIfItLags(WatchConnection from, long revision, DeferredActions deferred) {
        long now = scheduler.nanoTime();
        if (!view.lagsAt(from.endpoint, revision, now)) {
            return;
        }
        List<String> others = view.good(now);
        for (ClientSubscription subscription : List.copyOf(from.subscriptions.values())) {
            if (!subscription.forgetful.containsAll(others)) {
                log.info("{} is more than a second behind the leader; moving a watch to another node", from.endpoint);
                leave(subscription, true, deferred);
                place(subscription, deferred);
            }
        }
    }

    void closed(WatchConnection gone, StreamFailure why) {
        lock.run(deferred -> {
            if (gone.over) {
                return;
            }
            WhatnotException refusal = Errors.ofEnd(gone.endpoint, why, Outcome.NOT_APPLIED);
            if (refusal != null) {
                for (ClientSubscription subscription : List.copyOf(gone.subscriptions.values())) {
                    subscriptions.remove(subscription);
                    subscription.end(refusal, deferred);
                }
                gone.subscriptions.clear();
            }
            lose(gone, why.message(), deferred);
        });
    }

    /** Closes a lost connection and resumes its watches on another node. */
    private void lose(WatchConnection gone, String why, DeferredActions deferred) {
        log.debug("lost {}: {}", gone.endpoint, why);
        gone.over = true;
        connections.remove(gone.endpoint, gone);
        view.failed(gone.endpoint, scheduler.nanoTime());
        deferred.add(gone::close);
        List<ClientSubscription> displaced = List.copyOf(gone.subscriptions.values());
        for (ClientSubscription subscription : displaced) {
            subscription.connection = null;
            // A watch that searches for its events asks each node once, or it would alternate between silent nodes.
            if (!gone.open && !subscription.forgetful.isEmpty()) {
                subscription.forgetful.add(gone.endpoint);
            }
        }
        gone.subscriptions.clear();
        long pause = failures == 0 ? 1 : Math.min(PAUSE_MILLIS_MAX, PAUSE_MILLIS_MIN << Math.min(failures, 5));
        failures++;
        if (!displaced.isEmpty() && !closed) {
            deferred.add(() -> placeLater(displaced, pause));
        }
    }

    private void sweepLater() {
        if (!sweeping && !closed) {
            sweeping = true;
            scheduler.schedule(SWEEP_MILLIS, () -> lock.run(this::sweep));
        }
    }

    private void sweep(DeferredActions deferred) {
        sweeping = false;
        long now = scheduler.nanoTime();
        for (WatchConnection connection : List.copyOf(connections.values())) {
            if (now - connection.heardNanos > SILENT_NANOS) {
                lose(connection, "no answer", deferred);
            }
        }
        if (!connections.isEmpty()) {
            sweepLater();
        }
    }

    /** Ends all watches. */
    public void close(DeferredActions deferred) {
        closed = true;
        for (WatchConnection connection : List.copyOf(connections.values())) {
            connection.over = true;
            deferred.add(connection::close);
        }
        connections.clear();
        WhatnotException why = new WhatnotException(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, ClientManager.CLOSED);
        subscriptions.forEach(subscription -> subscription.over(why, deferred));
        subscriptions.clear();
    }
}
