package io.whatnot.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.engine.observe.ObserverFault;
import io.whatnot.core.engine.watch.WatchClient;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A bug in what is told of applied entries stops neither the node nor the other parts, and hides nothing. */
class ObserversTest {
    private final ManualExecutor executor = new ManualExecutor();
    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final Engine engine = new Engine(
            new Engine.Options("test", "here:1", 500),
            new DirectLog(),
            scheduler,
            executor,
            executor,
            new EngineTargets.Nowhere());
    private final FakeStream<V1.ControlReply> stream = new FakeStream<>();
    private final FakeStream<V1.WatchReply> watchStream = new FakeStream<>();
    private long call;

    private FrameListener<V1.ControlFrame> start(ObserverFault fault) {
        engine.plant(fault);
        engine.start();
        FrameListener<V1.ControlFrame> client = engine.control(stream);
        stream.listener = client;
        client.frame(V1.ControlFrame.newBuilder()
                .setHello(V1.Hello.getDefaultInstance())
                .build());
        Request open = new Request(0, 0, 0, List.of(), "", new SessionCommand.Open(new Secret(0, 1), 10_000, "ann"));
        send(client, open);
        return client;
    }

    private void send(FrameListener<V1.ControlFrame> client, Request request) {
        client.frame(V1.ControlFrame.newBuilder()
                .addCalls(V1.Call.newBuilder().setId(++call).setRequest(RequestCodec.encode(request)))
                .build());
        settle();
    }

    private void settle() {
        executor.runAll();
        scheduler.pass(7);
        executor.runAll();
    }

    /** A put of the first session, with the number of the call that sends it. */
    private static Request put(long sequence, String path) {
        Command command =
                new ElementCommand.Put("n", AbsolutePath.parse(path), Value.of("x"), 0, false, Condition.NONE, 0);
        return new Request(1, sequence, sequence, List.of(), "main", command);
    }

    private Result answer(long call) {
        return stream.frames.stream()
                .flatMap(frame -> frame.getAnswersList().stream())
                .filter(answer -> answer.getId() == call)
                .map(answer -> ResultCodec.decode(answer.getResult()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("call " + call + " was not answered"));
    }

    /** The named observer fails when somebody adds /bad. */
    private static ObserverFault failsAtBad(String failing) {
        return (observer, applied) -> {
            boolean isBad = applied.events().stream()
                    .anyMatch(event -> event.path().toString().equals("/bad"));
            if (isBad && observer.equals(failing)) {
                throw new IllegalStateException("planted");
            }
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"watches", "waits", "answers", "pushes", "statistics", "reads", "deadlines", "leadership"})
    void theNodeGoesOnWhicheverObserverFails(String observer) {
        FrameListener<V1.ControlFrame> client = start(failsAtBad(observer));
        send(client, put(1, "/bad"));
        send(client, put(2, "/good"));
        assertThat(answer(call)).isInstanceOf(Result.Written.class);
        assertThat(engine.status().getElements()).as("with the root").isEqualTo(3);
        assertThat(engine.status().getCountersOrThrow("observer_failures")).isEqualTo(1);
    }

    @Test
    void whoeverWaitsForAnAnswerThatGotLostIsToldThatTheOutcomeIsUnknownAndGetsItWhenHeAsksAgain() {
        FrameListener<V1.ControlFrame> client = start(failsAtBad("answers"));
        send(client, put(1, "/bad"));
        assertThat(answer(call))
                .isInstanceOfSatisfying(
                        Result.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.UNAVAILABLE));
        send(client, put(1, "/bad"));
        assertThat(answer(call)).isInstanceOf(Result.Written.class);
        assertThat(engine.status().getElements()).as("with the root").isEqualTo(2);
    }

    @Test
    void aWatchThatWouldMissAnEventIsToldThatTheHistoryIsGone() {
        FrameListener<V1.ControlFrame> client = start(failsAtBad("watches"));
        FrameListener<V1.WatchFrame> watcher = engine.watch(watchStream);
        watchStream.listener = watcher;
        watcher.frame(V1.WatchFrame.newBuilder()
                .setHello(V1.Hello.getDefaultInstance())
                .addCalls(V1.WatchCall.newBuilder()
                        .setWatch(1)
                        .setStart(WatchClient.watching("/").setCredit(1 << 20)))
                .build());
        settle();
        send(client, put(1, "/bad"));
        send(client, put(2, "/good"));
        assertThat(watchStream.frames)
                .filteredOn(V1.WatchReply::hasEnded)
                .singleElement()
                .satisfies(
                        reply -> assertThat(ResultCodec.decode(reply.getEnded().getRefused())
                                        .code())
                                .isEqualTo(ErrorCode.COMPACTED));
        assertThat(watchStream.frames).noneMatch(V1.WatchReply::hasEvents);
    }

    @Test
    void anErrorOfTheMachineStopsTheNode() {
        engine.plant((observer, applied) -> {
            throw new InternalError("planted");
        });
        ByteString entry = ByteString.copyFrom(EntryCodec.encode(1, List.of(), FeatureLevel.NEWEST));
        assertThatThrownBy(() -> engine.applied(1, entry, null)).isInstanceOf(InternalError.class);
    }

    @Test
    void aRequestThatThisSoftwareRefusesThoughTheLeaderTookItStopsTheNodeBeforeItDiffers() {
        ByteString refused = ByteString.copyFrom(EntryCodec.encode(1, List.of(ByteString.EMPTY)));
        long before = engine.state().revision();
        assertThatThrownBy(() -> engine.applied(1, refused, null))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("start this node with the version that the other nodes run");
        assertThat(engine.state().revision()).isEqualTo(before);
    }
}
