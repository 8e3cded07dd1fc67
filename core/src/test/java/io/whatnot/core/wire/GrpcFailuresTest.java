package io.whatnot.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.Status;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

/** What users read when a connection fails. */
final class GrpcFailuresTest {
    @Test
    void aClosedConnectionIsNotBlamedOnTlsAlone() {
        Status closed = new Status(Code.UNAVAILABLE, "", new ClosedChannelException());

        assertThat(GrpcFailures.of(closed).message()).containsSubsequence("may have stopped", "uses TLS");
    }
}
