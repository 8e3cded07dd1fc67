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
    /** Calls under way, by their number. */
    final Map<Long, PendingCall> calls = new HashMap<>();
    /** Sessions that are being attached to, by the number of the call. */
    final Map<Long, Attaching> attaching = new HashMap<>();
    /** Sessions whose commands may be sent here. */
    public final Set<ClientSession> attached = new HashSet<>();

    /**
     * A session that is being attached to.
     *
     * @param session which
     * @param sentNanos since when
     */
    record Attaching(ClientSession session, long sentNanos) {}

    final long openedNanos;
    long heardNanos;
    /** How far the node was when it was last heard. */
    long revision;

    /** Where the leader is, as the node says; empty if it knows none, or has not said. */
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
        } catch (RuntimeException | Error e) { // no endpoint at all to the wire, or no thread or file to be had for it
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
        sender.ready();
    }

    @Override
    public void closed(StreamFailure why) {
        owner.closed(this, why);
    }
}
