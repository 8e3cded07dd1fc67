package io.whatnot.core.wire;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.whatnot.core.time.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A channel to one node whose connection can be replaced.
 *
 * <p>A gRPC channel keeps its connection until the kernel or a keep-alive gives up on it. It also keeps the address of
 * a name for 30 s, and refuses all calls for ever after an unexpected exception, such as a lack of threads. A new gRPC
 * channel cures all three, so each connection here is a gRPC channel of its own.
 */
public final class NodeChannel extends Channel implements AutoCloseable {
    /** The keep-alive time and timeout of all channels: gRPC's minimum. Nodes of all releases permit a ping a second. */
    public static final long KEEP_ALIVE_SECONDS = 10;

    /** The time that an attempt to connect gets before another replaces it. Doubles while attempts get no answer. */
    static final long ATTEMPT_MILLIS_MIN = 1_000;

    static final long ATTEMPT_MILLIS_MAX = 4_000;

    /** A channel without a connection is abandoned when it has had no new call for this time. */
    static final long ABANDONED_MILLIS = 60_000;

    /**
     * @param attemptMillis how long the connection is kept while it has not been established
     * @param refused whether the other side has refused a call. It may be a stranger at the node's former address
     */
    private record Connection(
            ManagedChannel channel,
            @Nullable SilenceCheck check,
            long openedNanos,
            long attemptMillis,
            AtomicBoolean refused) {}

    private record Checking(Scheduler scheduler, Runnable foundDead) {}

    private final Supplier<ManagedChannel> connect;
    private final LongSupplier nanoTime;
    private final @Nullable Checking checking;
    /** The channels that may still have a connection: the current one, replaced ones, and a spare. */
    private final List<ManagedChannel> opened = new ArrayList<>();

    private Connection current;
    private boolean closed;
    private volatile long usedNanos;

    private NodeChannel(Supplier<ManagedChannel> connect, LongSupplier nanoTime, @Nullable Checking checking) {
        this.connect = connect;
        this.nanoTime = nanoTime;
        this.checking = checking;
        this.usedNanos = nanoTime.getAsLong();
        this.current = connection(open(), ATTEMPT_MILLIS_MIN);
    }

    /** Returns a channel whose user notices silence, and then calls {@link #replaceConnection}. */
    static NodeChannel unchecked(Supplier<ManagedChannel> connect, LongSupplier nanoTime) {
        return new NodeChannel(connect, nanoTime, null);
    }

    /**
     * Returns a channel that replaces a dead connection by itself, and fails the calls on it; see {@link SilenceCheck}.
     *
     * @param scheduler runs its tasks one at a time
     * @param foundDead called after a dead connection was replaced
     */
    public static NodeChannel checked(Supplier<ManagedChannel> connect, Scheduler scheduler, Runnable foundDead) {
        return new NodeChannel(connect, scheduler::nanoTime, new Checking(scheduler, foundDead));
    }

    /**
     * Creates a call. If the last attempt to connect has failed, tries again without gRPC's backoff. After a failure or
     * a refusal, looks up the name again, at most once a second.
     */
    @Override
    public <Q, P> ClientCall<Q, P> newCall(MethodDescriptor<Q, P> method, CallOptions options) {
        Connection now = use();
        ClientCall<Q, P> call = notingRefusal(now.channel.newCall(method, options), now.refused);
        return now.check == null ? call : now.check.observed(call);
    }

    /** Connects ahead of the need, or keeps the connection from being closed as idle. Most calls cost nothing. */
    void keepConnection() {
        if (TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong() - usedNanos) >= KEEP_ALIVE_SECONDS
                || current().channel.getState(false) != ConnectivityState.READY) {
            // Not by newCall, which would take the answer for a refusal.
            Probe.send(
                    use().channel,
                    CallOptions.DEFAULT.withDeadlineAfter(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS),
                    outcome -> {});
        }
    }

    private Connection use() {
        usedNanos = nanoTime.getAsLong();
        Connection last = current();
        if (last.refused.get() || last.channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            if (ageMillis(last) >= ATTEMPT_MILLIS_MIN) {
                retire(last, ATTEMPT_MILLIS_MIN);
            } else {
                last.channel.resetConnectBackoff();
            }
        }
        return current();
    }

    private static <Q, P> ClientCall<Q, P> notingRefusal(ClientCall<Q, P> call, AtomicBoolean refused) {
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<P> listener, Metadata headers) {
                Listener<P> noting = new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        StreamFailure.Kind kind = GrpcFailures.kind(status.getCode());
                        if (kind == StreamFailure.Kind.REFUSED || kind == StreamFailure.Kind.UNAUTHENTICATED) {
                            refused.set(true);
                        }
                        super.onClose(status, trailers);
                    }
                };
                super.start(noting, headers);
            }
        };
    }

    @Override
    public String authority() {
        return current().channel.authority();
    }

    /**
     * Makes later calls use a new connection. Open calls stay on the old one, which closes when they have ended. A
     * recent attempt to connect is kept: otherwise a handshake that is slower than the caller's patience would never end.
     */
    void replaceConnection() {
        Connection last = current();
        switch (last.channel.getState(false)) {
            case READY -> retire(last, ATTEMPT_MILLIS_MIN);
            case CONNECTING -> {
                if (ageMillis(last) >= last.attemptMillis) {
                    retire(last, Math.min(2 * last.attemptMillis, ATTEMPT_MILLIS_MAX));
                }
            }
            case IDLE, TRANSIENT_FAILURE, SHUTDOWN -> {} // there is no connection
        }
    }

    /** Tests the connection, if there is one, and runs the action if the node does not answer in time. */
    void ifSilent(long millis, Runnable action) {
        if (!isIdle()) {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
            Probe.send(current().channel, options, outcome -> {
                if (outcome == Probe.Outcome.SILENT) {
                    action.run();
                }
            });
        }
    }

    /** Makes a checked channel test its connection now, although no call waits for an answer. */
    public void suspect() {
        SilenceCheck check = current().check;
        if (check != null && !isIdle()) {
            check.suspect();
        }
    }

    /** Whether the channel has no connection, and nobody has asked for one lately: its node may have left for ever. */
    public synchronized boolean isAbandoned() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - usedNanos) >= ABANDONED_MILLIS
                && opened.stream().allMatch(channel -> switch (channel.getState(false)) {
                    case IDLE, TRANSIENT_FAILURE -> true;
                    case CONNECTING, READY -> false;
                    case SHUTDOWN -> channel.isTerminated();
                });
    }

    /** Closes all connections, which ends their calls. Later calls fail. */
    @Override
    public void close() {
        List<ManagedChannel> all;
        synchronized (this) {
            closed = true;
            all = List.copyOf(opened);
        }
        Leftovers.runWithoutThreadLocals(() -> all.forEach(ManagedChannel::shutdownNow));
    }

    private synchronized Connection current() {
        return current;
    }

    private boolean isIdle() {
        return current().channel.getState(false) == ConnectivityState.IDLE;
    }

    private long ageMillis(Connection connection) {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - connection.openedNanos);
    }

    private void retire(Connection old, long attemptMillis) {
        synchronized (this) {
            if (closed || !current.equals(old)) {
                return;
            }
            current = connection(open(), attemptMillis);
        }
        Leftovers.withoutThreadLocals(old.channel::shutdown); // outside the lock, because gRPC may call listeners
    }

    /** Opens a gRPC channel that {@link #close} closes. It connects with its first call. */
    private synchronized ManagedChannel open() {
        ManagedChannel channel = Leftovers.withoutThreadLocals(connect);
        opened.removeIf(ManagedChannel::isTerminated);
        opened.add(channel);
        return closed ? channel.shutdownNow() : channel;
    }

    private Connection connection(ManagedChannel channel, long attemptMillis) {
        SilenceCheck check = checking == null
                ? null
                : new SilenceCheck(
                        channel, checking.scheduler, this::open, spare -> replaceDead(channel, spare, checking));
        return new Connection(channel, check, nanoTime.getAsLong(), attemptMillis, new AtomicBoolean());
    }

    private void replaceDead(ManagedChannel dead, ManagedChannel spare, Checking by) {
        boolean isCurrent;
        synchronized (this) {
            isCurrent = current.channel.equals(dead);
            if (isCurrent) {
                current = connection(spare, ATTEMPT_MILLIS_MIN);
            }
        }
        dead.shutdownNow();
        if (isCurrent) {
            by.foundDead.run();
        } else {
            spare.shutdownNow();
        }
    }
}
