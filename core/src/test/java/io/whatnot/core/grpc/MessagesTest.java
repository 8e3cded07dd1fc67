package io.whatnot.core.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** The bytes of gRPC's messages and errors. */
final class MessagesTest {
    @Test
    void messagesAreFoundWhereverTheirBytesAreCut() {
        List<ByteString> sent = List.of(
                ByteString.EMPTY,
                ByteString.copyFromUtf8("a".repeat(2_000)).concat(ByteString.copyFromUtf8("b".repeat(200))),
                ByteString.copyFromUtf8("c"),
                ByteString.EMPTY);
        ByteBuf stream = Unpooled.buffer();
        for (ByteString message : sent) {
            ByteBuf bytes = Messages.withPrefix(message, UnpooledByteBufAllocator.DEFAULT);
            stream.writeBytes(bytes);
            bytes.release();
        }

        for (int pieceBytes : new int[] {1, 4, 5, 6, 1_000, 10_000}) {
            assertThat(GrpcTargets.outcomes(ByteBufUtil.getBytes(stream), pieceBytes))
                    .isEqualTo(sent);
        }
    }

    @Test
    void anUnknownFlagOrAnOversizedMessageIsRefusedAtItsPrefix() {
        assertThat(outcomes("0200000000")).singleElement().asString().contains("names no encoding");
        assertThat(outcomes("00ffffffff"))
                .containsExactly("grpc: received message larger than max (4294967295 vs. 2097152)");
        assertThat(outcomes("0000200000" + "00")).isEmpty();
    }

    @Test
    void theTextOfAnErrorIsEscapedAndFitsIntoTheHeadersOfAnyClient() {
        assertThat(text("/größe is 5 % locked\n")).isEqualTo("/gr%C3%B6%C3%9Fe is 5 %25 locked%0A");
        assertThat(text("ö".repeat(10_000))).hasSizeLessThan(7_000).endsWith("...");
    }

    @Test
    void aCompressedMessageHasTheSameLimit() throws IOException {
        assertThat(GrpcTargets.outcomes(gzipped(2 << 20), 100)).containsExactly(ByteString.copyFrom(new byte[2 << 20]));
        assertThat(GrpcTargets.outcomes(gzipped(64 << 20), 100))
                .singleElement()
                .asString()
                .contains("larger than max");
        assertThat(outcomes("0100000001ff")).singleElement().asString().contains("not valid gzip");
    }

    @Test
    void aTextComesBackAsItWasSentAndAMalformedOneIsKept() {
        Status sent = new Status(Code.ABORTED, " 1+1 = 100 %, größer ");
        assertThat(GrpcHeaders.statusIn(GrpcHeaders.trailers(sent, true), true)).isEqualTo(sent);
        assertThat(GrpcHeaders.statusIn(
                        new DefaultHttp2Headers().add("grpc-status", "99").add("grpc-message", "5 %"), true))
                .isEqualTo(new Status(Code.UNKNOWN, "5 %"));
    }

    @Test
    void aProxysErrorGetsTheCodeOfTheSpecification() {
        Map.of(
                        "400",
                        Code.INTERNAL,
                        "401",
                        Code.UNAUTHENTICATED,
                        "404",
                        Code.UNIMPLEMENTED,
                        "502",
                        Code.UNAVAILABLE,
                        "200",
                        Code.UNKNOWN)
                .forEach((http, code) -> assertThat(GrpcHeaders.statusIn(new DefaultHttp2Headers().status(http), false))
                        .extracting(Status::code)
                        .isEqualTo(code));
    }

    @Test
    void theCodesHaveTheNumbersOfGrpcJava() {
        for (io.grpc.Status.Code code : io.grpc.Status.Code.values()) {
            assertThat(Code.valueOf(code.name()).value()).isEqualTo(code.value());
        }
    }

    private static byte[] gzipped(int zeros) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(new byte[zeros]);
        }
        return ByteBuffer.allocate(5 + packed.size())
                .put((byte) 1)
                .putInt(packed.size())
                .put(packed.toByteArray())
                .array();
    }

    private static List<Object> outcomes(String hex) {
        return GrpcTargets.outcomes(HexFormat.of().parseHex(hex), 2);
    }

    private static String text(String error) {
        return String.valueOf(GrpcHeaders.trailers(new Status(Code.FAILED_PRECONDITION, error), false)
                .get("grpc-message"));
    }
}
