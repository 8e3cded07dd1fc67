package io.whatnot.core.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2Stream;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.core.wire.Methods;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** When a connection is replaced, and when it is kept. */
class GrpcChannelTest {
    private static final long UNTIL_SPARE = SilenceCheck.QUIET_MILLIS + SilenceCheck.ANSWER_MILLIS;

    private final Time time = new Time();
    private final List<Fake> opened = new ArrayList<>();
    private final List<Status> ended = new ArrayList<>();
    private int foundDead;

    private GrpcChannel checked() {
        return unchecked().checkingSilence(() -> foundDead++);
    }

    private GrpcChannel unchecked() {
        GrpcChannel.Options options = new GrpcChannel.Options(
                time.loop.eventLoop(),
                EmbeddedChannel::new,
                Runnable::run,
                null,
                GrpcWire.LIMITS,
                Map.of(),
                () -> time.nanos);
        return new GrpcChannel("server", options, _ -> {
            opened.add(new Fake());
            return last();
        });
    }

    private Fake last() {
        return opened.getLast();
    }

    /** Opens a stream, and sends a message on it. */
    private void send(GrpcChannel channel) {
        ClientCall call = channel.newCall(Methods.CONTROL, new Call.Listener() {
            @Override
            public void message(ByteString message) {}

            @Override
            public void closed(Status status) {
                ended.add(status);
            }
        });
        call.start(Map.of());
        call.send(BytesValue.getDefaultInstance());
        time.pass(0);
    }

    @Test
    void aWireClosesItsChannelsToNodesThatAreGone() {
        List<GrpcChannel> channels = new ArrayList<>();
        GrpcWire wire = new GrpcWire(_ -> {
            channels.add(unchecked());
            return channels.getLast();
        });
        List.of("alive:1", "gone:1", "retried:1").forEach(wire::keepConnection);
        time.pass(0);
        opened.get(1).close(GrpcChannel.CLOSED);
        time.pass(GrpcChannel.ABANDONED_MILLIS);
        wire.keepConnection("retried:1");
        time.pass(0);
        opened.get(2).close(GrpcChannel.CLOSED);

        wire.keepConnection("new:1");

        assertThat(channels).extracting(GrpcChannel::isClosed).containsExactly(false, true, false, false);
    }

    @Test
    void aConnectionThatIsSilentWhileANewOneAnswersIsReplacedAfterASecond() {
        GrpcChannel channel = checked();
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
    void aConnectionThatAnswersOrIsIdleCostsNoProbe() {
        GrpcChannel channel = checked();
        for (int i = 0; i < 20; i++) {
            send(channel);
            time.pass(SilenceCheck.QUIET_MILLIS - 1);
            last().answerStream();
        }
        time.pass(1_000);
        assertThat(last().probes).isEmpty();
        time.pass(60_000);
        assertThat(last().probes).isEmpty();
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
        GrpcChannel channel = checked();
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
        GrpcChannel channel = checked();
        send(channel);
        last().state = Connection.State.CONNECTING;
        time.pass(20_000);
        last().answerProbes();
        time.pass(SilenceCheck.SLOW_ANSWER_MILLIS);
        assertThat(opened).filteredOn(each -> !each.isShutdown()).containsExactly(last());
    }

    @Test
    void aKeptConnectionIsTheOneThatALaterCallUses() {
        GrpcChannel channel = unchecked();
        channel.keepConnection();
        time.pass(0);
        last().answerProbes();
        for (int second = 0; second < 25; second++) {
            time.pass(1_000);
            channel.keepConnection();
            time.pass(0);
            assertThat(last().probes).hasSize(second % 10 == 9 ? 1 : 0);
            last().answerProbes();
        }

        send(channel);

        assertThat(opened).hasSize(1);
    }

    @Test
    void aSuspectedConnectionIsTestedWithoutACall() {
        GrpcChannel channel = checked();
        channel.keepConnection();
        time.pass(0);
        last().answerProbes();
        channel.suspect();
        time.pass(SilenceCheck.ANSWER_MILLIS);
        opened.get(1).answerProbes();
        time.pass(SilenceCheck.ANSWER_MILLIS);
        assertThat(opened.get(0).isTerminated()).isTrue();
    }

    @Test
    void closingEndsTheCheckAndItsSpare() {
        GrpcChannel channel = checked();
        send(channel);
        time.pass(UNTIL_SPARE);
        channel.close();
        time.pass(0);
        time.pass(60_000);
        assertThat(opened).hasSize(2).allMatch(Fake::isTerminated);
        assertThat(time.loop.runScheduledPendingTasks()).isNegative();
    }

    @Test
    void aStreamOutlivesTheReplacementOfItsConnectionButNotTheChannel() {
        GrpcChannel channel = unchecked();
        send(channel);
        channel.replaceConnection();
        time.pass(0);
        send(channel);
        assertThat(opened).hasSize(2).allMatch(each -> each.streams.size() == 1);
        assertThat(opened.get(0).isShutdown()).isTrue();
        assertThat(ended).isEmpty();

        channel.close();
        time.pass(0);
        assertThat(ended).hasSize(2);
    }

    @Test
    void aSlowHandshakeGetsMoreTimeWithEachAttempt() {
        GrpcChannel channel = unchecked();
        send(channel);
        for (long millis : new long[] {1_000, 2_000, 4_000, 4_000}) {
            Fake attempt = last();
            attempt.state = Connection.State.CONNECTING;
            time.pass(millis - 1);
            channel.replaceConnection();
            time.pass(0);
            assertThat(last()).isSameAs(attempt);
            time.pass(1);
            channel.replaceConnection();
            time.pass(0);
            assertThat(last()).isNotSameAs(attempt);
        }
    }

    @Test
    void attemptsThatFailComeLessOftenUntilOneSucceeds() {
        GrpcChannel channel = unchecked();
        send(channel);
        for (long millis : new long[] {25, 50, 100, 200, 200}) {
            Fake attempt = last();
            attempt.state = Connection.State.FAILED;
            time.pass(millis - 1);
            send(channel);
            assertThat(last()).isSameAs(attempt);
            time.pass(1);
            send(channel);
            assertThat(last()).isNotSameAs(attempt);
        }
        last().close(GrpcChannel.CLOSED);
        send(channel);
        assertThat(opened).hasSize(7);
    }

    @Test
    void aStrangerThatRefusesAtTheFormerAddressIsLeft() {
        GrpcChannel channel = unchecked();
        send(channel);
        last().end(last().streams, new Status(Code.FAILED_PRECONDITION, ""));
        send(channel);
        assertThat(opened).hasSize(1);
        time.pass(1_000);
        send(channel);
        assertThat(opened).hasSize(2);
    }

    @Test
    void aListenerThatRunsOutOfMemoryIsToldAgainAndSoIsOneWhoseConnectionHasSaidNothing() {
        GrpcChannel channel = unchecked();
        AtomicInteger attempts = new AtomicInteger();
        channel.newCall(Methods.CONTROL, new Call.Listener() {
                    @Override
                    public void message(ByteString message) {}

                    @Override
                    public void closed(Status status) {
                        if (attempts.incrementAndGet() < 3) {
                            throw new OutOfMemoryError("the test pretends");
                        }
                    }
                })
                .start(Map.of());
        send(channel);
        last().state = Connection.State.CLOSED;

        time.pass(5 * GrpcChannel.MEND_MILLIS);

        assertThat(attempts).hasValue(3);
        assertThat(ended).hasSize(1);
        assertThat(time.loop.runScheduledPendingTasks()).isNegative();
    }

    /** An event loop whose time passes only when the test says so. */
    private static final class Time {
        final EmbeddedChannel loop = new EmbeddedChannel();
        long nanos;

        Time() {
            loop.freezeTime();
        }

        void pass(long millis) {
            loop.runPendingTasks();
            for (long i = 0; i < millis; i++) {
                nanos += 1_000_000;
                loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
                loop.runPendingTasks();
                loop.runPendingTasks(); // what the timers have queued
            }
        }
    }

    /** A connection that answers only when the test says so. */
    private final class Fake implements Connection {
        final List<ClientCall> streams = new ArrayList<>();
        final List<ClientCall> probes = new ArrayList<>();
        State state = State.READY;

        void answerStream() {
            streams.getFirst().received(GrpcHeaders.RESPONSE, false);
            streams.getFirst().received(Messages.withPrefix(BytesValue.getDefaultInstance()), false);
        }

        void answerProbes() {
            end(probes, new Status(Code.UNIMPLEMENTED, ""));
        }

        void end(List<ClientCall> calls, Status status) {
            List.copyOf(calls).forEach(call -> call.fail(status));
            calls.clear();
            time.pass(0);
        }

        boolean isShutdown() {
            return state == State.RETIRED || isTerminated();
        }

        boolean isTerminated() {
            return state.isOver();
        }

        @Override
        public State state() {
            return state;
        }

        @Override
        public Status failure() {
            return GrpcChannel.CLOSED;
        }

        @Override
        public void start(ClientCall call) {
            (call.path().equals(GrpcChannel.NO_METHOD) ? probes : streams).add(call);
        }

        @Override
        public void ended(ClientCall call, @Nullable Http2Stream stream) {}

        @Override
        public void mend() {}

        @Override
        public void retire() {
            state = isTerminated() ? state : State.RETIRED;
        }

        @Override
        public void close(Status why) {
            state = State.CLOSED;
            Stream.concat(streams.stream(), probes.stream()).forEach(call -> call.fail(why));
        }
    }
}
