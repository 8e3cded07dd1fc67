package io.whatnot.node.port.etcd.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.whatnot.node.port.etcd.call.EtcdError;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of gRPC's messages and errors. */
final class GrpcMessagesTest {
    @Test
    void messagesAreFoundWhereverTheirBytesAreCut() {
        List<ByteString> sent = List.of(
                ByteString.EMPTY,
                ByteString.copyFromUtf8("a".repeat(2_000)).concat(ByteString.copyFromUtf8("b".repeat(200))),
                ByteString.copyFromUtf8("c"),
                ByteString.EMPTY);
        ByteBuf stream = Unpooled.buffer();
        for (ByteString message : sent) {
            ByteBuf bytes = GrpcMessages.withPrefix(message, UnpooledByteBufAllocator.DEFAULT);
            stream.writeBytes(bytes);
            bytes.release();
        }

        for (int pieceBytes : new int[] {1, 4, 5, 6, 1_000, 10_000}) {
            assertThat(GrpcTargets.outcomes(ByteBufUtil.getBytes(stream), pieceBytes))
                    .isEqualTo(sent);
        }
    }

    @Test
    void aCompressedOrOversizedMessageIsRefusedAtItsPrefix() {
        assertThat(outcomes("0100000000")).singleElement().asString().contains("turn compression off");
        assertThat(outcomes("00ffffffff"))
                .containsExactly("grpc: received message larger than max (4294967295 vs. 2097152)");
        assertThat(outcomes("0000200000" + "00")).isEmpty();
    }

    @Test
    void theTextOfAnErrorIsEscapedAndFitsIntoTheHeadersOfAnyClient() {
        assertThat(text("/größe is 5 % locked\n")).isEqualTo("/gr%C3%B6%C3%9Fe is 5 %25 locked%0A");
        assertThat(text("ö".repeat(10_000))).hasSizeLessThan(7_000).endsWith("...");
    }

    private static List<Object> outcomes(String hex) {
        return GrpcTargets.outcomes(HexFormat.of().parseHex(hex), 2);
    }

    private static String text(String error) {
        return String.valueOf(GrpcHeaders.trailers(new EtcdError(Code.FAILED_PRECONDITION, error), false)
                .get("grpc-message"));
    }
}
