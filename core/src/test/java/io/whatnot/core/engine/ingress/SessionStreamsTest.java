package io.whatnot.core.engine.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SessionStreamsTest {
    private final SessionStreams<String> streams = new SessionStreams<>();

    @Test
    void aboveTheLimitTheStreamThatAttachedFirstGetsNoPushes() {
        for (int i = 0; i <= SessionStreams.STREAMS_MAX; i++) {
            streams.add(7, "s" + i);
        }
        assertThat(streams.of(7)).hasSize(SessionStreams.STREAMS_MAX).doesNotContain("s0");
    }

    @Test
    void aSessionIsForgottenWithItsLastStream() {
        streams.add(7, "a");
        streams.add(7, "b");
        streams.remove(7, "a");
        assertThat(streams.of(7)).containsExactly("b");
        streams.remove(7, "b");
        assertThat(streams.sessions()).isEmpty();
    }
}
