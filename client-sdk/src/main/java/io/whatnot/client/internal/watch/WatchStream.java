package io.whatnot.client.internal.watch;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Backoff;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.connection.ClusterView;
import io.whatnot.client.internal.connection.NodeStream;
import io.whatnot.client.internal.watch.ClientSubscription.Phase;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.protocol.CommonCodec;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds a node for each watch, and another one when that node fails, lags or refuses. A watch that has started ends
 * only when its namespace is dropped or its permission is revoked. Guarded by the client lock.
 */
public final class WatchStream {
    private static final long SWEEP_MILLIS = 500;
    private static final Backoff BACKOFF = new Backoff(50, 1_000);

    final ClientContext context;
    final ClusterView view;
    /** Where listeners are called. */
    public final Executor listeners;

    final Backlog backlog;

    private final Logger log;
    private final Wire wire;
    private final LongSupplier newestSeen;
    private final Executor afterOwnReleases;
    private final RestartableTimer sweeper;

    private final Set<ClientSubscription> watches = new LinkedHashSet<>();
    private final Map<String, WatchConnection> connections = new LinkedHashMap<>();
    private @Nullable String preferred;
    /** How many connections were lost since a node last answered. */
    private int failures;
    /** Whether a stream went silent. What dropped its connection, such as a NAT, may have dropped the next one too. */
    private boolean afterSilence;

    private boolean closed;

    /**
     * Creates an instance without watches.
     *
     * @param backlogBytesMax how many bytes of events may wait for all listeners together
     * @param newestSeen the newest revision that the client has seen or made
     * @param afterOwnReleases runs a task under the lock, once that revision includes the releases of the leases that were closed so far
     */
    public WatchStream(
            ClientContext context,
            Wire wire,
            ClusterView view,
            Executor listeners,
            long backlogBytesMax,
            LongSupplier newestSeen,
            Executor afterOwnReleases) {
        this.context = context;
        this.log = context.logger(WatchStream.class);
        this.wire = wire;
        this.view = view;
        this.listeners = listeners;
        this.backlog = new Backlog(backlogBytesMax, watches::size);
        this.newestSeen = newestSeen;
        this.afterOwnReleases = afterOwnReleases;
        this.sweeper = context.timer(this::sweep);
        view.onNewCluster(this::newCluster);
    }

    void start(ClientSubscription watch) {
        if (closed) {
            watch.clientClosed();
            return;
        }
        sweeper.startIfStopped(SWEEP_MILLIS);
        watches.add(watch);
        afterOwnReleases.execute(() -> place(watch));
    }

    void stop(ClientSubscription watch) {
        watches.remove(watch);
        watch.close();
    }

    private void end(ClientSubscription watch, WhatnotException why) {
        watches.remove(watch);
        watch.end(why);
    }

    /** Closes all watches. */
    public void close() {
        closed = true;
        sweeper.stop();
        List.copyOf(connections.values()).forEach(WatchConnection::close);
        List.copyOf(watches).forEach(ClientSubscription::clientClosed);
        watches.clear();
    }

    // ---- assigning watches to nodes

    private void place(ClientSubscription watch) {
        if (watch.phase() != Phase.WAITING) {
            return;
        }
        if (view.hasGoodEarlyInstance()) {
            preferred = Objects.requireNonNull(view.earlyInstance());
        } else if (preferred == null || !view.good().contains(preferred)) {
            preferred = view.next();
        }
        String endpoint = watch.search.hasAsked(preferred) ? notAsked(watch.search) : preferred;
        if (endpoint == null) { // every node that answers was asked
            List<Refused> denials = watch.search.refusals(ErrorCode.PERMISSION_DENIED);
            if (denials.size() >= Math.min(2, view.endpoints().size())) {
                end(watch, Errors.of(denials.get(0)));
                return;
            }
            if (!watch.search.refusals(ErrorCode.COMPACTED).isEmpty()) {
                log.info("no node has the next events of {}; reading the state", watch.description);
                watch.resync();
            }
            watch.search.clear();
            endpoint = preferred;
        }
        watch.ask(connections.computeIfAbsent(endpoint, this::connect), newestSeen.getAsLong());
    }

    private WatchConnection connect(String endpoint) {
        if (afterSilence) {
            afterSilence = false;
            context.lock().later(() -> wire.replaceConnection(endpoint));
        }
        WatchConnection connection = new WatchConnection(this, endpoint);
        connection.open(wire::watch);
        return connection;
    }

    /** Returns a node that the search has not asked and that has not just failed. Prefers nodes that do not lag. */
    private @Nullable String notAsked(NodeSearch search) {
        return Stream.concat(view.good().stream(), view.endpoints().stream())
                .filter(other -> !search.hasAsked(other) && !view.isAvoided(other))
                .findFirst()
                .orElse(null);
    }

    private void placeLater(List<ClientSubscription> waiting, int failures) {
        context.timer(() -> waiting.forEach(this::place)).start(BACKOFF.millis(failures, context.random()));
    }

    void forget(WatchConnection closed) {
        connections.remove(closed.endpoint, closed);
    }

    // ---- replies

    void received(WatchConnection from, V1.WatchReply reply) {
        if (!view.accepts(from.endpoint, reply.getClusterId())) {
            lose(from, "it belongs to another cluster of the same name");
            return;
        }
        if (from.state() == NodeStream.State.CLOSED) {
            return; // the client has just moved to this node's cluster, and asks again
        }
        if (!from.isOpen()) {
            failures = 0;
            view.answered(from.endpoint);
        }
        from.heard();
        try {
            switch (reply.getKindCase()) {
                case STARTED -> started(from, reply.getStarted());
                case STATE -> state(from, reply.getState());
                case EVENTS -> events(from, reply.getEvents());
                case PROGRESS -> progress(from, reply.getProgress());
                case ENDED -> ended(from, reply.getEnded());
                case KIND_NOT_SET -> {
                    // a message type from a newer version
                }
            }
        } catch (IllegalArgumentException e) {
            log.error("this version of the client can't read what {} sent", from.endpoint, e);
            lose(from, "unreadable: " + e.getMessage());
        }
    }

    private static void started(WatchConnection from, V1.Started message) {
        ClientSubscription watch = from.watch(message.getWatch());
        if (watch != null) {
            watch.accepted(message.getAfter());
        }
    }

    private void state(WatchConnection from, V1.State message) {
        ClientSubscription watch = from.watch(message.getWatch());
        if (watch == null) {
            return;
        }
        if (watch.position() instanceof Position.NeedsState needed && message.getRevision() < needed.atLeast()) {
            placeLater(List.of(watch), watch.leave(from.endpoint + " is behind the watch"));
            return;
        }
        List<ElementView> elements = new ArrayList<>(message.getElementsCount());
        long bytes = 0;
        for (V1.Element element : message.getElementsList()) {
            elements.add(CommonCodec.decode(element));
            bytes += element.getSerializedSize();
        }
        Revision at = new Revision(message.getRevision());
        RevisionPart locks = RevisionPart.decode(watch.spec.getNamespace(), at, message.getLocksList());
        watch.state(new WatchState(at, elements, locks.events), bytes + locks.bytes, message.getLast());
    }

    private void events(WatchConnection from, V1.Events message) {
        Revision revision = new Revision(message.getRevision());
        RevisionPart part = null;
        for (long id : message.getWatchesList()) {
            ClientSubscription watch = from.watch(id);
            if (watch == null) {
                continue;
            }
            if (watch.mustPause()) {
                watch.leave(
                        "its listener is slow, and the events that wait for all listeners fill their share of the heap");
                watch.whenProcessed(() -> place(watch));
                continue;
            }
            if (part == null) { // decode once for all watches: a frame covers one namespace
                part = RevisionPart.decode(watch.spec.getNamespace(), revision, message.getEventsList());
            }
            watch.events(revision, part, message.getLast());
        }
    }

    /** Also moves each watch that another node may serve, if this node lags, or the own instance has its events sooner. */
    private void progress(WatchConnection from, V1.Progress message) {
        view.membersAre(message.getMembersList());
        Set<Long> behind = Set.copyOf(message.getBehindList());
        from.watches().forEach(watch -> watch.progress(message.getRevision(), behind));
        if (view.lagsAt(from.endpoint, message.getRevision())) {
            List<String> others = view.good();
            for (ClientSubscription watch : from.watches()) {
                if (!others.stream().allMatch(watch.search::hasAsked)) {
                    log.info(
                            "{} is more than a second behind the leader; moving a watch to another node",
                            from.endpoint);
                    watch.leave(from.endpoint + " lags");
                    place(watch);
                }
            }
        } else if (view.hasGoodEarlyInstance() && !from.endpoint.equals(view.earlyInstance()) && behind.isEmpty()) {
            for (ClientSubscription watch : from.watches()) {
                if (watch.phase() == Phase.SERVED
                        && !watch.search.hasAsked(Objects.requireNonNull(view.earlyInstance()))) {
                    watch.leave("this process has its events sooner");
                    place(watch);
                }
            }
        }
    }

    private void ended(WatchConnection from, V1.Ended message) {
        ClientSubscription watch = from.watch(message.getWatch());
        if (watch == null) {
            return;
        }
        Refused why = ResultCodec.decode(message.getRefused());
        if (isFinal(watch, why.code())) {
            end(watch, Errors.of(why));
            return;
        }
        log.debug("{} does not serve {}: {}", from.endpoint, watch.description, why.message());
        view.membersAre(message.getMembersList());
        int failed = watch.leave(from.endpoint + ": " + why.message());
        if (why.code() == ErrorCode.UNAVAILABLE) {
            view.failed(from.endpoint); // the node is behind the client; try another
        } else if (!isPassing(why.code())) {
            watch.search.refused(from.endpoint, why);
        }
        if (why.code() == ErrorCode.COMPACTED && watch.position() instanceof Position.After) {
            place(watch); // no pause: the history of the other nodes moves on
        } else {
            placeLater(List.of(watch), failed);
        }
        if (why.code() == ErrorCode.UNAVAILABLE && view.isTimeToRebalance(from.endpoint)) {
            context.lock().later(() -> wire.replaceConnection(from.endpoint));
            lose(from, why.message());
        }
    }

    /**
     * Whether one node's word ends the watch. A node that serves the watch has found the drop or the revocation in the
     * log, after the watch's position. A node that refuses to resume a watch may only lag.
     */
    private static boolean isFinal(ClientSubscription watch, ErrorCode code) {
        if (!watch.hasStarted()) {
            return code != ErrorCode.COMPACTED && !isPassing(code);
        }
        return watch.phase() == Phase.SERVED
                && (code == ErrorCode.NO_SUCH_NAMESPACE || code == ErrorCode.PERMISSION_DENIED);
    }

    private static boolean isPassing(ErrorCode code) {
        return code == ErrorCode.VIEW_EXPIRED || code.isRetryable();
    }

    // ---- failures

    private void lose(WatchConnection gone, String why) {
        lose(gone, new StreamFailure(StreamFailure.Kind.UNREACHABLE, why));
    }

    /** Closes a lost connection and resumes its watches on another node. */
    void lose(WatchConnection gone, StreamFailure why) {
        log.debug("lost {}: {}", gone.endpoint, why.message());
        boolean neverAnswered = !gone.isOpen();
        gone.close();
        view.failed(gone.endpoint, why);
        WhatnotException refusal = view.refusal(Outcome.NOT_APPLIED);
        List<ClientSubscription> displaced = gone.watches();
        for (ClientSubscription watch : displaced) {
            watch.leave(gone.endpoint + ": " + why.message());
            if (refusal != null && !watch.hasStarted()) {
                end(watch, refusal);
            } else if (neverAnswered) {
                watch.search.neverAnswered(gone.endpoint);
            }
        }
        placeLater(displaced, failures++);
    }

    private void newCluster() {
        List.copyOf(connections.values()).forEach(WatchConnection::close);
        List<ClientSubscription> all = List.copyOf(watches);
        all.forEach(ClientSubscription::newCluster);
        preferred = null;
        placeLater(all, 0); // when the rest of the client has forgotten the old revisions too
    }

    private void sweep() {
        for (WatchConnection connection : List.copyOf(connections.values())) {
            if (connection.isSilent()) {
                lose(connection, "no answer");
                context.lock().later(() -> wire.replaceConnection(connection.endpoint));
                afterSilence = true;
            }
        }
        watches.forEach(ClientSubscription::checkHealth);
        if (!watches.isEmpty() || !connections.isEmpty()) {
            sweeper.start(SWEEP_MILLIS);
        }
    }
}
