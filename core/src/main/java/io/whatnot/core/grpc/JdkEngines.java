package io.whatnot.core.grpc;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Sets up the JDK's TLS. Netty's own context would first read all the system's root certificates, which slows down a start. */
final class JdkEngines {
    private final SSLContext context;
    private final boolean isClient;
    private final List<String> protocols;
    private final SSLParameters parameters = new SSLParameters();

    JdkEngines(TlsCredentials credentials, boolean isClient, List<String> protocols) throws IOException {
        this.isClient = isClient;
        this.protocols = protocols;
        KeyManager identity = credentials.identity();
        try {
            context = SSLContext.getInstance("TLS");
            context.init(
                    identity == null ? null : new KeyManager[] {identity},
                    new TrustManager[] {credentials.trust()},
                    null);
        } catch (GeneralSecurityException e) {
            throw new IOException("this Java can't set up TLS: " + e.getMessage(), e);
        }
        if (protocols.equals(TlsContext.HTTP_2)) {
            List<String> enabled = List.of(context.getDefaultSSLParameters().getCipherSuites());
            parameters.setCipherSuites(
                    Http2SecurityUtil.CIPHERS.stream().filter(enabled::contains).toArray(String[]::new));
        }
        parameters.setUseCipherSuitesOrder(true);
        if (isClient) {
            parameters.setApplicationProtocols(protocols.toArray(String[]::new));
        } else if (credentials.isStrict()) {
            parameters.setNeedClientAuth(true);
        } else {
            parameters.setWantClientAuth(true);
        }
    }

    /** A server has no host, and the port -1. */
    SSLEngine create(@Nullable String host, int port) {
        SSLEngine engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(isClient);
        engine.setSSLParameters(parameters);
        if (!isClient) { // a client that offers none of the protocols gets no ALPN
            engine.setHandshakeApplicationProtocolSelector((_, offered) ->
                    protocols.stream().filter(offered::contains).findFirst().orElse(""));
        }
        return engine;
    }
}
