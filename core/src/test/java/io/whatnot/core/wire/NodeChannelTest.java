package io.whatnot.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.protocol.v1.WhatnotGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** When a connection is replaced, and when it is kept. */
class NodeChannelTest {
    private static final long UNTIL_SPARE = SilenceCheck.QUIET_MILLIS + SilenceCheck.ANSWER_MILLIS;

    private final VirtualScheduler time = new VirtualScheduler();
    private final List<FakeChannel> opened = new ArrayList<>();
    private final List<Status> ended = new ArrayList<>();
    private int foundDead;

    private NodeChannel checked() {
        return NodeChannel.checked(this::connect, time, () -> foundDead++);
    }

    private NodeChannel unchecked() {
        return NodeChannel.unchecked(this::connect, time::nanoTime);
    }

    private ManagedChannel connect() {
        opened.add(new FakeChannel());
        return last();
    }

    private FakeChannel last() {
        return opened.get(opened.size() - 1);
    }

    /** Opens a stream, and sends a frame on it. */
    private void send(NodeChannel channel) {
        ClientCall<V1.ControlFrame, V1.ControlReply> call =
                channel.newCall(WhatnotGrpc.getControlMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.add(status);
                    }
                },
                new Metadata());
        call.sendMessage(V1.ControlFrame.getDefaultInstance());
    }

    @Test
    void aWireClosesItsChannelsToNodesThatAreGone() {
        GrpcWire wire = new GrpcWire(null, endpoint -> unchecked(), () -> null, why -> why);
        List.of("alive:1", "gone:1", "retried:1").forEach(wire::status);
        opened.get(1).state = ConnectivityState.TRANSIENT_FAILURE;
        time.pass(NodeChannel.ABANDONED_MILLIS);
        wire.status("retried:1");
        opened.get(2).state = ConnectivityState.TRANSIENT_FAILURE;

        wire.status("new:1");

        assertThat(opened).extracting(FakeChannel::isShutdown).containsExactly(false, true, false, false);
    }

    @Test
    void aConnectionThatIsSilentWhileANewOneAnswersIsReplacedAfterASecond() {
        NodeChannel channel = checked();
        send(channel);
        time.pass(UNTIL_SPARE);
        opened.get(1).answerProbes();
        assertThat(ended).isEmpty();
        time.pass(1_000 - UNTIL_SPARE);

        assertThat(ended).hasSize(1);
        assertThat(foundDead).isEqualTo(1);
        send(channel);
        assertThat(opened).hasSize(2);
        assertThat(last().streams).hasSize(1);
    }

    @Test
    void aConnectionThatAnswersCostsNoProbeAndAnIdleOneNoTimer() {
        NodeChannel channel = checked();
        for (int i = 0; i < 20; i++) {
            send(channel);
            time.pass(SilenceCheck.QUIET_MILLIS - 1);
            last().answerStream();
        }
        time.pass(1_000);
        assertThat(last().probes).isEmpty();
        assertThat(time.pending()).isZero();
    }

    @Test
    void aBusyNodeThatAnswersTheProbeGetsNoSecondConnection() {
        send(checked());
        time.pass(UNTIL_SPARE - 1);
        last().answerProbes();
        time.pass(60_000);
        assertThat(opened).hasSize(1);
        assertThat(ended).isEmpty();
    }

    @Test
    void aNodeThatIsAlwaysSlowGetsOnlyOneSpare() {
        NodeChannel channel = checked();
        for (int i = 0; i < 20; i++) {
            send(channel);
            time.pass(1_500);
            opened.get(0).answerProbes();
            opened.get(0).answerStream();
        }

        assertThat(opened).hasSize(2);
    }

    @Test
    void aPausedNodeKeepsItsCallsAndGetsFewConnections() {
        send(checked());
        time.pass(18_000);
        assertThat(opened).hasSizeLessThan(8);
        assertThat(opened).filteredOn(each -> !each.isShutdown()).hasSize(2);

        last().answerProbes(); // it resumes, and happens to read the spare first
        time.pass(SilenceCheck.SLOW_ANSWER_MILLIS - 1);
        opened.get(0).answerStream();
        time.pass(60_000);

        assertThat(ended).isEmpty();
        assertThat(opened).filteredOn(each -> !each.isShutdown()).containsExactly(opened.get(0));
    }

    @Test
    void aNodeThatComesBackLaterAtAnotherAddressIsFoundByALaterSpare() {
        NodeChannel channel = checked();
        last().state = ConnectivityState.CONNECTING;
        send(channel);
        time.pass(20_000);
        last().answerProbes();
        time.pass(SilenceCheck.SLOW_ANSWER_MILLIS);
        assertThat(opened).filteredOn(each -> !each.isShutdown()).containsExactly(last());
    }

    @Test
    void aKeptConnectionIsTheOneThatALaterCallUses() {
        NodeChannel channel = unchecked();
        for (int second = 0; second < 25; second++) {
            time.pass(1_000);
            channel.keepConnection();
            assertThat(last().probes).hasSize(second % 10 == 9 ? 1 : 0);
            last().answerProbes();
        }

        send(channel);

        assertThat(opened).hasSize(1);
    }

    @Test
    void aSuspectedConnectionIsTestedWithoutACall() {
        checked().suspect();
        time.pass(SilenceCheck.ANSWER_MILLIS);
        opened.get(1).answerProbes();
        time.pass(SilenceCheck.ANSWER_MILLIS);
        assertThat(opened.get(0).isTerminated()).isTrue();
    }

    @Test
    void closingEndsTheCheckAndItsSpare() {
        NodeChannel channel = checked();
        send(channel);
        time.pass(UNTIL_SPARE);
        channel.close();
        time.pass(60_000);
        assertThat(opened).hasSize(2).allMatch(FakeChannel::isTerminated);
        assertThat(time.pending()).isZero();
    }

    @Test
    void aStreamOutlivesTheReplacementOfItsConnectionButNotTheChannel() {
        NodeChannel channel = unchecked();
        send(channel);
        channel.replaceConnection();
        send(channel);
        assertThat(opened).hasSize(2).allMatch(each -> each.streams.size() == 1);
        assertThat(opened.get(0).isShutdown()).isTrue();
        assertThat(ended).isEmpty();

        channel.close();
        assertThat(ended).hasSize(2);
    }

    @Test
    void aSlowHandshakeGetsMoreTimeWithEachAttempt() {
        NodeChannel channel = unchecked();
        for (long millis : new long[] {1_000, 2_000, 4_000, 4_000}) {
            FakeChannel attempt = last();
            attempt.state = ConnectivityState.CONNECTING;
            time.pass(millis - 1);
            channel.replaceConnection();
            assertThat(last()).isSameAs(attempt);
            time.pass(1);
            channel.replaceConnection();
            assertThat(last()).isNotSameAs(attempt);
        }
    }

    @Test
    void theNameOfANodeThatRefusesIsLookedUpOnceASecond() {
        NodeChannel channel = unchecked();
        for (int i = 0; i < 30; i++) {
            last().state = ConnectivityState.TRANSIENT_FAILURE;
            time.pass(100);
            send(channel);
        }
        assertThat(opened).hasSize(4);
    }

    @Test
    void aStrangerThatRefusesAtTheFormerAddressIsLeft() {
        NodeChannel channel = unchecked();
        send(channel);
        FakeChannel.end(last().streams, Status.FAILED_PRECONDITION);
        send(channel);
        assertThat(opened).hasSize(1);
        time.pass(1_000);
        send(channel);
        assertThat(opened).hasSize(2);
    }

    /** A connection that answers only when the test says so. */
    private static final class FakeChannel extends ManagedChannel {
        final List<ClientCall.Listener<?>> streams = new ArrayList<>();
        final List<ClientCall.Listener<?>> probes = new ArrayList<>();
        ConnectivityState state = ConnectivityState.READY;

        @SuppressWarnings("unchecked") // all streams of the test are control streams
        void answerStream() {
            ((ClientCall.Listener<V1.ControlReply>) streams.get(0)).onMessage(V1.ControlReply.getDefaultInstance());
        }

        void answerProbes() {
            end(probes, Status.UNIMPLEMENTED);
        }

        static void end(List<ClientCall.Listener<?>> calls, Status status) {
            calls.forEach(call -> call.onClose(status, new Metadata()));
            calls.clear();
        }

        @Override
        public <Q, P> ClientCall<Q, P> newCall(MethodDescriptor<Q, P> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<P> listener, Metadata headers) {
                    (method.getType() == MethodDescriptor.MethodType.UNARY ? probes : streams).add(listener);
                }

                @Override
                public void request(int messages) {}

                @Override
                public void cancel(@Nullable String message, @Nullable Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {}
            };
        }

        @Override
        public ConnectivityState getState(boolean connect) {
            return state;
        }

        @Override
        public String authority() {
            return "node";
        }

        @Override
        public ManagedChannel shutdown() {
            state = ConnectivityState.SHUTDOWN;
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            end(streams, Status.UNAVAILABLE);
            end(probes, Status.UNAVAILABLE);
            return shutdown();
        }

        @Override
        public boolean isShutdown() {
            return state == ConnectivityState.SHUTDOWN;
        }

        @Override
        public boolean isTerminated() {
            return isShutdown() && streams.isEmpty() && probes.isEmpty();
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return isTerminated();
        }
    }
}
