package io.whatnot.node.port.etcd.connection;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.core.engine.keys.KeyCaller;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.wire.Peer;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import io.whatnot.node.port.etcd.connection.Replies.Item;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call between its transport and its method. The method may use it from any thread; the transport only from the event
 * loop, which owns its state.
 */
public final class OpenCall<Q extends Message> implements EtcdCall {
    private static final Logger LOG = LoggerFactory.getLogger(OpenCall.class);

    private static final int REQUEST_SECONDS_MAX = 30;

    /** The engine answers within this time. A call that takes longer waits for a lock or an election. */
    private static final int ANSWER_SECONDS_MAX = 10;

    /** Clients resume a stream only after UNAVAILABLE. The new call then learns that it needs a new token. */
    private static final EtcdError EXPIRED =
            new EtcdError(Code.UNAVAILABLE, "the credentials of this call are no longer valid; log in again");

    private enum Phase {
        /** The only request has not arrived. */
        ARRIVING,
        RUNNING,
        /** The client has gone, but the engine may still hold its work. Cancelling must not get round the limits. */
        ABANDONED,
        ENDED
    }

    private final Connection connection;
    private final EtcdMethod<Q> method;
    private final KeyCaller caller;
    private final CallTransport transport;
    private final Replies replies;
    /** Null unless requests stream. */
    private final @Nullable Requests<Q> stream;
    /** Items on their way to the event loop. An item from the event loop itself must not overtake them. */
    private final AtomicInteger travelling = new AtomicInteger();

    private volatile boolean isRoomWanted;
    private Listener<Q> listener = request -> {};
    private volatile Phase phase;
    private int secondsInPhase;
    private long reservedBytes = Connection.CALL_BYTES;

    OpenCall(Connection connection, EtcdMethod<Q> method, Peer peer, boolean needsLeader, CallTransport transport) {
        this.connection = connection;
        this.method = method;
        this.caller = new KeyCaller(peer, connection.id, needsLeader, this::isOpen);
        this.transport = transport;
        this.replies = new Replies(connection, transport, this::drained);
        this.stream = method.shape() == Shape.BOTH_STREAM ? new Requests<>(this, connection, transport) : null;
        this.phase = stream == null ? Phase.ARRIVING : Phase.RUNNING;
    }

    // ---- from the transport

    public void start() {
        try {
            listener = method.handler().apply(this);
        } catch (RuntimeException bug) {
            failed(bug);
        }
        if (stream != null && isOpen()) {
            transport.readRequest();
        }
    }

    /** A request of this size has arrived. In a stream, the next one must wait for {@link CallTransport#readRequest}. */
    public void requested(Q request, int bytes) {
        if (!isOpen()) {
            return;
        }
        try {
            if (stream != null) {
                stream.arrived(request, bytes);
            } else {
                takeOnly(request, bytes);
            }
        } catch (RefusedCall refused) {
            abort(refused.error());
        }
    }

    private void takeOnly(Q request, int bytes) throws RefusedCall {
        if (phase != Phase.ARRIVING) {
            throw new RefusedCall(Code.INVALID_ARGUMENT, method.name() + " takes one request, but a second has come");
        }
        if (bytes > Connection.SMALL_BYTES) {
            connection.reserve(bytes);
            reservedBytes += bytes;
        }
        enter(Phase.RUNNING);
        deliver(request);
    }

    public void requestsEnded() {
        if (stream != null) {
            stream.ended();
        } else if (phase == Phase.ARRIVING) {
            abort(new EtcdError(Code.INVALID_ARGUMENT, method.name() + " takes one request, but none has come"));
        }
    }

    /** The written replies may have left. */
    public void drained() {
        if (replies.drained() && stream != null) {
            stream.repliesLeft();
        }
        offerRoom();
        connection.offerRoom();
    }

    /** Ends the call without its method. */
    public void abort(EtcdError error) {
        if (isOpen()) {
            cancel(error.code());
            replies.add(Item.end(error));
        }
    }

    /** The transport has finished with the call: all has been sent, or the client has cancelled. */
    public void gone() {
        if (isOpen()) {
            cancel(Code.CANCELLED);
        }
        replies.close();
        if (phase == Phase.ENDED) {
            free();
        }
        connection.offerRoom();
    }

    // ---- from the method

    @Override
    public KeyCaller caller() {
        return caller;
    }

    @Override
    public SocketAddress remoteAddress() {
        return connection.remote();
    }

    @Override
    public boolean isJson() {
        return transport.isJson();
    }

    @Override
    public void execute(Runnable task) {
        connection.execute(() -> tell(same -> task.run()));
    }

    @Override
    public void reply(Message reply) {
        reply(reply.toByteString());
    }

    @Override
    public void reply(ByteString encodedReply) {
        submit(item(encodedReply, true));
    }

    @Override
    public void reply(ByteString encodedReply, Runnable gone) {
        submit(new Item(encodedReply, 0, true, null, gone));
    }

    @Override
    public void send(Message reply) {
        send(reply.toByteString());
    }

    @Override
    public void send(ByteString encodedReply) {
        submit(item(encodedReply, false));
    }

    @Override
    public void finish() {
        submit(Item.end(null));
    }

    @Override
    public void fail(EtcdError error) {
        submit(Item.end(error));
    }

    @Override
    public boolean hasRoom() {
        if (replies.hasRoom()) {
            return true;
        }
        isRoomWanted = true;
        return replies.hasRoom(); // the event loop may have made room before it saw the wish
    }

    @Override
    public void pauseRequests() {
        if (stream != null) {
            stream.pause();
        }
    }

    @Override
    public void resumeRequests() {
        if (stream != null) {
            stream.resume();
        }
    }

    // ---- replies

    /** A stream waits for room before it sends. A single reply can't wait, so it is refused if it does not fit. */
    private Item item(ByteString reply, boolean isLast) {
        boolean isSingle = method.shape() == Shape.UNARY;
        if (isSingle && reply.size() <= Connection.SMALL_BYTES) {
            return new Item(reply, 0, isLast, null, null);
        }
        long bytes = replies.bytesOf(reply);
        if (isSingle && !connection.replies.fits(bytes)) {
            String why = "its connection has " + connection.replies.held() + " bytes of unread replies";
            connection.all.overLimit(connection.remote(), why);
            return Item.end(new EtcdError(
                    Code.RESOURCE_EXHAUSTED,
                    "the request was executed, but its reply was dropped: " + why + ". Make fewer calls at once"));
        }
        replies.count(bytes);
        return new Item(reply, bytes, isLast, null, null);
    }

    private void submit(Item item) {
        if (connection.inEventLoop() && travelling.get() == 0) {
            accept(item);
            return;
        }
        travelling.incrementAndGet();
        if (!connection.execute(() -> {
            travelling.decrementAndGet();
            accept(item);
        })) {
            replies.drop(item);
        }
    }

    private void accept(Item item) {
        if (isOpen() && isLasting() && !isAllowed()) {
            abort(EXPIRED);
        }
        if (isOpen()) {
            if (item.isLast()) {
                enter(Phase.ENDED);
                EtcdError error = item.error();
                connection.all.outcomes.count(method, error == null ? Code.OK : error.code());
            }
            replies.add(item);
            return;
        }
        replies.drop(item);
        if (phase == Phase.ABANDONED && item.isLast()) {
            endAbandoned();
        }
    }

    boolean hasUnreadReplies() {
        return replies.hasUnread();
    }

    void offerRoom() {
        if (isRoomWanted && isOpen() && replies.hasRoom()) {
            isRoomWanted = false;
            if (stream != null) {
                stream.deliverWaiting();
            }
            if (isOpen()) {
                tell(Listener::ready);
            }
        }
    }

    // ---- life cycle

    /** Called once a second. Returns the bytes that the client should have read by now. */
    long tick(boolean isReading) {
        secondsInPhase++;
        if (phase == Phase.ARRIVING && secondsInPhase > REQUEST_SECONDS_MAX) {
            abort(new EtcdError(
                    Code.DEADLINE_EXCEEDED, "the request has not arrived within " + REQUEST_SECONDS_MAX + " s"));
        } else if (phase == Phase.RUNNING && isLasting() && !isAllowed()) {
            abort(EXPIRED);
        } else if (phase == Phase.RUNNING && method.shape() != Shape.UNARY && lacksLeader()) {
            abort(EtcdError.NO_LEADER);
        } else if (phase == Phase.ABANDONED && secondsInPhase > ANSWER_SECONDS_MAX) {
            endAbandoned();
        }
        return replies.tick(isReading);
    }

    /** Whether it is a stream, or waits for a lock. Other calls get their answer, because their write may be done. */
    boolean isLasting() {
        return method.shape() != Shape.UNARY || secondsInPhase > ANSWER_SECONDS_MAX;
    }

    private boolean lacksLeader() {
        return caller.needsLeader() && connection.all.node.hasLostLeader().getAsBoolean();
    }

    private boolean isAllowed() {
        Credentials credentials = connection.credentials;
        return !credentials.hasCertificateExpired()
                && (!method.needsCredentials()
                        || (credentials.isValid(caller.peer()) && !credentials.lacksUser(caller.peer())));
    }

    boolean isOpen() {
        return phase == Phase.ARRIVING || phase == Phase.RUNNING;
    }

    private void enter(Phase next) {
        phase = next;
        secondsInPhase = 0;
    }

    private void cancel(Code outcome) {
        connection.all.outcomes.count(method, outcome);
        enter(phase == Phase.RUNNING ? Phase.ABANDONED : Phase.ENDED);
        tell(Listener::cancelled);
    }

    private void endAbandoned() {
        enter(Phase.ENDED);
        if (replies.isClosed()) {
            free();
        }
    }

    private void free() {
        connection.release(reservedBytes);
        reservedBytes = 0;
        if (stream != null) {
            stream.dropWaiting();
        }
        connection.remove(this);
    }

    void deliver(Q request) {
        try {
            listener.request(request);
        } catch (RuntimeException bug) {
            failed(bug);
        }
    }

    void tell(Consumer<Listener<Q>> event) {
        try {
            event.accept(listener);
        } catch (RuntimeException bug) {
            failed(bug);
        }
    }

    private void failed(RuntimeException bug) {
        LOG.error("a call of {} failed because of a bug. Please report it", method.name(), bug);
        abort(new EtcdError(Code.INTERNAL, "the call failed because of a bug; see the node's log"));
    }
}
