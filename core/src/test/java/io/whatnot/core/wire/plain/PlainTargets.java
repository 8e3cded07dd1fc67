package io.whatnot.core.wire.plain;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** The fuzz targets for plain frames. */
public final class PlainTargets {
    private static final int OPEN_STREAM = 1;
    private static final int BYTES_MAX = 100;

    /** What gRPC and the open stream have got. */
    private record Split(String passed, List<String> received) {}

    private PlainTargets() {}

    /** The frames of a connection. However its bytes are cut, each goes where its header says. */
    public static void frames(byte[] input) {
        Split expected = model(input);
        for (int piece : new int[] {1, 7, Math.max(1, input.length)}) {
            assertThat(decoded(input, piece)).isEqualTo(expected);
        }
    }

    /** The first bytes of a client. Once there is a decision, further bytes don't change it. */
    public static void offer(byte[] input) {
        Offer whole = Offer.in(Unpooled.wrappedBuffer(input));
        for (int length = 0; length < Math.min(input.length, 200); length++) {
            Offer early = Offer.in(Unpooled.wrappedBuffer(input, 0, length));
            assertThat(early).isIn(null, whole);
        }
        assertThat(whole != null || input.length < 17_000).isTrue();
    }

    private static Split decoded(byte[] input, int piece) {
        List<String> received = new ArrayList<>();
        PlainConnection.Receiver stream = new PlainConnection.Receiver() {
            @Override
            public boolean accepts(PlainConnection on, byte type, int length) {
                return length <= BYTES_MAX;
            }

            @Override
            public void receive(byte type, ByteBuf content) {
                received.add(type + ":" + ByteBufUtil.hexDump(content));
            }
        };
        EmbeddedChannel channel = new EmbeddedChannel(new PlainConnection(Map.of(OPEN_STREAM, stream), false, () -> 0));
        for (int at = 0; at < input.length; at += piece) {
            channel.writeInbound(Unpooled.copiedBuffer(input, at, Math.min(piece, input.length - at)));
        }
        channel.finish();
        StringBuilder passed = new StringBuilder();
        for (ByteBuf next = channel.readInbound(); next != null; next = channel.readInbound()) {
            passed.append(ByteBufUtil.hexDump(next));
            next.release();
        }
        return new Split(passed.toString(), received);
    }

    private static Split model(byte[] input) {
        ByteBuf bytes = Unpooled.wrappedBuffer(input);
        ByteArrayOutputStream passed = new ByteArrayOutputStream();
        List<String> received = new ArrayList<>();
        for (int start = 0; start + 4 <= input.length; ) {
            int length = bytes.getUnsignedMedium(start);
            int end = start + 9 + length;
            byte type = input[start + 3];
            if (type != (byte) 0xf1 && type != (byte) 0xf2) {
                passed.write(input, start, Math.min(end, input.length) - start);
            } else if (end <= input.length && bytes.getInt(start + 5) == OPEN_STREAM && length <= BYTES_MAX) {
                received.add(type + ":" + HexFormat.of().formatHex(Arrays.copyOfRange(input, start + 9, end)));
            }
            start = end;
        }
        return new Split(HexFormat.of().formatHex(passed.toByteArray()), received);
    }
}
