package io.whatnot.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The replies of an engine carry the id of its log's cluster. */
final class ReportedClusterIdTest {
    private final VirtualScheduler clock = new VirtualScheduler();
    private final DirectLog log = new DirectLog();
    private final Engine engine = new Engine(
            new Engine.Options("shop", "127.0.0.1:7400", 500),
            log,
            clock,
            Runnable::run,
            Runnable::run,
            new AdministrationRightsTest.NoPeers());
    private final List<V1.ControlReply> controlReplies = new ArrayList<>();
    private final List<V1.WatchReply> watchReplies = new ArrayList<>();

    @Test
    void aLocalClusterKeepsItsIdThroughALossOfMemory() {
        assertThat(log.clusterId()).isNotZero().isNotEqualTo(new DirectLog().clusterId());
        assertThat(log.afterLossOfMemory().clusterId()).isEqualTo(log.clusterId());
    }

    @Test
    void everyReplyButEventsHasTheId() {
        engine.start();
        FrameListener<V1.WatchFrame> watches = openWatchStream();
        V1.StartWatch.Builder start = V1.StartWatch.newBuilder()
                .setNamespace("shop")
                .setPath("/a")
                .setInitialState(true)
                .setCredit(1 << 20);
        start(watches, 1, start);
        start(watches, 2, start.setPath("not a path"));
        put("/a");
        clock.pass(1_000);

        assertThat(controlReplies).hasSizeGreaterThan(2).allMatch(reply -> reply.getClusterId() == log.clusterId());
        assertThat(watchReplies)
                .allMatch(reply -> reply.getClusterId() == (reply.hasEvents() ? 0 : log.clusterId()))
                .extracting(reply -> reply.getKindCase().name())
                .containsSubsequence("STARTED", "STATE", "ENDED", "EVENTS", "PROGRESS");
    }

    private FrameListener<V1.WatchFrame> openWatchStream() {
        FakeStream<V1.WatchReply> stream = new FakeStream<>();
        stream.onSend = watchReplies::add;
        FrameListener<V1.WatchFrame> node = engine.watch(stream);
        node.frame(V1.WatchFrame.newBuilder()
                .setHello(V1.Hello.getDefaultInstance())
                .build());
        return node;
    }

    private static void start(FrameListener<V1.WatchFrame> node, long watch, V1.StartWatch.Builder start) {
        node.frame(V1.WatchFrame.newBuilder()
                .addCalls(V1.WatchCall.newBuilder().setWatch(watch).setStart(start))
                .build());
    }

    private void put(String path) {
        FakeStream<V1.ControlReply> stream = new FakeStream<>();
        stream.onSend = controlReplies::add;
        FrameListener<V1.ControlFrame> node = engine.control(stream);
        node.frame(V1.ControlFrame.newBuilder()
                .setHello(V1.Hello.getDefaultInstance())
                .build());
        V1.OpenSession.Builder open = V1.OpenSession.newBuilder()
                .setSecret(V1.Secret.newBuilder().setHigh(1).setLow(1))
                .setTtl(10_000);
        send(node, 1, V1.Request.newBuilder().setOpenSession(open));
        send(
                node,
                2,
                V1.Request.newBuilder()
                        .setSession(engine.state().revision())
                        .setSequence(1)
                        .setPut(V1.Put.newBuilder().setNamespace("shop").setPath(path)));
    }

    private static void send(FrameListener<V1.ControlFrame> node, long id, V1.Request.Builder request) {
        node.frame(V1.ControlFrame.newBuilder()
                .addCalls(V1.Call.newBuilder()
                        .setId(id)
                        .setRequest(request.build().toByteString()))
                .build());
    }
}
