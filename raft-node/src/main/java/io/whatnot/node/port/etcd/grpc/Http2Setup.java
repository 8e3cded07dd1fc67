package io.whatnot.node.port.etcd.grpc;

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
import io.whatnot.core.wire.Tokens;
import io.whatnot.node.port.etcd.connection.CallTransport;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.PlainStream;

/** The settings of Netty's HTTP/2 codec for one connection. */
final class Http2Setup extends AbstractHttp2ConnectionHandlerBuilder<GrpcConnection, Http2Setup> {
    /** At HTTP/2's limit, clients wait without a word. So it is above ours, at which they get an error. */
    private static final int STREAMS_MAX = Connection.CALLS_MAX + 4096;

    private final Connection client;
    private final GrpcMethods methods;
    private final PlainStream.Server others;

    Http2Setup(Connection client, GrpcMethods methods, PlainStream.Server others) {
        this.client = client;
        this.methods = methods;
        this.others = others;
    }

    GrpcConnection create() {
        Http2Connection http2 = new DefaultHttp2Connection(true);
        UniformStreamByteDistributor turns = new UniformStreamByteDistributor(http2);
        turns.minAllocationChunk(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
        http2.remote().flowController(new DefaultHttp2RemoteFlowController(http2, turns));
        http2.local()
                .flowController(new DefaultHttp2LocalFlowController(
                        http2, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
        http2.remote().maxActiveStreams(STREAMS_MAX); // also for a client that never confirms the settings
        // Honest clients cancel many calls. A cancelled call or stream counts against our own limits until it has
        // ended.
        return connection(http2)
                .decoderEnforceMaxRstFramesPerWindow(0, 0)
                .encoderEnforceMaxRstFramesPerWindow(0, 0)
                .gracefulShutdownTimeoutMillis(0)
                .initialSettings(new Http2Settings()
                        .maxConcurrentStreams(STREAMS_MAX)
                        .initialWindowSize(CallTransport.WINDOW_BYTES)
                        .maxHeaderListSize(Tokens.HEADER_BYTES_MAX))
                .build();
    }

    @Override
    protected GrpcConnection build(
            Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
        return new GrpcConnection(decoder, encoder, settings, client, methods, others);
    }
}
