package io.whatnot.core.grpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tries the addresses of a host in turn. It is ready when a server has sent its settings, and only then opens streams. */
final class ClientConnection implements Connection {
    /** Longer than a lookup of the name, or an attempt at one address, can take. */
    private static final int MENDS_WITHOUT_PROGRESS_MAX = (int) (60_000 / GrpcChannel.MEND_MILLIS);

    private final String host;
    private final int port;
    private final GrpcChannel.Options options;
    private final Queue<InetAddress> addresses = new ArrayDeque<>();
    private final Set<ClientCall> calls = new LinkedHashSet<>();

    /** The calls that have no stream yet. */
    private final Set<ClientCall> waiting = new LinkedHashSet<>();

    private volatile State state = State.CONNECTING;
    private int mendsWithoutProgress;
    private @Nullable Channel socket;
    private @Nullable ClientHandler http2;

    /** The first failure of the socket, which tells the most. */
    private @Nullable Status failure;

    /** @param host an IPv6 address has its brackets */
    ClientConnection(String host, int port, GrpcChannel.Options options) {
        this.host = host;
        this.port = port;
        this.options = options;
    }

    /** @param shuffles whether an earlier connection may have waited at the first address, which answers nothing */
    ClientConnection connect(boolean shuffles) {
        try {
            if (host.startsWith("[") || NetUtil.isValidIpV4Address(host)) {
                resolve(false); // it needs no name server
            } else {
                options.resolver().execute(() -> resolve(shuffles));
            }
        } catch (RuntimeException | OutOfMemoryError noThread) {
            close(statusOf(noThread));
        }
        return this;
    }

    private void resolve(boolean shuffles) {
        try {
            List<InetAddress> found = Arrays.asList(InetAddress.getAllByName(host));
            if (shuffles) {
                Collections.shuffle(found);
            }
            GrpcConnection.later(options.loop(), () -> {
                addresses.addAll(found);
                tryNextAddress();
            });
        } catch (UnknownHostException | RuntimeException e) {
            GrpcConnection.later(options.loop(), () -> close(statusOf(e)));
        }
    }

    private void tryNextAddress() {
        if (state.isOver()) {
            return;
        }
        failure = null;
        mendsWithoutProgress = 0;
        try {
            Channel next = options.sockets().get();
            socket = next;
            options.loop().register(next);
            ChannelFuture connected = next.connect(new InetSocketAddress(addresses.remove(), port));
            connected.addListener(_ -> greet(next, connected.cause()));
            next.closeFuture().addListener(_ -> GrpcConnection.later(options.loop(), this::leaveSocketIfClosed));
        } catch (RuntimeException | OutOfMemoryError noSocket) {
            close(statusOf(noSocket));
        }
    }

    private void greet(Channel connected, @Nullable Throwable refusal) {
        if (refusal != null) {
            abandon(connected, refusal);
            return;
        }
        try {
            if (options.tls() != null) {
                String name = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
                options.tls().secure(connected, name, port, cause -> failed(connected, cause));
            }
            ClientHandler.addTo(connected, options, this);
        } catch (RuntimeException | Error e) {
            abandon(connected, e);
        }
    }

    private void abandon(Channel attempt, Throwable cause) {
        failed(attempt, cause);
        attempt.close();
    }

    private void leaveSocketIfClosed() {
        if (socket == null || socket.isOpen()) {
            return;
        }
        if (http2 == null && !addresses.isEmpty()) {
            tryNextAddress();
        } else {
            close(failure());
        }
    }

    // ---- from the socket

    /** The server has sent settings. It may do so again, and raise its limit on calls. */
    void greeted(ClientHandler handler) {
        http2 = handler;
        if (state == State.CONNECTING) {
            state = State.READY;
        }
        GrpcConnection.later(options.loop(), this::openStreams);
    }

    @SuppressWarnings("ReferenceEquality")
    void failed(Channel failed, Throwable cause) {
        if (failure == null && failed == socket) {
            failure = statusOf(cause);
        }
    }

    void refusesCalls() {
        retire();
        List.copyOf(waiting).forEach(call -> call.fail(failure()));
    }

    static Status statusOf(Throwable cause) {
        boolean isBreach = cause instanceof Http2Exception && !(cause.getCause() instanceof IOException);
        return new Status(isBreach ? Code.INTERNAL : Code.UNAVAILABLE, "the connection has failed", cause);
    }

    // ---- from the channel and its calls

    @Override
    public State state() {
        return state;
    }

    @Override
    public Status failure() {
        return failure != null ? failure : statusOf(new ClosedChannelException());
    }

    @Override
    public void start(ClientCall call) {
        if (state.isOver() || (http2 != null && http2.connection().goAwayReceived())) {
            call.fail(failure());
        } else {
            calls.add(call);
            waiting.add(call);
            openStreams();
        }
    }

    void openStreams() {
        ClientHandler handler = http2;
        while (handler != null && !waiting.isEmpty() && handler.hasRoom()) {
            ClientCall call = waiting.iterator().next();
            if (call.wantsMessage()) {
                String authority = host.replace("%", "%25") + ":" + port;
                call.guarded(() ->
                        handler.open(call, call.headers(options.tls() == null ? "http" : "https", authority)));
            }
            waiting.remove(call);
        }
    }

    @Override
    public void ended(ClientCall call, @Nullable Http2Stream stream) {
        calls.remove(call);
        waiting.remove(call);
        if (http2 != null && stream != null && stream.state() != Http2Stream.State.CLOSED) {
            http2.reset(stream, Http2Error.CANCEL);
        }
        closeIfDone();
    }

    @Override
    public void mend() {
        if (state.isOver()) {
            closeSocket();
        } else if (http2 == null && ++mendsWithoutProgress > MENDS_WITHOUT_PROGRESS_MAX) {
            close(statusOf(new ConnectException("no connection in time")));
        } else {
            leaveSocketIfClosed();
            openStreams();
        }
    }

    @Override
    public void retire() {
        if (!state.isOver()) {
            state = State.RETIRED;
            closeIfDone();
        }
    }

    private void closeIfDone() {
        if (state == State.RETIRED && calls.isEmpty()) {
            close(failure());
        }
    }

    @Override
    public void close(Status why) {
        if (state.isOver()) {
            return;
        }
        state = http2 == null ? State.FAILED : State.CLOSED;
        failure = why;
        waiting.clear();
        List.copyOf(calls).forEach(call -> call.fail(why));
        closeSocket();
    }

    private void closeSocket() {
        if (socket != null && socket.isRegistered() && socket.isOpen()) {
            socket.close();
        }
    }
}
