package io.whatnot.node.port.etcd.grpc;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import java.util.ArrayList;
import java.util.List;

/** What finds the messages of a gRPC call, for the fuzzer. */
public final class GrpcTargets {
    private GrpcTargets() {}

    /** The bytes are those of a stream. They give the same messages however they arrive. */
    public static void stream(byte[] input) {
        List<Object> whole = outcomes(input, input.length + 1);
        if (!whole.equals(outcomes(input, 3))) {
            throw new AssertionError("in pieces it is something else than " + whole);
        }
    }

    /** The messages, and then the text of the refusal if there is one. No memory may stay reserved. */
    static List<Object> outcomes(byte[] stream, int pieceBytes) {
        List<Object> outcomes = new ArrayList<>();
        Counted memory = new Counted();
        GrpcMessages messages = new GrpcMessages(memory);
        try {
            for (int from = 0; from < stream.length; from += pieceBytes) {
                ByteBuf piece = Unpooled.wrappedBuffer(stream, from, Math.min(pieceBytes, stream.length - from));
                while (piece.isReadable()) {
                    ByteString message = messages.next(piece);
                    if (message != null) {
                        outcomes.add(message);
                    }
                }
            }
        } catch (RefusedCall refused) {
            outcomes.add(refused.error().text());
        }
        messages.clear();
        if (memory.bytes != 0) {
            throw new AssertionError(memory.bytes + " bytes stay reserved");
        }
        return outcomes;
    }

    private static final class Counted implements GrpcMessages.Memory {
        long bytes;

        @Override
        public void reserve(long more) {
            bytes += more;
        }

        @Override
        public void release(long fewer) {
            bytes -= fewer;
        }
    }
}
