package io.whatnot.node.port.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.net.SocketException;
import org.junit.jupiter.api.Test;

final class WatchEventsTest {
    @Test
    void aBrowserThatResetsItsConnectionLeavesNoUnhandledError() {
        EmbeddedChannel channel = new EmbeddedChannel(new ReadTimeoutHandler(60), new ChannelInboundHandlerAdapter());
        HttpTargets.ROUTES.answer(
                channel, new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/api/v1/watch?namespace=n"));
        HttpResponse response = channel.readOutbound();
        assertThat(response.headers().get(HttpHeaderNames.CONTENT_TYPE)).isEqualTo("text/event-stream");

        channel.pipeline().fireExceptionCaught(new SocketException("Connection reset"));

        assertThatNoException().isThrownBy(channel::checkException);
        assertThat(channel.isOpen()).isFalse();
    }
}
