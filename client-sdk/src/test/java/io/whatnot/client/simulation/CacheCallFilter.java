package io.whatnot.client.simulation;

import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A client's wire that can change the calls of its caches, and their answers. */
final class CacheCallFilter implements Wire {
    UnaryOperator<V1.Call> change = UnaryOperator.identity();

    /** Makes it look as if either side were of 0.6: a reader gets no notices, and a writer waits in a call of its own. */
    boolean isOfRelease06;

    private final Wire wire;

    CacheCallFilter(Wire wire) {
        this.wire = wire;
    }

    @Override
    public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener) {
        FrameStream<V1.ControlFrame> stream = wire.control(endpoint, new FrameListener<>() {
            @Override
            public void frame(V1.ControlReply frame) {
                listener.frame(isOfRelease06 ? withoutReaders(frame) : frame);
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
                        .map(call -> call.hasCache() ? change.apply(withoutNotice(call)) : call)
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

    private V1.Call withoutNotice(V1.Call call) {
        V1.Call.Builder changed = call.toBuilder();
        if (isOfRelease06 && call.getCache().hasPoll()) {
            changed.getCacheBuilder().getPollBuilder().clearNotice();
        }
        return changed.build();
    }

    private static V1.ControlReply withoutReaders(V1.ControlReply frame) {
        V1.ControlReply.Builder changed = frame.toBuilder();
        changed.getAnswersBuilderList().forEach(V1.Answer.Builder::clearReadersHaveIt);
        return changed.build();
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
