package io.whatnot.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.core.wire.Origin;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Who may administer from another machine, without a secret and without access control. */
final class AuthenticatorTest {
    /** Reserved for documentation. Nothing connects to it. */
    private static final byte[] OTHER_MACHINE = {(byte) 192, 0, 2, 1};

    private final SystemScheduler scheduler = new SystemScheduler("authenticator");
    private final GrpcWire nowhere = Wires.plain();
    private final Engine engine = new Engine(
            new Engine.Options("test", "127.0.0.1:7400", 500),
            new DirectLog(),
            scheduler,
            Runnable::run,
            Runnable::run,
            nowhere);

    @AfterEach
    void stop() {
        nowhere.close();
        scheduler.close();
    }

    private Origin origin(String cluster, boolean isElastic, @Nullable SSLSession session) throws Exception {
        Gatekeeper gatekeeper = new Gatekeeper(engine, false, false, null, null, Runnable::run);
        return new Authenticator(cluster, new NodeHosts(List::of, Runnable::run, isElastic), gatekeeper)
                .identify(InetAddress.getByAddress(OTHER_MACHINE), session, null)
                .origin();
    }

    private static SSLSession showing(@Nullable Certificate certificate) {
        return (SSLSession) Proxy.newProxyInstance(
                AuthenticatorTest.class.getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (proxy, method, arguments) -> {
                    if (certificate == null) {
                        throw new SSLPeerUnverifiedException("no certificate");
                    }
                    return new Certificate[] {certificate};
                });
    }

    @Test
    void inPlainTextOnlyAnElasticNodeTrustsEverybody() throws Exception {
        assertThat(origin("test", true, null)).isEqualTo(Origin.HERE);
        assertThat(origin("test", false, null)).isEqualTo(Origin.ELSEWHERE);
    }

    @Test
    void withTlsAnElasticNodeTrustsOnlyTheNodesOfItsCluster() throws Exception {
        SSLSession ofNode;
        try (InputStream in = getClass().getResourceAsStream("/pem/certificate.der")) {
            ofNode = showing(CertificateFactory.getInstance("X.509").generateCertificate(in));
        }

        assertThat(origin("test", true, ofNode)).isEqualTo(Origin.HERE);
        assertThat(origin("other", true, ofNode)).isEqualTo(Origin.ELSEWHERE);
        assertThat(origin("test", true, showing(null))).isEqualTo(Origin.ELSEWHERE);
        assertThat(origin("test", false, ofNode)).isEqualTo(Origin.ELSEWHERE);
    }
}
