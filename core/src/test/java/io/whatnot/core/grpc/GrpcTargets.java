package io.whatnot.core.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** gRPC's decoders, for the fuzzer. */
public final class GrpcTargets {
    private static final ConnectionLimits LIMITS = new ConnectionLimits(4, 1 << 16, 1 << 10, 1 << 10, 60_000, 60_000);
    private static final int PIECE_BYTES = 9;

    private GrpcTargets() {}

    /** The bytes follow a client's preface. Each call that begins ends once, and nothing fails by a bug. */
    public static void server(byte[] input) {
        EmbeddedChannel socket = new EmbeddedChannel();
        List<Observed> calls = new ArrayList<>();
        Service service = (call, _, _) -> {
            calls.add(new Observed(call));
            return calls.getLast();
        };
        ServerConnection.serve(socket, LIMITS, service, new Counted());
        socket.pipeline().fireChannelRead(Http2CodecUtil.connectionPrefaceBuf());
        feed(socket, socket, input, calls);
    }

    /** The bytes are a server's. The same holds for the client's two calls. */
    public static void client(byte[] input) {
        EmbeddedChannel loop = new EmbeddedChannel();
        EmbeddedChannel socket = new EmbeddedChannel(false, false);
        GrpcChannel channel = new GrpcChannel(
                "127.0.0.1",
                1,
                new GrpcChannel.Options(loop.eventLoop(), () -> socket, Runnable::run, null, LIMITS, Map.of()));
        List<Observed> calls = List.of(new Observed(null), new Observed(null));
        for (Observed listener : calls) {
            ClientCall call = channel.newCall("/a/b", listener);
            call.start(Map.of());
            call.send(BytesValue.getDefaultInstance());
        }
        loop.runPendingTasks();
        feed(loop, socket, input, calls);
    }

    private static void feed(EmbeddedChannel loop, EmbeddedChannel socket, byte[] input, List<Observed> calls) {
        List<String> bugs = new ArrayList<>();
        socket.pipeline().get(GrpcConnection.class).connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onGoAwaySent(int lastStream, long error, ByteBuf text) {
                String said = text.toString(StandardCharsets.UTF_8);
                if (error == Http2Error.INTERNAL_ERROR.code() && said.matches("(?s).*(null|Index|index).*")) {
                    bugs.add(said);
                }
            }
        });
        for (int from = 0; from < input.length && socket.isActive(); from += PIECE_BYTES) {
            socket.pipeline()
                    .fireChannelRead(Unpooled.copiedBuffer(input, from, Math.min(PIECE_BYTES, input.length - from)))
                    .fireChannelReadComplete();
            loop.runPendingTasks();
        }
        GrpcConnection.closeAtOnce(socket);
        loop.runPendingTasks();
        socket.releaseOutbound();
        if (!bugs.isEmpty()
                || calls.stream()
                        .anyMatch(call -> call.ends.size() != 1
                                || call.ends.getFirst().text().contains("see the log"))) {
            throw new AssertionError(
                    bugs + " " + calls.stream().map(call -> call.ends).toList());
        }
    }

    /** On a server, it sends each message back. */
    private static final class Observed implements ServerCall.Listener {
        final List<Status> ends = new ArrayList<>();
        private final @Nullable ServerCall call;

        Observed(@Nullable ServerCall call) {
            this.call = call;
        }

        @Override
        public void message(ByteString message) {
            if (!ends.isEmpty()) {
                ends.add(new Status(Code.INTERNAL, "a message after the end"));
            } else if (call != null) {
                call.send(message);
            }
        }

        @Override
        public void requestsEnded() {
            invalid(Status.OK);
        }

        @Override
        public void invalid(Status why) {
            Objects.requireNonNull(call).end(why);
        }

        @Override
        public void closed(Status status) {
            ends.add(status);
        }
    }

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
        Messages messages = new Messages(2 << 20, true, memory);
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
        } catch (StatusException refused) {
            outcomes.add(refused.status().text());
        }
        messages.clear();
        if (memory.bytes != 0) {
            throw new AssertionError(memory.bytes + " bytes stay reserved");
        }
        return outcomes;
    }

    static final class Counted implements Messages.Memory {
        long bytes;

        @Override
        public void reserve(int more) {
            bytes += more;
        }

        @Override
        public void release(int fewer) {
            bytes -= fewer;
        }
    }
}
