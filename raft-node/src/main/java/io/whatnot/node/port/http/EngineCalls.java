package io.whatnot.node.port.http;

import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Request;
import io.whatnot.core.protocol.QueryCodec;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Peer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The calls of one exchange to the engine, in the messages that the API shows as JSON. A result may be a refusal. */
final class EngineCalls {
    private final Engine engine;
    private final Peer peer;
    private final Executor loop;

    /** The futures complete on {@code loop}. */
    EngineCalls(Engine engine, Peer peer, Executor loop) {
        this.engine = engine;
        this.peer = peer;
        this.loop = loop;
    }

    CompletableFuture<V1.Result> read(V1.Read read) {
        return call(sink -> {
            Query query = QueryCodec.decode(read);
            engine.read(query, read.getConsistency() == V1.Consistency.CONSISTENCY_LINEARIZABLE, peer, sink);
        });
    }

    /** Reads a page of a listing from this node's state. */
    CompletableFuture<V1.Result> list(V1.List list) {
        return read(V1.Read.newBuilder()
                .setConsistency(V1.Consistency.CONSISTENCY_NODE)
                .setList(list)
                .build());
    }

    CompletableFuture<V1.Result> submit(V1.Request.Builder request) {
        return call(sink -> engine.submit(decode(request.build()), peer, sink));
    }

    private static Request decode(V1.Request request) {
        try {
            return RequestCodec.decodeNew(request.toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private CompletableFuture<V1.Result> call(Consumer<Answer.Sink> call) {
        CompletableFuture<V1.Result> result = new CompletableFuture<>();
        Answer.Sink sink = answer -> loop.execute(() -> result.complete(ResultCodec.encode(answer.result())));
        try {
            call.accept(sink);
        } catch (IllegalArgumentException broken) {
            sink.answer(new Answer(Answer.refusal(broken), 0, true));
        }
        return result;
    }
}
