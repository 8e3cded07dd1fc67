package io.whatnot.node.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.ReferenceCountUtil;
import io.whatnot.core.wire.UnreadBytes;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ExchangeTest {
    @Test
    void aBugInALaterAnswerIsToldToTheClientInsteadOfLettingItWait() {
        EmbeddedChannel channel = new EmbeddedChannel();
        Exchange exchange = new Exchange(
                channel,
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/api/v1/nodes"),
                new UnreadBytes(Long.MAX_VALUE));

        exchange.answeredBy(CompletableFuture.failedFuture(new IllegalStateException("a planted bug")));

        FullHttpResponse response = channel.readOutbound();
        assertThat(response.status()).isEqualTo(HttpResponseStatus.INTERNAL_SERVER_ERROR);
        assertThat(response.content().toString(StandardCharsets.UTF_8)).contains("INTERNAL", "Its log has the details");
        response.release();
    }

    /** The other end reads nothing, so no write is ever done. */
    private static EmbeddedChannel unreadChannel() {
        return new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                ReferenceCountUtil.release(message);
            }
        });
    }

    @Test
    void theClientWithTheLargestAnswerUnreadIsDisconnectedWhenAllLeaveTooMuchUnread() {
        UnreadBytes unread = new UnreadBytes(200_000);
        EmbeddedChannel large = unreadChannel();
        EmbeddedChannel small = unreadChannel();
        DefaultFullHttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");

        new Exchange(large, request, unread).json(HttpResponseStatus.OK, "x".repeat(150_000));
        assertThat(large.isOpen()).isTrue();
        new Exchange(small, request, unread).json(HttpResponseStatus.OK, "x".repeat(100_000));

        assertThat(large.isOpen()).isFalse();
        assertThat(small.isOpen()).isTrue();
    }
}
