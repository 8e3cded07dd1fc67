package io.whatnot.node.port.etcd.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.whatnot.core.wire.PemFile;
import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of calls and their memory, with a transport that only records, and with time that the test counts. */
final class OpenCallTest {
    private static final int MIB = 1 << 20;
    private static final StringValue REQUEST = StringValue.of("a");

    private final TestEngine engine = new TestEngine();
    private final Queue<Runnable> encoders = new ArrayDeque<>();
    private final Connections all = engine.connections(new Connections.Limits(4 * MIB, 4 * MIB), encoders::add);
    private final Client client = new Client(1, null);

    @AfterEach
    void nothingStaysCountedAfterTheConnectionIsClosed() {
        client.leave();
        assertThat(all.counters())
                .containsEntry("etcd_connections", 0L)
                .containsEntry("etcd_open_calls", 0L)
                .containsEntry("etcd_buffered_bytes", 0L);
        engine.close();
    }

    @Test
    void aLargeReplyIsWrittenElsewhereAndNothingOvertakesIt() throws RefusedCall {
        Call stream = client.open(Shape.BOTH_STREAM);

        stream.call.send(bytes(MIB));
        stream.call.send(bytes(1));
        stream.call.finish();
        assertThat(stream.events).containsExactly("read");

        encoders.remove().run();
        client.channel.runPendingTasks();
        assertThat(stream.events).containsExactly("read", "write " + MIB, "write 1", "end");
    }

    @Test
    void aClientThatDoesNotReadGetsNoRoomAndItsRequestsWait() throws RefusedCall {
        Call stream = client.open(Shape.BOTH_STREAM);
        stream.call.send(bytes(MIB / 2));
        stream.events.clear();

        stream.call.requested(REQUEST, 3);
        stream.call.requestsEnded();
        assertThat(stream.call.hasRoom()).isFalse();
        assertThat(stream.events).isEmpty();

        stream.drain();
        assertThat(stream.events).containsExactly("request", "read", "requests ended", "ready");
    }

    @Test
    void aStreamThatWaitsForTheRoomOfAnotherIsToldWhenThereIsSome() throws RefusedCall {
        Call quiet = client.open(Shape.BOTH_STREAM);
        List<Call> full =
                List.of(client.open(Shape.BOTH_STREAM), client.open(Shape.BOTH_STREAM), client.open(Shape.BOTH_STREAM));
        full.forEach(stream -> stream.call.send(bytes(MIB - 1)));
        assertThat(quiet.call.hasRoom()).isFalse();

        full.forEach(Call::drain);

        assertThat(quiet.events).containsExactly("read", "ready");
    }

    @Test
    void aStreamThatReadsGetsOneRequestAtATimeWhileOthersUseUpTheRoom() throws RefusedCall {
        Client deaf = new Client(2, null);
        for (int i = 0; i < 5; i++) {
            deaf.open(Shape.BOTH_STREAM).call.send(bytes(MIB - 1));
        }
        Call keepAlives = client.open(Shape.BOTH_STREAM);
        assertThat(keepAlives.call.hasRoom()).isFalse();

        keepAlives.call.requested(REQUEST, 3);
        keepAlives.call.requested(REQUEST, 3);
        keepAlives.call.send(bytes(1));
        assertThat(keepAlives.events).containsExactly("read", "request", "read", "write 1");

        keepAlives.drain();
        assertThat(keepAlives.events).endsWith("write 1", "request", "read");
        deaf.leave();
    }

    @Test
    void aPausedStreamGetsItsNextRequestWhenItResumes() throws RefusedCall {
        Call stream = client.open(Shape.BOTH_STREAM);
        stream.call.pauseRequests();
        stream.call.requested(REQUEST, 3);
        assertThat(stream.events).containsExactly("read");

        stream.call.resumeRequests();
        client.channel.runPendingTasks();

        assertThat(stream.events).containsExactly("read", "request", "read");
    }

    @Test
    void aGreedyConnectionLeavesHalfOfTheMemoryToOthers() throws RefusedCall {
        for (int i = 0; i < 2 * MIB / Connection.CALL_BYTES; i++) {
            client.open(Shape.UNARY);
        }
        assertThatThrownBy(() -> client.open(Shape.UNARY)).hasMessage("etcdserver: too many requests");

        Client other = new Client(2, null);
        Call put = other.open(Shape.UNARY);
        put.call.requested(REQUEST, MIB / 2);
        assertThat(put.events).containsExactly("request");
        other.leave();
    }

    @Test
    void aCancelledCallCountsUntilItsMethodAnswersOrHasHadItsTime() throws RefusedCall {
        Call answered = client.open(Shape.UNARY);
        Call silent = client.open(Shape.UNARY);
        for (Call each : List.of(answered, silent)) {
            each.call.requested(REQUEST, 3);
            each.call.gone();
        }
        assertThat(all.openCalls()).isEqualTo(2);

        answered.call.reply(bytes(5_000));
        assertThat(answered.events).containsExactly("request", "cancelled");
        assertThat(all.openCalls()).isEqualTo(1);

        client.pass(11);
        assertThat(all.openCalls()).isZero();
    }

    @Test
    void aResetStreamCountsUntilItsMethodEndsItEvenIfItsConnectionIsClosed() throws RefusedCall {
        Call reset = client.open(Shape.BOTH_STREAM);
        Call dropped = client.open(Shape.BOTH_STREAM);
        reset.call.gone();
        client.channel.close();
        assertThat(reset.call.caller().waits().getAsBoolean()).isFalse();
        assertThat(all.counters()).containsEntry("etcd_buffered_bytes", 2L * Connection.CALL_BYTES);

        reset.call.finish();
        dropped.call.finish();
        assertThat(all.counters()).containsEntry("etcd_buffered_bytes", 0L);
    }

    @Test
    void aQuietStreamThatNeedsALeaderEndsWithoutOne() throws RefusedCall {
        Call needy = new Call(client.connection, Shape.BOTH_STREAM, true);
        Call patient = client.open(Shape.BOTH_STREAM);
        client.pass(5);
        assertThat(needy.events).containsExactly("read");

        engine.hasLostLeader = true;
        client.pass(1);

        assertThat(needy.events).containsExactly("read", "cancelled", "end etcdserver: no leader");
        assertThat(patient.events).containsExactly("read");
    }

    @Test
    void aRequestThatDoesNotArriveEndsItsCall() throws RefusedCall {
        Call slow = client.open(Shape.UNARY);
        Call stream = client.open(Shape.BOTH_STREAM);

        client.pass(31);

        assertThat(slow.events).containsExactly("cancelled", "end the request has not arrived within 30 s");
        assertThat(stream.events).containsExactly("read");
    }

    @Test
    void repliesThatNobodyReadsAreRefusedOnceTheyFillTheShareOfTheirConnection() throws RefusedCall {
        List<String> last = List.of();
        for (int i = 0; i < 50; i++) {
            Call range = client.open(Shape.UNARY);
            range.call.requested(REQUEST, 3);
            range.call.reply(bytes(60_000));
            last = range.events;
        }

        assertThat(last.get(1)).startsWith("end the request was executed, but its reply was dropped");
        assertThat(all.replies.used()).isBetween((long) MIB, 2L * MIB + 60_000);
    }

    @Test
    void aClientThatDoesNotReadALargeReplyLosesItsConnectionAndTheMethodGetsItsMemoryBack() throws RefusedCall {
        Call range = client.open(Shape.UNARY);
        range.call.requested(REQUEST, 3);
        range.call.reply(bytes(MIB / 2), () -> range.events.add("gone"));

        client.pass(5);
        assertThat(client.channel.isOpen()).isTrue();
        client.pass(1);

        assertThat(client.channel.isOpen()).isFalse();
        assertThat(range.events).containsExactly("request", "write " + MIB / 2, "end", "gone");
    }

    @Test
    void aMethodThatThrowsFailsOnlyItsCall() throws RefusedCall {
        Call broken = client.open(Shape.UNARY);

        broken.call.execute(() -> {
            throw new IllegalStateException("a planted bug");
        });
        client.channel.runPendingTasks();

        assertThat(broken.events)
                .containsExactly("cancelled", "end the call failed because of a bug; see the node's log");
        assertThat(client.channel.isOpen()).isTrue();
    }

    @Test
    @Tag("slow")
    void aConnectionThatHasOutlivedItsCertificateIsRefusedAndClosed(@TempDir Path folder) throws IOException {
        TrialAuthority.in(folder).issueForClient("ada", -3, Duration.ofDays(1));
        Certificate[] chain = PemFile.certificates(folder.resolve("ada.pem")).toArray(Certificate[]::new);
        SSLSession tls = (SSLSession) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SSLSession.class}, (session, method, none) -> chain);
        Client late = new Client(2, tls);

        assertThatThrownBy(() -> late.open(Shape.UNARY)).hasMessageContaining("certificate has expired");
        late.pass(1);
        assertThat(late.channel.isOpen()).isFalse();
    }

    @Test
    void aClientThatSendsOnAndReadsNothingLosesItsConnection() {
        client.channel.write(Unpooled.wrappedBuffer(new byte[MIB]));
        byte[] requests = new byte[MIB];

        for (int i = 0; i < 16; i++) {
            client.channel.writeInbound(Unpooled.wrappedBuffer(requests));
        }
        assertThat(client.channel.isOpen()).isTrue();
        client.channel.writeInbound(Unpooled.wrappedBuffer(requests));
        assertThat(client.channel.isOpen()).isFalse();
    }

    private static ByteString bytes(int size) {
        return ByteString.copyFrom(new byte[size]);
    }

    private final class Client {
        final EmbeddedChannel channel;
        final Connection connection;

        Client(int port, @Nullable SSLSession tls) {
            channel = new EmbeddedChannel() {
                @Override
                protected SocketAddress remoteAddress0() {
                    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
                }
            };
            channel.freezeTime();
            connection = all.add(channel, tls);
        }

        Call open(Shape shape) throws RefusedCall {
            return new Call(connection, shape, false);
        }

        /** The methods of this test never end a cancelled call, so it counts for its whole time. */
        void leave() {
            channel.close();
            pass(11);
        }

        void pass(int seconds) {
            for (int i = 0; i < seconds; i++) {
                connection.tick();
            }
        }
    }

    /** Both ends of a call: its transport and its method. */
    private static final class Call implements CallTransport, EtcdCall.Listener<StringValue> {
        final List<String> events = new ArrayList<>();
        final OpenCall<StringValue> call;
        private boolean isDrained;

        Call(Connection connection, Shape shape, boolean needsLeader) throws RefusedCall {
            call = connection.open(
                    new EtcdMethod<>("test/Test", List.of(), REQUEST, REQUEST, shape, true, begun -> this),
                    null,
                    needsLeader,
                    this);
            call.start();
        }

        void drain() {
            isDrained = true;
            call.drained();
        }

        @Override
        public boolean isJson() {
            return false;
        }

        @Override
        public void write(ByteString encodedReply) {
            isDrained = false;
            events.add("write " + encodedReply.size());
        }

        @Override
        public void end(@Nullable EtcdError error) {
            events.add(error == null ? "end" : "end " + error.text());
        }

        @Override
        public boolean isDrained() {
            return isDrained;
        }

        @Override
        public void readRequest() {
            events.add("read");
        }

        @Override
        public void request(StringValue request) {
            events.add("request");
        }

        @Override
        public void requestsEnded() {
            events.add("requests ended");
        }

        @Override
        public void ready() {
            events.add("ready");
        }

        @Override
        public void cancelled() {
            events.add("cancelled");
        }
    }
}
