package io.whatnot.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** What users read when a connection fails. */
final class GrpcFailuresTest {
    @Test
    void aClosedConnectionIsNotBlamedOnTlsAlone() {
        Status closed = Status.UNAVAILABLE.withDescription("Network closed for unknown reason");

        assertThat(GrpcFailures.of(closed.asException()).message()).containsSubsequence("may have stopped", "uses TLS");
    }
}
