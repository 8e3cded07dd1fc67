package io.whatnot.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the README beside whatnot.proto shows is what nodes do, and what CI runs. With -Dprotocol.rewrite the page is written anew. */
final class ProtocolGuideTest {
    private static final Path GUIDE = Path.of("src/main/protobuf/whatnot/v1/README.md");
    private static final String SAMPLES = "../client-sdk/samples/javascript/";

    private final StringBuilder transcript = new StringBuilder();

    @Test
    void theGuideShowsTheFramesThatANodeSends() throws IOException {
        assertShown("```text\n", talk());
    }

    @Test
    void theGuideLinksTheClientsThatCiRunsAndShowsNoOther() throws IOException {
        for (String client : List.of("small.js", "whatnot.js")) {
            assertThat(GUIDE)
                    .content()
                    .contains("(../../../../../" + SAMPLES + client + ")")
                    .doesNotContain("```js");
            assertThat(Path.of(SAMPLES, "check.js")).content().contains("require('./" + client + "')");
        }
    }

    private static void assertShown(String fence, String text) throws IOException {
        String page = Files.readString(GUIDE);
        int begin = page.indexOf(fence) + fence.length();
        int end = page.indexOf("```", begin);
        if (System.getProperty("protocol.rewrite") != null) {
            Files.writeString(GUIDE, page.substring(0, begin) + text + page.substring(end));
            return;
        }
        assertThat(page.substring(begin, end))
                .as("-Dprotocol.rewrite writes it anew")
                .isEqualTo(text);
    }

    /** One session, which waits for a lock that another session holds. */
    private String talk() {
        VirtualScheduler clock = new VirtualScheduler();
        Engine engine = new Engine(
                new Engine.Options("shop", "127.0.0.1:7400", 500),
                new DirectLog(),
                clock,
                Runnable::run,
                Runnable::run,
                new AdministrationRightsTest.NoPeers());
        engine.start();
        Talker bob = new Talker(engine, "bob", false);
        bob.open(7);
        bob.command(V1.Request.newBuilder().setAcquire(jobs()));
        clock.pass(1_000);

        Talker ann = new Talker(engine, "ann", true);
        ann.open(8);
        ann.request(ann.inSession().setHeartbeat(V1.Heartbeat.getDefaultInstance()));
        clock.pass(100);
        ann.command(V1.Request.newBuilder()
                .setPut(V1.Put.newBuilder()
                        .setNamespace("shop")
                        .setPath("/greeting")
                        .setValue(V1.Value.newBuilder().setBytes(ByteString.copyFromUtf8("hello")))));
        ann.command(V1.Request.newBuilder().setAcquire(jobs().setWait(60_000)));
        clock.pass(400);
        bob.command(V1.Request.newBuilder().setRelease(V1.Release.newBuilder().setLease(1)));
        ann.command(V1.Request.newBuilder().setRelease(V1.Release.newBuilder().setLease(2)));
        ann.command(V1.Request.newBuilder().setCloseSession(V1.CloseSession.getDefaultInstance()));
        engine.close();
        return transcript.toString();
    }

    private static V1.Acquire.Builder jobs() {
        return V1.Acquire.newBuilder()
                .setNamespace("shop")
                .addTargets(V1.Target.newBuilder().setPath("/jobs").setScope(V1.Scope.SCOPE_PREFIX));
    }

    /** A client whose frames are written down, if they are to be. */
    private final class Talker {
        private final FrameListener<V1.ControlFrame> node;
        private final String name;
        private final boolean shown;
        private final Engine engine;
        private long calls;
        private long session;
        private long sequence;

        Talker(Engine engine, String name, boolean shown) {
            this.engine = engine;
            this.name = name;
            this.shown = shown;
            FakeStream<V1.ControlReply> replies = new FakeStream<>();
            replies.onSend =
                    reply -> write("<- ", reply.toBuilder().clearClusterId().build());
            node = engine.control(replies);
        }

        void open(long secret) {
            V1.ControlFrame hello = V1.ControlFrame.newBuilder()
                    .setHello(V1.Hello.newBuilder().setClient("my client 1.0"))
                    .build();
            write("-> ", hello);
            node.frame(hello);
            request(V1.Request.newBuilder()
                    .setOpenSession(V1.OpenSession.newBuilder()
                            .setSecret(V1.Secret.newBuilder().setHigh(secret).setLow(secret))
                            .setTtl(10_000)
                            .setName(name)));
            session = engine.state().revision();
        }

        V1.Request.Builder inSession() {
            return V1.Request.newBuilder().setSession(session);
        }

        /** Sends a command after all earlier ones were answered. */
        void command(V1.Request.Builder command) {
            sequence++;
            request(inSession().setSequence(sequence).setMark(sequence).mergeFrom(command.build()));
        }

        void request(V1.Request.Builder request) {
            V1.Call call = V1.Call.newBuilder()
                    .setId(++calls)
                    .setRequest(request.build().toByteString())
                    .build();
            if (shown) {
                transcript.append("-> calls { id: %d request: bytes of Request { %s } }\n"
                        .formatted(call.getId(), text(readBack(call))));
            }
            node.frame(V1.ControlFrame.newBuilder().addCalls(call).build());
        }

        private V1.Request readBack(V1.Call call) {
            try {
                return V1.Request.parseFrom(call.getRequest());
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        }

        private void write(String direction, MessageOrBuilder frame) {
            if (shown) {
                transcript.append(direction).append(text(frame)).append('\n');
            }
        }
    }

    private static String text(MessageOrBuilder message) {
        return TextFormat.printer().emittingSingleLine(true).printToString(message);
    }
}
