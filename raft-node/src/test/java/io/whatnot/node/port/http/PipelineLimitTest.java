package io.whatnot.node.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PipelineLimitTest {
    private static final String TOO_LARGE = "Content-Length: 70000\r\n\r\n" + "x".repeat(70_000);

    @Test
    void aClientThatSendsRequestsAndReadsNoAnswersIsDisconnected() {
        for (String rest : List.of(
                "Expect: x\r\n\r\n",
                "Expect: 100-continue\r\n\r\n",
                "Expect: 100-continue\r\n" + TOO_LARGE,
                TOO_LARGE)) {
            EmbeddedChannel channel = new EmbeddedChannel(AdminServer.decoders());
            channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                @Override
                public void flush(ChannelHandlerContext context) {} // the client reads nothing
            });

            assertThat(staysOpen(channel, rest)).as("%.50s", rest).isFalse();
        }
    }

    @Test
    void aClientThatReadsItsAnswersStaysConnected() {
        assertThat(staysOpen(new EmbeddedChannel(AdminServer.decoders()), TOO_LARGE))
                .isTrue();
    }

    /** Its body may still come, and must not be taken for a request. */
    @Test
    void aRefusedExpectationEndsTheConnection() {
        assertThat(staysOpen(new EmbeddedChannel(AdminServer.decoders()), "Expect: x\r\n\r\n"))
                .isFalse();
    }

    private static boolean staysOpen(EmbeddedChannel channel, String rest) {
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {} // closing fails the writes
        });
        for (int i = 0; i <= PipelineLimit.UNANSWERED_MAX && channel.isOpen(); i++) {
            channel.writeInbound(Unpooled.copiedBuffer("POST / HTTP/1.1\r\n" + rest, StandardCharsets.US_ASCII));
        }
        boolean isOpen = channel.isOpen();
        channel.finishAndReleaseAll();
        return isOpen;
    }
}
