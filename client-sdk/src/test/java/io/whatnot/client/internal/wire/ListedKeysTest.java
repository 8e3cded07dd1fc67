package io.whatnot.client.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.OpenSsl;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.GrpcFailures;
import io.whatnot.core.wire.ListedKeys;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A peer learns whether its key was looked for in vain, also from the JDK's TLS. The system tests have BoringSSL. */
final class ListedKeysTest {
    @ParameterizedTest
    @CsvSource({"UNKNOWN,OWN_CERTIFICATE_UNCHECKED", "NOT_LISTED,OWN_CERTIFICATE_REFUSED"})
    void theAlertTellsTheVerdict(ListedKeys.Verdict verdict, StreamFailure.Reason reason) throws Exception {
        assertThat(OpenSsl.isAvailable()).isFalse();
        TlsCredentials own = new CurrentSecret(ClusterSecret.create("shop"), any -> verdict).forPeers();
        Server server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        TlsServerCredentials.newBuilder()
                                .keyManager(own.identity())
                                .trustManager(own.trust())
                                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                                .build())
                .build()
                .start();
        try (NettyChannels channels = new NettyChannels(
                        new CurrentSecret(ClusterSecret.create("shop"), any -> ListedKeys.Verdict.LISTED));
                Wire wire = channels.wire(null)) {
            // A reset of the connection can overtake the alert.
            await().untilAsserted(() -> assertThat(wire.status("127.0.0.1:" + server.getPort())
                            .handle((reply, failure) -> GrpcFailures.of(failure).reason())
                            .join())
                    .isEqualTo(reason));
        } finally {
            server.shutdownNow();
        }
    }
}
