package io.whatnot.core.grpc;

import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import java.util.Map;
import java.util.function.Function;

/** The settings of Netty's HTTP/2 codec for one connection. */
final class Http2Setup<T extends GrpcConnection> extends AbstractHttp2ConnectionHandlerBuilder<T, Http2Setup<T>> {
    record Codec(
            Http2ConnectionDecoder decoder,
            Http2ConnectionEncoder encoder,
            Http2Settings settings,
            ConnectionLimits limits) {}

    private final ConnectionLimits limits;
    private final Function<Codec, T> handler;

    private Http2Setup(ConnectionLimits limits, Function<Codec, T> handler) {
        this.limits = limits;
        this.handler = handler;
    }

    /** @param extensions further settings, which a peer ignores if it does not know them */
    static <T extends GrpcConnection> T create(
            boolean isServer, ConnectionLimits limits, Map<Character, Long> extensions, Function<Codec, T> handler) {
        Http2Connection http2 = new DefaultHttp2Connection(isServer);
        UniformStreamByteDistributor turns = new UniformStreamByteDistributor(http2);
        turns.minAllocationChunk(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
        http2.remote().flowController(new DefaultHttp2RemoteFlowController(http2, turns));
        http2.local()
                .flowController(new DefaultHttp2LocalFlowController(
                        http2, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
        http2.remote().maxActiveStreams(limits.callsMax()); // also for a peer that never confirms the settings
        Http2Settings settings = new Http2Settings()
                .maxConcurrentStreams(limits.callsMax())
                .initialWindowSize(limits.windowBytes())
                .maxHeaderListSize(limits.headerBytesMax());
        extensions.forEach((name, value) -> settings.put(name.charValue(), value));
        // Honest clients cancel many calls. A service counts such a call against its limits until its work ends.
        return new Http2Setup<>(limits, handler)
                .connection(http2)
                .decoderEnforceMaxRstFramesPerWindow(0, 0)
                .encoderEnforceMaxRstFramesPerWindow(0, 0)
                .gracefulShutdownTimeoutMillis(0)
                .initialSettings(isServer ? settings : settings.pushEnabled(false))
                .build();
    }

    @Override
    protected T build(Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
        return handler.apply(new Codec(decoder, encoder, settings, limits));
    }
}
