package io.whatnot.node.port.etcd.connection;

import com.google.protobuf.Message;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.UnreadBytes;
import io.whatnot.node.net.MemoryBudget;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection and its open calls. It belongs to its event loop, unless a method says otherwise. One tick a
 * second looks after all time limits, so that a call needs no timer.
 */
public final class Connection implements UnreadBytes.Client {
    /** The most open calls. More than all waiting locks of a node, so that their connection can still unlock. */
    public static final int CALLS_MAX = 16_384;

    /** The largest request. Methods refuse smaller ones too, with etcd's text for that. */
    public static final int MESSAGE_BYTES_MAX = 2 << 20;

    /** The memory of a call, with a small request and a small reply. */
    static final int CALL_BYTES = 2 << 10;

    /** Messages up to this size are covered by {@link #CALL_BYTES}. */
    public static final int SMALL_BYTES = 1 << 10;

    /** With this many unread bytes, the streams of a connection wait. */
    private static final long ROOM_BYTES = 8 << 20;

    /** Enough for some logins at once. */
    private static final long STRANGER_BYTES_MAX = 64 << 10;

    private static final EtcdError STOPPED = EtcdError.ofEtcd(Code.UNAVAILABLE, "server stopped");

    final Connections all;
    final long id;
    final Credentials credentials;
    final MemoryBudget.Share replies;

    private final MemoryBudget.Share requests;
    private final Channel channel;
    private final InetSocketAddress remote;
    private final Output output;
    private final Set<OpenCall<?>> calls = new LinkedHashSet<>();
    private final Future<?> ticks;
    private Runnable stopping = () -> {};
    private boolean isClosed;
    private volatile boolean isRoomWanted;
    private volatile long overdueBytes;

    Connection(Connections all, long id, Channel channel, @Nullable SSLSession tls) {
        this.all = all;
        this.id = id;
        this.channel = channel;
        this.remote = (InetSocketAddress) channel.remoteAddress();
        this.credentials = new Credentials(all.node, remote.getAddress(), tls);
        this.requests = all.requests.share();
        this.replies = all.replies.share();
        this.output = new Output(this);
        channel.pipeline().addFirst(output);
        this.ticks = channel.eventLoop().scheduleWithFixedDelay(this::tick, 1, 1, TimeUnit.SECONDS);
    }

    /**
     * Admits a call. The transport then calls {@link OpenCall#start}.
     *
     * @param token the call's token; null if it has none
     */
    public <Q extends Message> OpenCall<Q> open(
            EtcdMethod<Q> method, @Nullable String token, boolean needsLeader, CallTransport transport)
            throws RefusedCall {
        try {
            return admit(method, token, needsLeader, transport);
        } catch (RefusedCall refused) {
            all.outcomes.count(method, refused.error().code());
            throw refused;
        }
    }

    private <Q extends Message> OpenCall<Q> admit(
            EtcdMethod<Q> method, @Nullable String token, boolean needsLeader, CallTransport transport)
            throws RefusedCall {
        Peer peer = credentials.identify(token, method.needsCredentials());
        if (calls.size() >= CALLS_MAX) {
            all.overLimit(remote, "it has " + CALLS_MAX + " open calls on one connection");
            throw new RefusedCall(EtcdError.TOO_MANY_REQUESTS);
        }
        reserve(CALL_BYTES);
        OpenCall<Q> call = new OpenCall<>(this, method, peer, needsLeader, transport);
        calls.add(call);
        all.callsBegun.increment();
        return call;
    }

    /** Takes memory for requests, also for parts of them. Give it back with {@link #release}. */
    public void reserve(long bytes) throws RefusedCall {
        if (credentials.isStranger() && (requests.held() + bytes > STRANGER_BYTES_MAX || all.requests.isScarce())) {
            all.overLimit(remote, "it has not logged in, and sends too much for that");
            throw new RefusedCall(EtcdError.TOO_MANY_REQUESTS);
        }
        if (!requests.tryTake(bytes)) {
            all.overLimit(
                    remote,
                    "its " + calls.size() + " open calls have " + requests.held() + " bytes, and those of all clients "
                            + all.requests.used() + ". Let it send less at once, or give the node more heap");
            throw new RefusedCall(EtcdError.TOO_MANY_REQUESTS);
        }
    }

    public void release(long bytes) {
        requests.release(bytes);
    }

    /** Runs a task that handles all requests of one read of the socket. They go to the log or the leader together. */
    public void gather(Runnable requests) {
        all.node.engine().gather(requests);
    }

    void remove(OpenCall<?> call) {
        if (calls.remove(call)) {
            all.callsEnded.increment();
        }
    }

    InetSocketAddress remote() {
        return remote;
    }

    boolean inEventLoop() {
        return channel.eventLoop().inEventLoop();
    }

    /** For any thread. Returns false if the node has stopped, and the task will never run. */
    boolean execute(Runnable task) {
        try {
            channel.eventLoop().execute(task);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    /** For any thread. After false, the calls that wait for room are notified when there is some. */
    boolean hasRoom() {
        if (isBelowLimits()) {
            return true;
        }
        isRoomWanted = true;
        return isBelowLimits(); // the event loop may have made room before it saw the wish
    }

    private boolean isBelowLimits() {
        return replies.held() < ROOM_BYTES && replies.fits(0);
    }

    void offerRoom() {
        if (isRoomWanted && isBelowLimits()) {
            isRoomWanted = false;
            List.copyOf(calls).forEach(OpenCall::offerRoom);
        }
    }

    void tick() {
        if (isClosed) {
            List.copyOf(calls).forEach(call -> call.tick(false));
            stopTicksIfDone();
            return;
        }
        credentials.forget();
        if (credentials.hasCertificateExpired()) {
            close();
            return;
        }
        boolean isReading = output.hasReadSinceLastTick(channel);
        long overdue = 0;
        for (OpenCall<?> call : List.copyOf(calls)) {
            overdue += call.tick(isReading);
        }
        overdueBytes = overdue;
        all.node.engine().unread().sentTo(this);
        offerRoom(); // other connections may have made room
    }

    /** Only replies that have waited for seconds: a client that reads a large answer is not slow. */
    @Override
    public long unreadBytes() {
        return overdueBytes;
    }

    @Override
    public void cutOff(StreamFailure why) {
        cutOff(why.message());
    }

    /** For any thread. */
    void cutOff(String why) {
        overdueBytes = 0;
        if (channel.isOpen()) {
            all.overLimit(remote, "its connection was closed, because " + why);
            close();
        }
    }

    /** Closes at once. TLS and gRPC would first wait until the client has read everything. */
    void close() {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }

    /** Lets the transport tell the client, when the node stops, to begin its next calls elsewhere. */
    public void onStopping(Runnable action) {
        stopping = action;
    }

    void endStreams() {
        stopping.run();
        for (OpenCall<?> call : List.copyOf(calls)) {
            if (call.isLasting()) {
                call.abort(STOPPED);
            }
        }
    }

    /** The calls count on until their methods have ended them, so that a new connection is no way round the limits. */
    void closed() {
        isClosed = true;
        overdueBytes = 0;
        all.node.engine().unread().forget(this);
        List.copyOf(calls).forEach(OpenCall::gone);
        stopTicksIfDone();
    }

    private void stopTicksIfDone() {
        if (calls.isEmpty()) {
            ticks.cancel(false);
        }
    }
}
