package io.whatnot.core.grpc;

import com.google.protobuf.ByteString;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a client to one server. It connects with the first call, and again with the first call after the connection has
 * ended, each time with a new lookup of the name. A call is never repeated. All public methods are for any thread, and none blocks.
 */
public final class GrpcChannel implements AutoCloseable {
    static final Status CLOSED =
            new Status(Code.UNAVAILABLE, "the channel is closed", new IOException("the channel is closed"));

    /** The time that an attempt to connect gets before another replaces it. Doubles while attempts get no answer. */
    static final long ATTEMPT_MILLIS_MIN = 1_000;

    static final long ATTEMPT_MILLIS_MAX = 4_000;

    /** So soon after a failed attempt, a call fails in the same way. It is short, because the callers have their own back-off. */
    static final long BACKOFF_MILLIS_MIN = 25;

    static final long BACKOFF_MILLIS_MAX = 200;

    /** A channel without a connection is abandoned when it has had no new call for this time. */
    static final long ABANDONED_MILLIS = 60_000;

    static final long MEND_MILLIS = 5_000;

    private static final long KEEP_MILLIS = 10_000;

    /** Every server refuses this method on its event loop, without credentials. It would limit pings, and a proxy would answer them. */
    static final String NO_METHOD = "/grpc.Probe/Probe";

    /** After these, the server may be a stranger at the former address of the right one. */
    private static final Set<Code> REFUSALS =
            Set.of(Code.FAILED_PRECONDITION, Code.UNIMPLEMENTED, Code.PERMISSION_DENIED, Code.UNAUTHENTICATED);

    /**
     * How the connections are made.
     *
     * @param sockets makes sockets that fit the loop
     * @param resolver runs the lookups of names, which block
     * @param settings further settings of HTTP/2, which a server ignores if it does not know them
     */
    public record Options(
            EventLoop loop,
            Supplier<? extends Channel> sockets,
            Executor resolver,
            @Nullable TlsContext tls,
            ConnectionLimits limits,
            Map<Character, Long> settings,
            LongSupplier nanoTime) {
        public Options(
                EventLoop loop,
                Supplier<? extends Channel> sockets,
                Executor resolver,
                @Nullable TlsContext tls,
                ConnectionLimits limits,
                Map<Character, Long> settings) {
            this(loop, sockets, resolver, tls, limits, settings, System::nanoTime);
        }
    }

    /** The connection for new calls. */
    private final class Current {
        final Connection connection;
        final long openedNanos = nanoTime.getAsLong();
        final @Nullable SilenceCheck check;
        final long attemptMillis;
        final long backoffMillis;
        boolean wasRefused;

        Current(Connection connection, long attemptMillis, long backoffMillis) {
            this.connection = connection;
            this.attemptMillis = attemptMillis;
            this.backoffMillis = backoffMillis;
            this.check = foundDead == null ? null : new SilenceCheck(GrpcChannel.this, connection);
        }
    }

    private final String name;
    private final Options options;
    private final Function<Boolean, Connection> connect;
    private final LongSupplier nanoTime;

    /** The connections that may still be open: the current one, replaced ones, and a spare. */
    private final List<Connection> opened = new CopyOnWriteArrayList<>();

    /** The calls whose listeners have yet to learn of their end. */
    private final Set<ClientCall> calls = ConcurrentHashMap.newKeySet();

    private @Nullable Future<?> mending;
    private volatile @Nullable Runnable foundDead;
    private volatile @Nullable Current current;
    private volatile long usedNanos;
    private volatile boolean isClosed;

    /** The host is a name or an address. One of IPv6 has its brackets. */
    public GrpcChannel(String host, int port, Options options) {
        this(host + ":" + port, options, shuffles -> new ClientConnection(host, port, options).connect(shuffles));
    }

    GrpcChannel(String name, Options options, Function<Boolean, Connection> connect) {
        this.name = name;
        this.options = options;
        this.connect = connect;
        this.nanoTime = options.nanoTime;
        this.usedNanos = nanoTime.getAsLong();
    }

    /**
     * Makes this channel replace a dead connection by itself, and fail the calls on it; see {@link SilenceCheck}. Call it before the
     * first call. Otherwise the user must notice silence, and call {@link #replaceConnection}.
     *
     * @param replaced called after each replacement
     */
    public GrpcChannel checkingSilence(Runnable replaced) {
        foundDead = replaced;
        return this;
    }

    /** Returns a call that has yet to be {@linkplain ClientCall#start started}. */
    public ClientCall newCall(String path, Call.Listener listener) {
        usedNanos = nanoTime.getAsLong();
        return add(path, listener);
    }

    private ClientCall add(String path, Call.Listener listener) {
        ClientCall call = new ClientCall(this, path, listener);
        calls.add(call);
        return call;
    }

    /** Connects ahead of the need, or keeps the connection from being closed as idle. Most calls cost nothing. */
    public void keepConnection() {
        Current now = current;
        if (now == null || now.connection.state() != Connection.State.READY || millisSince(usedNanos) >= KEEP_MILLIS) {
            usedNanos = nanoTime.getAsLong();
            later(() -> probe(use().connection, KEEP_MILLIS, _ -> {}));
        }
    }

    /**
     * Makes later calls use a new connection. Open calls stay on the old one, which closes when they have ended. A recent attempt
     * to connect is kept: otherwise a handshake that is slower than the caller's patience would never end.
     */
    public void replaceConnection() {
        later(() -> {
            Current last = current;
            Connection.State state = last == null ? Connection.State.CLOSED : last.connection.state();
            if (last != null && state == Connection.State.READY) {
                last.connection.retire();
            } else if (last != null
                    && state == Connection.State.CONNECTING
                    && millisSince(last.openedNanos) >= last.attemptMillis) {
                last.connection.retire();
                current = new Current(open(), Math.min(2 * last.attemptMillis, ATTEMPT_MILLIS_MAX), BACKOFF_MILLIS_MIN);
            }
        });
    }

    /** Tests the connection, if there is one, and runs the action if the server does not answer in time. */
    public void ifSilent(long millis, Runnable action) {
        Current now = current;
        if (now != null && !now.connection.state().isOver()) {
            later(() -> probe(now.connection, millis, code -> {
                if (code == Code.DEADLINE_EXCEEDED) {
                    action.run();
                }
            }));
        }
    }

    /** Makes a channel that checks silence test its connection now, although no call waits for an answer. */
    public void suspect() {
        later(() -> {
            Current now = current;
            if (now != null && now.check != null && !now.connection.state().isOver()) {
                now.check.suspect();
            }
        });
    }

    /** Whether the channel has no connection, and nobody has asked for one lately: its server may have left for ever. */
    public boolean isAbandoned() {
        return millisSince(usedNanos) >= ABANDONED_MILLIS && hasNoConnection();
    }

    /** Closes all connections, which ends their calls. Later calls fail. */
    @Override
    public void close() {
        isClosed = true;
        GrpcConnection.later(loop(), () -> opened.forEach(connection -> connection.close(CLOSED)));
    }

    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public String toString() {
        return name;
    }

    // ---- for the calls and the check, on the event loop

    EventLoop loop() {
        return options.loop();
    }

    int messageBytesMax() {
        return options.limits().messageBytesMax();
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - nanos);
    }

    /** After the changes that were asked for earlier, such as a replacement. */
    void start(ClientCall call) {
        boolean isQueued = GrpcConnection.later(
                loop(),
                () -> call.guarded(() -> {
                    if (isClosed) {
                        call.fail(CLOSED);
                    } else if (call.wantsMessage()) {
                        Current now = use();
                        call.runOn(now.connection, now.check);
                    }
                }));
        if (!isQueued) {
            call.fail(CLOSED);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    void ended(ClientCall call, Connection connection, Status status) {
        Current now = current;
        if (now != null && now.connection == connection && !call.path().equals(NO_METHOD)) {
            now.wasRefused |= REFUSALS.contains(status.code());
        }
    }

    private Current use() {
        Current last = current;
        long backoffMillis = BACKOFF_MILLIS_MIN;
        if (last != null) {
            long age = millisSince(last.openedNanos);
            boolean stays = switch (last.connection.state()) {
                case CONNECTING, READY -> !last.wasRefused || age < ATTEMPT_MILLIS_MIN;
                case FAILED -> age < last.backoffMillis;
                case RETIRED, CLOSED -> false;
            };
            if (stays) {
                return last;
            } else if (last.connection.state() == Connection.State.FAILED) {
                backoffMillis = Math.min(2 * last.backoffMillis, BACKOFF_MILLIS_MAX);
            }
            last.connection.retire();
        }
        Current next = new Current(open(), ATTEMPT_MILLIS_MIN, backoffMillis);
        current = next;
        return next;
    }

    boolean knows(ClientCall call) {
        return calls.contains(call);
    }

    void forget(ClientCall call) {
        calls.remove(call);
    }

    /**
     * A full heap of the application can drop any task of the event loop, and with it the news that a socket or a call has ended.
     * The owner of that call would wait for ever. So this looks at them from time to time, and needs no memory to run again.
     */
    private void mend() {
        try {
            opened.forEach(Connection::mend);
            calls.forEach(call -> call.guarded(call::mend));
            if (calls.isEmpty() && hasNoConnection()) {
                Objects.requireNonNull(mending).cancel(false);
                mending = null;
            }
        } catch (OutOfMemoryError stillFull) {
            // The next run continues.
        }
    }

    private boolean hasNoConnection() {
        return opened.stream().allMatch(connection -> connection.state().isOver());
    }

    Connection open() {
        if (mending == null) {
            mending = loop().scheduleWithFixedDelay(this::mend, MEND_MILLIS, MEND_MILLIS, TimeUnit.MILLISECONDS);
        }
        Connection connection = connect.apply(current != null);
        opened.removeIf(old -> old.state().isOver());
        opened.add(connection);
        return connection;
    }

    /**
     * Calls a method that no server has.
     *
     * @param millis 0 for no deadline
     * @param then gets {@code UNIMPLEMENTED} if the server has answered
     */
    void probe(Connection connection, long millis, Consumer<Code> then) {
        ClientCall call = add(NO_METHOD, new Call.Listener() {
            @Override
            public void message(ByteString message) {}

            @Override
            public void closed(Status status) {
                then.accept(status.code());
            }
        });
        if (millis > 0) {
            call.expireIn(millis);
        }
        call.halfClose();
        call.runOn(connection, null);
    }

    @SuppressWarnings("ReferenceEquality")
    void replaceDead(Connection dead, Connection spare) {
        dead.close(ClientConnection.statusOf(new IOException("the connection is silent")));
        Current now = current;
        if (now != null && now.connection == dead) {
            current = new Current(spare, ATTEMPT_MILLIS_MIN, BACKOFF_MILLIS_MIN);
            Objects.requireNonNull(foundDead).run();
        } else {
            spare.close(CLOSED);
        }
    }

    /** The task is dropped if the channel is closed by then. */
    void schedule(long millis, Runnable task) {
        if (!isClosed) {
            loop().schedule(() -> unlessClosed(task), millis, TimeUnit.MILLISECONDS);
        }
    }

    private void later(Runnable task) {
        GrpcConnection.later(loop(), () -> unlessClosed(task));
    }

    private void unlessClosed(Runnable task) {
        if (!isClosed) {
            task.run();
        }
    }
}
