package io.whatnot.client.simulation;

import com.google.protobuf.ByteString;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A client's wire that can change the calls of its caches, and their answers. */
final class CacheCallFilter implements Wire {
    /** The node then gives the answer of an earlier release. */
    static final UnaryOperator<V1.Call> UNKNOWN =
            call -> call.toBuilder().clearCache().build();

    UnaryOperator<V1.Call> change = UnaryOperator.identity();

    /** A reader of b1529a0a ignores the hash of a stripe. The client does the same if that hash is removed from the answers. */
    boolean readsAsEarlierRelease;

    private final Wire wire;

    CacheCallFilter(Wire wire) {
        this.wire = wire;
    }

    @Override
    public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener) {
        FrameStream<V1.ControlFrame> stream = wire.control(endpoint, new FrameListener<>() {
            @Override
            public void frame(V1.ControlReply frame) {
                listener.frame(readsAsEarlierRelease ? withPlainStripes(frame) : frame);
            }

            @Override
            public void ready() {
                listener.ready();
            }

            @Override
            public void closed(StreamFailure why) {
                listener.closed(why);
            }
        });
        return new FrameStream<>() {
            @Override
            public boolean isReady() {
                return stream.isReady();
            }

            @Override
            public void send(V1.ControlFrame frame) {
                List<V1.Call> calls = frame.getCallsList().stream()
                        .map(call -> call.hasCache() ? change.apply(call) : call)
                        .toList();
                stream.send(frame.toBuilder().clearCalls().addAllCalls(calls).build());
            }

            @Override
            public void close() {
                stream.close();
            }

            @Override
            public void fail(StreamFailure why) {
                stream.fail(why);
            }
        };
    }

    private static V1.ControlReply withPlainStripes(V1.ControlReply frame) {
        V1.ControlReply.Builder changed = frame.toBuilder();
        for (V1.Answer.Builder answer : changed.getAnswersBuilderList()) {
            if (answer.getResult().hasCacheChanges()) {
                answer.getResultBuilder()
                        .getCacheChangesBuilder()
                        .getCachesBuilderList()
                        .forEach(cache -> cache.setWritten(withPlainStripes(cache.getWritten()))
                                .setUpdating(withPlainStripes(cache.getUpdating())));
            }
        }
        return changed.build();
    }

    private static ByteString withPlainStripes(ByteString list) {
        CacheKeys keys = CacheKeys.decode(list.asReadOnlyByteBuffer());
        long[] items = IntStream.range(0, keys.size())
                .mapToLong(keys::get)
                .map(item -> CacheKeys.kindOf(item) == CacheKeys.Kind.STRIPE
                        ? CacheKeys.item(CacheKeys.Kind.STRIPE, CacheKeys.stripeOf(item), 0)
                        : item)
                .toArray();
        return ByteString.copyFrom(CacheKeys.of(items).encode());
    }

    @Override
    public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> listener) {
        return wire.watch(endpoint, listener);
    }

    @Override
    public CompletableFuture<V1.StatusReply> status(String endpoint) {
        return wire.status(endpoint);
    }

    @Override
    public void replaceConnection(String endpoint) {
        wire.replaceConnection(endpoint);
    }

    @Override
    public void close() {
        wire.close();
    }
}
