package io.whatnot.node.port.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.whatnot.core.engine.keys.KeyCaller;
import io.whatnot.core.wire.Peer;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call without a transport, which keeps what it is sent. */
final class TestCall implements EtcdCall {
    private final Executor loop;
    private final Runnable settle;
    private final KeyCaller caller;
    private final List<ByteString> replies = new ArrayList<>();
    private Consumer<Message> requests = request -> {};
    private Listener<?> listener = request -> {};
    private boolean hasEnded;
    private boolean hasRoom = true;

    /** Whether the method has ended the call. Until then, a cancelled call counts against the limits. */
    boolean isReleased;

    boolean isJson;
    boolean isPaused;

    @Nullable
    EtcdError error;
    /** Reports that the client has read a large reply. */
    Runnable gone = () -> {};

    /** @param settle runs the node until it has nothing more to do */
    TestCall(Executor loop, Runnable settle, boolean needsLeader) {
        this.loop = loop;
        this.settle = settle;
        this.caller = new KeyCaller(Peer.HERE, 1, needsLeader, this::isOpen);
    }

    @SuppressWarnings("unchecked")
    <Q extends Message> TestCall begin(EtcdMethod<Q> method) {
        Listener<Q> begun = method.handler().apply(this);
        listener = begun;
        requests = request -> begun.request((Q) method.request().getClass().cast(request));
        return this;
    }

    // ---- what the client does

    TestCall request(Message.Builder request) {
        requests.accept(request.build());
        settle.run();
        return this;
    }

    TestCall endRequests() {
        listener.requestsEnded();
        settle.run();
        return this;
    }

    void cancel() {
        beginCancel();
        settle.run();
    }

    /** Cancels, and gives the node no time yet. */
    void beginCancel() {
        hasEnded = true;
        listener.cancelled();
    }

    void reads(boolean reads) {
        hasRoom = reads;
        listener.ready();
        settle.run();
    }

    boolean isOpen() {
        return !hasEnded;
    }

    /** The replies since this was last asked. */
    <R> List<R> take(Parser<R> parser) {
        List<R> taken = new ArrayList<>();
        try {
            for (ByteString reply : replies) {
                taken.add(parser.parseFrom(reply));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
        replies.clear();
        return taken;
    }

    /** The only reply of a call that has succeeded. */
    <R> R answer(Parser<R> parser) {
        assertThat(error).isNull();
        assertThat(hasEnded).as("the call has ended").isTrue();
        assertThat(replies).hasSize(1);
        return take(parser).get(0);
    }

    /** The code and the text of a call that has failed. */
    String failure() {
        return error == null ? "no failure" : error.code() + " " + error.text();
    }

    // ---- what the method does

    @Override
    public KeyCaller caller() {
        return caller;
    }

    @Override
    public SocketAddress remoteAddress() {
        return InetSocketAddress.createUnresolved("client", 1);
    }

    @Override
    public boolean isJson() {
        return isJson;
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public void reply(Message reply) {
        send(reply);
        finish();
    }

    @Override
    public void reply(ByteString encodedReply, Runnable gone) {
        this.gone = gone;
        reply(encodedReply);
    }

    @Override
    public void reply(ByteString encodedReply) {
        send(encodedReply);
        finish();
    }

    @Override
    public void send(Message reply) {
        send(reply.toByteString());
    }

    @Override
    public void send(ByteString encodedReply) {
        if (!hasEnded) {
            replies.add(encodedReply);
        }
    }

    @Override
    public boolean hasRoom() {
        return hasRoom;
    }

    @Override
    public void finish() {
        isReleased = true;
        hasEnded = true;
    }

    @Override
    public void fail(EtcdError failure) {
        isReleased = true;
        if (!hasEnded) {
            hasEnded = true;
            error = failure;
        }
    }

    @Override
    public void pauseRequests() {
        isPaused = true;
    }

    @Override
    public void resumeRequests() {
        isPaused = false;
    }
}
