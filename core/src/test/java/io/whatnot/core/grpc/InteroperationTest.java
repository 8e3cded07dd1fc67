package io.whatnot.core.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.whatnot.core.grpc.Ends.End;
import io.whatnot.core.grpc.Ends.Kind;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** The same calls between this package and grpc-java, in both roles, and between two ends of this package. */
@Timeout(120)
@ParameterizedClass
@CsvSource({
    "OURS,OURS,false",
    "OURS,OURS,true",
    "OURS,GRPC_JAVA,false",
    "OURS,GRPC_JAVA,true",
    "GRPC_JAVA,OURS,false",
    "GRPC_JAVA,OURS,true"
})
final class InteroperationTest {
    private static final ClusterSecret SECRET = ClusterSecret.create("test");

    @AutoClose
    private final Ends ends = new Ends();

    private final Kind serverKind;
    private final LongFunction<End> calls;

    private record Both(End client, End server) {
        Both talks() throws InterruptedException {
            client.send(message(1, 1));
            assertThat(server.received.take()).isEqualTo(message(1, 1));
            server.send(message(2, 1));
            assertThat(client.received.take()).isEqualTo(message(2, 1));
            return this;
        }
    }

    InteroperationTest(Kind client, Kind server, boolean hasTls) throws IOException {
        if (hasTls) {
            ends.ofServer = SECRET.forPeers();
            ends.ofClient = SECRET.toNodes();
        }
        serverKind = server;
        ends.serve(server);
        calls = ends.client(client);
    }

    private static BytesValue message(int seed, int size) {
        byte[] bytes = new byte[size];
        new Random(seed).nextBytes(bytes);
        return BytesValue.of(ByteString.copyFrom(bytes));
    }

    private Both open() throws InterruptedException {
        Both call = new Both(calls.apply(0), ends.served.take());
        call.client.read();
        call.server.read();
        return call;
    }

    @Test
    void messagesOfAllSizesKeepTheirOrderAndTheEndComesLast() throws Exception {
        List<BytesValue> sent = IntStream.of(0, 1, 16_375, 16_376, 16_377, 3 << 20, 0, 100_000, 7)
                .mapToObj(size -> message(size, size))
                .toList();
        End client = calls.apply(0);
        sent.forEach(client::send); // before the connection is there
        client.end(Status.OK);
        End server = ends.served.take();
        server.read();
        server.halfClosed.get();
        sent.forEach(server::send);
        server.end(new Status(Code.FAILED_PRECONDITION, "größer als 5 %"));
        client.read();

        assertThat(client.closed.get()).isEqualTo(new Status(Code.FAILED_PRECONDITION, "größer als 5 %"));
        assertThat(List.copyOf(server.received).equals(sent)).isTrue();
        assertThat(List.copyOf(client.received).equals(sent)).isTrue();
        assertThat(ends.tokens).containsExactly("Bearer a");
    }

    /** More than the windows of the stream and the connection, in messages that each fit into one frame. */
    @Test
    void smallMessagesStayWithinTheWindows() throws Exception {
        Both call = open().talks();
        BytesValue small = message(3, 10_000);
        for (int round = 0; round < 6; round++) {
            for (int i = 0; i < 200; i++) {
                call.client.send(small);
                call.server.send(small);
            }
            for (int i = 0; i < 200; i++) {
                assertThat(call.server.received.take().equals(small)
                                && call.client.received.take().equals(small))
                        .isTrue();
            }
        }
    }

    @Test
    void aCancellationAndADeadlineReachTheServerAndEndNoOtherCall() throws Exception {
        Both other = open().talks();
        Both cancelled = open().talks();
        cancelled.client.end(new Status(Code.CANCELLED, "enough"));
        End late = calls.apply(500);
        late.read();

        assertThat(cancelled.client.closed.get().code()).isEqualTo(Code.CANCELLED);
        assertThat(cancelled.server.closed.get().code()).isEqualTo(Code.CANCELLED);
        assertThat(late.closed.get().code()).isEqualTo(Code.DEADLINE_EXCEEDED);
        assertThat(ends.served.take().closed.get().code()).isEqualTo(Code.CANCELLED);
        other.talks();
    }

    @Test
    void aMessageThatIsTooLargeEndsItsCallAndNoOther() throws Exception {
        Both other = open().talks();
        Both request = open();
        request.client.send(message(1, Ends.MESSAGE_BYTES_MAX));
        assertThat(request.client.closed.get().code())
                .isEqualTo(serverKind == Kind.OURS ? Code.RESOURCE_EXHAUSTED : Code.CANCELLED); // grpc-java resets it

        Both reply = open();
        reply.server.send(message(1, Ends.MESSAGE_BYTES_MAX));
        assertThat(reply.client.closed.get().code()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        reply.server.closed.get();
        other.talks();
    }

    @Test
    void aServerThatDoesNotReadHoldsUpOnlyThatCall() throws Exception {
        Both slow = new Both(calls.apply(0), ends.served.take());
        await().until(slow.client::isReady);
        for (int i = 0; i < 400; i++) {
            slow.client.send(message(i, 10_000));
        }
        open().talks().talks();
        int timesReady = slow.client.timesReady.get();
        assertThat(slow.client.isReady()).isFalse();

        slow.server.read();
        for (int i = 0; i < 400; i++) {
            assertThat(slow.server.received.take().equals(message(i, 10_000))).isTrue();
        }
        await().until(() -> slow.client.isReady() && slow.client.timesReady.get() > timesReady);
    }

    @Test
    void callsBeyondTheServersLimitWait() throws Exception {
        List<Both> open = new ArrayList<>();
        while (open.size() < Ends.CALLS_MAX) {
            open.add(open().talks());
        }
        End waiting = calls.apply(0);
        waiting.read();
        open.getLast().talks();
        assertThat(ends.served).isEmpty();

        open.getFirst().server.end(Status.OK);
        End server = ends.served.take();
        server.read();
        new Both(waiting, server).talks();
    }

    @Test
    void anOpenCallOutlivesGoAwayButNotTheServerAndALaterOneFindsTheNextServer() throws Exception {
        Both call = open().talks();
        ends.goAway();
        call.talks().talks();
        ends.stopServer();
        assertThat(call.client.closed.get().code()).isIn(Code.UNAVAILABLE, Code.CANCELLED);

        await().ignoreExceptions().untilAsserted(() -> ends.serve(serverKind)); // its port may still be taken
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            var _ = calls.apply(0);
            return !ends.served.isEmpty();
        });
    }
}
