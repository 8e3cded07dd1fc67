package io.whatnot.client.internal.connection;

import io.whatnot.client.internal.session.ClientSession;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One control stream to one node. The client's lock protects its fields, but not the stream itself. */
public final class ControlConnection implements FrameListener<V1.ControlReply> {
    private final RequestSender owner;
    private final ConnectionSender<V1.Call, V1.ControlFrame> sender = new ConnectionSender<>(
            calls -> V1.ControlFrame.newBuilder().addAllCalls(calls).build(), V1.Call::getSerializedSize);

    public final String endpoint;
    /** Calls in flight, by call id. */
    final Map<Long, PendingCall> calls = new HashMap<>();
    /** Pending attach calls, by call id. */
    final Map<Long, Attaching> attaching = new HashMap<>();
    /** Sessions whose commands may be sent here. */
    public final Set<ClientSession> attached = new HashSet<>();

    /**
     * A pending attach call.
     *
     * @param session the session to attach
     * @param sentNanos when the call was sent
     */
    record Attaching(ClientSession session, long sentNanos) {}

    final long openedNanos;
    long heardNanos;
    /** The latest revision that the node reported. */
    long revision;

    /** The leader's endpoint as reported by the node; empty if the node has reported no leader. */
    String leader = "";

    boolean open;
    boolean over;
    /** True if this is a standby: used only if the current connection is still silent when this one is open. */
    boolean spare;

    ControlConnection(RequestSender owner, String endpoint, long nowNanos) {
        this.owner = owner;
        this.endpoint = endpoint;
        this.openedNanos = nowNanos;
        this.heardNanos = nowNanos;
    }

    /** Opens the stream and sends hello and these calls. Must be called without the lock, since it may report a failure at once. */
    void start(Wire wire, V1.Hello hello, List<V1.Call> calls) {
        try {
            sender.open(
                    wire.control(endpoint, this),
                    V1.ControlFrame.newBuilder()
                            .setHello(hello)
                            .addAllCalls(calls)
                            .build());
        } catch (RuntimeException | Error e) { // invalid endpoint, or out of threads or file descriptors
            closed(new StreamFailure(StreamFailure.Kind.UNREACHABLE, "it can't be reached: " + e.getMessage()));
            sender.fail("it could not be opened");
        }
    }

    /** Sends calls, in as few frames as they fit into. */
    void send(List<V1.Call> calls) {
        sender.send(calls);
    }

    void fail(String why) {
        sender.fail(why);
    }

    @Override
    public void frame(V1.ControlReply frame) {
        owner.received(this, frame);
    }

    @Override
    public void ready() {
        sender.flush();
    }

    @Override
    public void closed(StreamFailure why) {
        owner.closed(this, why);
    }
}
