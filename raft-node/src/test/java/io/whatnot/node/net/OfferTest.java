package io.whatnot.node.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class OfferTest {
    @Test
    void bytesOfAnotherProtocolNeedNoMore() {
        assertThat(Offer.hasEntries(Unpooled.copiedBuffer("GET / HTTP/1.1\r\n\r\n", StandardCharsets.US_ASCII)))
                .isFalse();
    }

    @Test
    void anOfferIsReadOnceItsSettingsAreComplete() {
        byte[] preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        byte[] settings = HexFormat.of().parseHex("000006040000000000f1a700000003");
        for (int length = 0; length < preface.length + settings.length; length++) {
            assertThat(Offer.hasEntries(Unpooled.copiedBuffer(preface, settings).slice(0, length)))
                    .isNull();
        }
        assertThat(Offer.hasEntries(Unpooled.copiedBuffer(preface, settings))).isTrue();
    }
}
