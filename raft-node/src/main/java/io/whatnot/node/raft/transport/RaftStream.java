package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.GrpcStreams;
import io.whatnot.core.wire.Multiplexer;
import io.whatnot.core.wire.Outbox;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.node.raft.v1.RaftMessages;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One stream of requests to one node's Raft server, and of their responses. */
public final class RaftStream implements FrameListener<RaftMessages.Frame> {
    static final String METHOD = "/whatnot.raft.v1.Raft/Exchange";

    /** The lane for heartbeats and votes, which must not queue behind entries and snapshots. */
    static final String VOTE_LANE = "vote";

    /** The lane for entries and all other requests. */
    static final String LOG_LANE = "entries";

    static final String FILE_LANE = "file";

    /** The stream fails if more than this many bytes are unsent, so that they don't pile up. */
    private static final long UNSENT_BYTES_MAX = 64L << 20;

    /** Receives the response to a request, or the reason why there is none. */
    public interface ResponseHandler {
        void complete(@Nullable Object result, @Nullable Throwable failure);
    }

    private record Pending(ResponseHandler answer, long deadlineNanos) {}

    private final Multiplexer<Pending> calls = new Multiplexer<>(this::unanswered);

    /** Why the stream has ended; null until then. */
    private volatile @Nullable StreamFailure end;

    private volatile @Nullable FrameStream<RaftMessages.Frame> stream;
    private volatile @Nullable Outbox<RaftMessages.Message, RaftMessages.Frame> outbox;

    private RaftStream() {}

    static RaftStream open(GrpcChannel channel, String cluster, long clusterId, String node, String lane) {
        RaftStream opened = new RaftStream();
        FrameStream<RaftMessages.Frame> stream = GrpcStreams.client(
                channel, METHOD, RaftMessages.Frame.parser(), opened, call -> call.start(Map.of()), why -> why);
        opened.stream = stream;
        opened.outbox = new Outbox<>(
                stream,
                messages ->
                        RaftMessages.Frame.newBuilder().addAllMessages(messages).build(),
                RaftMessages.Message::getSerializedSize,
                64);
        RaftMessages.Frame.Builder first = RaftMessages.Frame.newBuilder()
                .setHello(RaftMessages.Hello.newBuilder()
                        .setCluster(cluster)
                        .setClusterId(clusterId)
                        .setNode(node)
                        .setLane(lane));
        stream.send(first.build());
        return opened;
    }

    boolean isOver() {
        return calls.hasEnded();
    }

    boolean awaitsAnswer() {
        return !calls.unanswered().isEmpty();
    }

    /** Sends a request. The handler may be called before this method returns. */
    void send(Message request, ResponseHandler waiting, long deadlineNanos) {
        send(calls.add(new Pending(waiting, deadlineNanos)), request);
    }

    private void send(long id, Message request) {
        Outbox<RaftMessages.Message, RaftMessages.Frame> to = outbox;
        if (to == null) {
            throw new IllegalStateException("not open");
        }
        to.queue(RaftMessageCodec.encode(id, false, request));
        ready();
        if (to.bytes() > UNSENT_BYTES_MAX) {
            fail("the other node does not read its data");
        }
    }

    /** Gives up on a request, unless it was answered. */
    private void fail(long id, Throwable why) {
        Pending waiting = calls.take(id);
        if (waiting != null) {
            waiting.answer.complete(null, why);
        }
    }

    /** Fails expired requests. Returns the nanoseconds until the earliest remaining deadline. */
    long expire(long nowNanos) {
        long least = Long.MAX_VALUE;
        for (Map.Entry<Long, Pending> each : calls.unanswered().entrySet()) {
            long left = each.getValue().deadlineNanos - nowNanos;
            if (left <= 0) {
                fail(each.getKey(), new InvokeTimeoutException("the node did not answer in time"));
            } else {
                least = Math.min(least, left);
            }
        }
        return least;
    }

    void fail(String why) {
        FrameStream<RaftMessages.Frame> open = stream;
        if (open != null) {
            open.fail(new StreamFailure(StreamFailure.Kind.CLOSED, why));
        }
        closed(new StreamFailure(StreamFailure.Kind.CLOSED, why));
    }

    @Override
    public void frame(RaftMessages.Frame frame) {
        for (RaftMessages.Message message : frame.getMessagesList()) {
            Pending waiting = calls.take(message.getId());
            if (waiting == null) {
                continue;
            }
            try {
                waiting.answer.complete(RaftMessageCodec.decode(message), null);
            } catch (InvalidProtocolBufferException e) {
                waiting.answer.complete(null, new RemotingException(e));
            }
        }
    }

    @Override
    public void ready() {
        Outbox<RaftMessages.Message, RaftMessages.Frame> to = outbox;
        if (to != null) {
            to.send();
        }
    }

    @Override
    public void closed(StreamFailure why) {
        end = why;
        calls.end(why.message());
    }

    private void unanswered(Pending call, String why) {
        StreamFailure failure = end;
        call.answer.complete(null, new RemotingException(why, failure == null ? null : failure.asCause()));
    }
}
