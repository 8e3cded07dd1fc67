package io.whatnot.client.internal.connection;

import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.connection.PendingCall.Priority;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.StreamFailure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A stream for commands and reads. It gets no call before its first frame, because the node may be a stranger. */
final class ControlConnection extends NodeStream<V1.Call, V1.ControlFrame, V1.ControlReply> {
    /** How long a node may take to send its first frame, or to answer a call that others wait for. */
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** How long a connection may be silent while a call is under way. */
    private static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** Calls in flight, by call id, oldest first. */
    final Map<Long, PendingCall> calls = new LinkedHashMap<>();
    /** The latest revision that the node reported. */
    long revision;
    /** The leader's endpoint as reported by the node; empty if it knows none. */
    String leader = "";

    private final Connections owner;

    /** How many of the calls the node may hold on purpose. */
    private int held;

    /** When it last answered a call that needs the leader. */
    private long servedNanos;

    ControlConnection(ClientContext context, Connections owner, String endpoint) {
        super(context, endpoint);
        this.owner = owner;
        this.servedNanos = context.nanoTime();
    }

    void add(PendingCall call) {
        calls.put(call.callId, call);
        held += call.holdNanos() > 0 ? 1 : 0;
    }

    @Nullable
    PendingCall remove(long callId) {
        PendingCall call = calls.remove(callId);
        held -= call != null && call.holdNanos() > 0 ? 1 : 0;
        return call;
    }

    void answered(PendingCall call) {
        if (call.needsLeader()) {
            servedNanos = context.nanoTime();
        }
    }

    /** How many calls the node should answer as soon as it can. */
    int promptCalls() {
        return calls.size() - held;
    }

    /** Whether the node has kept the client waiting for too long. */
    boolean isSilent() {
        if (!isOpen()) {
            return silentNanos() > CONNECT_NANOS;
        }
        for (PendingCall call : calls.values()) {
            long waited = context.nanoTime() - call.sentNanos;
            if (waited <= SILENT_NANOS) {
                break;
            }
            if (waited <= SILENT_NANOS + call.holdNanos()) {
                continue;
            }
            // A follower still answers reads if its connection for commands to the leader is dead.
            boolean isForwarded = call.needsLeader() && !leader.isEmpty() && !leader.equals(endpoint);
            long silent = isForwarded ? context.nanoTime() - servedNanos : silentNanos();
            if (silent > SILENT_NANOS || (call.priority == Priority.GATE && waited > CONNECT_NANOS)) {
                return true;
            }
        }
        return false;
    }

    @Override
    protected V1.ControlFrame greeting(V1.Hello hello) {
        return V1.ControlFrame.newBuilder().setHello(hello).build();
    }

    @Override
    protected V1.ControlFrame pack(List<V1.Call> batch) {
        return V1.ControlFrame.newBuilder().addAllCalls(batch).build();
    }

    @Override
    protected void received(V1.ControlReply frame) {
        owner.received(this, frame);
    }

    @Override
    protected void ended(StreamFailure why) {
        owner.lose(this, why.message(), why);
    }
}
