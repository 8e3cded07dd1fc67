package io.whatnot.node.port.etcd.json;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import io.whatnot.node.port.etcd.v3.TxnRequest;
import io.whatnot.node.port.etcd.v3.WatchRequest;
import java.util.ArrayList;
import java.util.List;

/** What reads the bodies of etcd's clients, for the fuzzer. */
public final class JsonTargets {
    private JsonTargets() {}

    /** The bytes are a body. It gives the same requests however it arrives, and each survives being written and read. */
    public static void body(byte[] input) throws RefusedCall {
        for (Message prototype : List.of(TxnRequest.getDefaultInstance(), WatchRequest.getDefaultInstance())) {
            List<Object> whole = outcomes(prototype, input, input.length + 1);
            if (!whole.equals(outcomes(prototype, input, 3))) {
                throw new AssertionError("in pieces it is something else than " + whole);
            }
            for (Object outcome : whole) {
                if (outcome instanceof Message request
                        && !JsonReader.read(prototype, write(request)).equals(request)) {
                    throw new AssertionError("written and read again it is another: " + request);
                }
            }
        }
    }

    /** The requests, and then the text of the refusal if there is one. */
    static List<Object> outcomes(Message prototype, byte[] body, int pieceBytes) {
        List<Object> outcomes = new ArrayList<>();
        JsonObjects objects = new JsonObjects();
        try {
            for (int from = 0; from < body.length; from += pieceBytes) {
                ByteBuf piece = Unpooled.wrappedBuffer(body, from, Math.min(pieceBytes, body.length - from));
                while (piece.isReadable()) {
                    byte[] object = objects.next(piece);
                    if (object != null) {
                        outcomes.add(JsonReader.read(prototype, object));
                    }
                }
            }
            objects.requireComplete();
        } catch (RefusedCall refused) {
            outcomes.add(refused.error().text());
        }
        return outcomes;
    }

    static byte[] write(Message message) {
        ByteBuf bytes = JsonWriter.object(
                new UnpooledByteBufAllocator(false), 64, false, json -> JsonWriter.fields(json, message));
        try {
            return ByteBufUtil.getBytes(bytes);
        } finally {
            bytes.release();
        }
    }
}
