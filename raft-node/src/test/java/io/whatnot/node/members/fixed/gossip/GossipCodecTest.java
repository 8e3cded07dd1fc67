package io.whatnot.node.members.fixed.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.scalecube.cluster.Member;
import io.scalecube.cluster.transport.api.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What other nodes may have this one read. */
final class GossipCodecTest {
    private static final int MESSAGE = 1;
    private static final int STATUS = 7;
    private static final int SYNC = 8;

    @Test
    void aMessageOfTheLibraryIsReadAsItWasWritten() throws IOException {
        Member member = new Member("1", null, "127.0.0.1:7401", "shop");

        Message read = GossipCodec.decode(GossipCodec.encode(
                Message.withData(member).qualifier("sc/ping").correlationId("7").build()));

        assertThat(read.<Member>data()).isEqualTo(member);
        assertThat(read.qualifier()).isEqualTo("sc/ping");
        assertThat(read.correlationId()).isEqualTo("7");
    }

    @Test
    void whatTheLibraryDoesNotSendCanNeitherBeWrittenNorRead() {
        assertThatThrownBy(() -> GossipCodec.encode(Message.fromData(new ArrayList<>())))
                .hasMessageContaining("class java.util.ArrayList");
        assertThatThrownBy(() -> GossipCodec.decode(bytes(99))).hasMessageContaining("class 99");
    }

    @Test
    void bytesThatAreNoMessageAreRefusedWhateverTheySay() {
        byte[] deep = new byte[1_000];
        for (int i = 0; i < deep.length; i += 5) {
            deep[i] = MESSAGE; // without headers, and with another one as its data
        }
        assertThatThrownBy(() -> GossipCodec.decode(ByteString.copyFrom(deep))).hasMessageContaining("at depth 10");
        assertThatThrownBy(() -> GossipCodec.decode(bytes(SYNC, 0x7f, 0xff, 0xff, 0xff)))
                .hasMessageContaining("a size of 2147483647");
        for (ByteString wrong :
                List.of(ByteString.EMPTY, bytes(-1), bytes(-2, 0, 1, 'x'), bytes(MESSAGE), bytes(STATUS, 0, 1, 'x'))) {
            assertThatThrownBy(() -> GossipCodec.decode(wrong)).isInstanceOf(IOException.class);
        }
    }

    private static ByteString bytes(int... values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return ByteString.copyFrom(bytes);
    }
}
