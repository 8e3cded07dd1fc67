package io.whatnot.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** However many clients there are, what they leave unread has a limit. */
final class UnreadBytesTest {
    private static final long MAX = 1_000_000;

    private final UnreadBytes unread = new UnreadBytes(MAX);

    private final class Reader implements UnreadBytes.Client {
        private long bytes;
        private boolean isCutOff;

        void isSent(long more) {
            bytes += more;
            unread.sentTo(this);
        }

        @Override
        public long unreadBytes() {
            return bytes;
        }

        @Override
        public void cutOff(StreamFailure why) {
            assertThat(why.kind()).isEqualTo(StreamFailure.Kind.TOO_SLOW);
            isCutOff = true;
            bytes = 0;
        }
    }

    @Test
    void theClientThatHasLeftTheMostUnreadIsCutOff() {
        Reader slow = new Reader();
        Reader slowest = new Reader();
        Reader quick = new Reader();
        slow.isSent(400_000);
        slowest.isSent(500_000);
        quick.isSent(100_000);
        assertThat(Stream.of(slow, slowest, quick)).noneMatch(reader -> reader.isCutOff);
        quick.isSent(1);
        assertThat(slowest.isCutOff).isTrue();
        assertThat(Stream.of(slow, quick)).noneMatch(reader -> reader.isCutOff);
    }

    @Test
    void whatWasReadIsNotCounted() {
        Reader first = new Reader();
        first.isSent(900_000);
        first.bytes = 0;
        Reader second = new Reader();
        second.isSent(900_000);
        assertThat(Stream.of(first, second)).noneMatch(reader -> reader.isCutOff);
        first.isSent(200_000);
        assertThat(second.isCutOff).isTrue();
    }

    @Test
    void aThousandClientsThatNeverReadLeaveNoMoreThanTheLimit() {
        Reader[] readers = Stream.generate(Reader::new).limit(1_000).toArray(Reader[]::new);
        for (int round = 0; round < 5; round++) {
            for (Reader reader : readers) {
                if (!reader.isCutOff) {
                    reader.isSent(40_000);
                }
                assertThat(Stream.of(readers).mapToLong(each -> each.bytes).sum())
                        .isLessThanOrEqualTo(MAX);
            }
        }
    }
}
