package io.whatnot.core.grpc;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS of a port, or of a client's connections. It uses BoringSSL where Netty finds it, and otherwise the JDK. */
public final class TlsContext {
    private static final Logger LOG = LoggerFactory.getLogger(TlsContext.class);

    /** The protocols of a port that serves only gRPC. */
    public static final List<String> HTTP_2 = List.of(ApplicationProtocolNames.HTTP_2);

    private interface Handlers {
        SslHandler create(Channel socket, @Nullable String host, int port);
    }

    private final TlsCredentials credentials;
    private final boolean isClient;
    private final Handlers handlers;

    private TlsContext(TlsCredentials credentials, boolean isClient, List<String> protocols) throws IOException {
        this.credentials = credentials;
        this.isClient = isClient;
        if (OpenSsl.isAvailable()) {
            SslContext context = boringSsl(credentials, isClient, protocols);
            handlers = (socket, host, port) -> context.newHandler(socket.alloc(), host, port);
        } else {
            JdkEngines engines = new JdkEngines(credentials, isClient, protocols);
            handlers = (socket, host, port) -> {
                Buffers.install(socket, true);
                return new SslHandler(engines.create(host, port));
            };
        }
    }

    private static SslContext boringSsl(TlsCredentials credentials, boolean isClient, List<String> protocols)
            throws IOException {
        ApplicationProtocolConfig alpn = protocols.isEmpty()
                ? ApplicationProtocolConfig.DISABLED
                : new ApplicationProtocolConfig(
                        Protocol.ALPN,
                        SelectorFailureBehavior.NO_ADVERTISE,
                        SelectedListenerFailureBehavior.ACCEPT,
                        protocols);
        KeyManager identity = credentials.identity();
        return (isClient ? SslContextBuilder.forClient().keyManager(identity) : SslContextBuilder.forServer(identity))
                .trustManager(credentials.trust())
                .clientAuth(credentials.isStrict() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL)
                .ciphers(
                        protocols.equals(HTTP_2) ? Http2SecurityUtil.CIPHERS : null,
                        SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(alpn)
                .build();
    }

    /**
     * Returns null without credentials, for plain text.
     *
     * @param protocols those that the server offers by ALPN, the preferred one first
     */
    public static @Nullable TlsContext ofServer(@Nullable TlsCredentials credentials, List<String> protocols)
            throws IOException {
        return credentials == null ? null : new TlsContext(credentials, false, protocols);
    }

    /** Returns null without credentials, for plain text. */
    public static @Nullable TlsContext ofClient(@Nullable TlsCredentials credentials) {
        try {
            return credentials == null ? null : new TlsContext(credentials, true, HTTP_2);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public TlsCredentials credentials() {
        return credentials;
    }

    /** Adds TLS to a socket that a server has accepted. */
    public void secure(Channel socket) {
        add(socket, handlers.create(socket, null, -1), cause -> LOG.debug("TLS has failed: {}", cause.toString()));
    }

    void secure(Channel socket, String host, int port, Consumer<Throwable> failed) {
        SslHandler handler = handlers.create(socket, host, port);
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(credentials.isStrict() ? "HTTPS" : ""); // the JDK ignores null
        handler.engine().setSSLParameters(parameters);
        add(socket, handler, failed);
    }

    private void add(Channel socket, SslHandler handler, Consumer<Throwable> failed) {
        handler.handshakeFuture().addListener(handshake -> {
            if (!handshake.isSuccess()) {
                failed.accept(handshake.cause());
                return;
            }
            Runnable check = () -> checkPeer(socket, handler.engine().getSession(), failed);
            check.run(); // a resumed handshake has asked no trust manager
            long millis = credentials.recheckMillis();
            if (millis > 0) {
                repeat(socket, check, millis);
            }
        });
        socket.pipeline().addLast(handler);
    }

    private static void repeat(Channel socket, Runnable check, long millis) {
        Future<?> checks = socket.eventLoop().scheduleWithFixedDelay(check, millis, millis, TimeUnit.MILLISECONDS);
        socket.closeFuture().addListener(_ -> checks.cancel(false));
    }

    private void checkPeer(Channel socket, SSLSession session, Consumer<Throwable> failed) {
        try {
            Certificate[] shown = session.getPeerCertificates();
            X509Certificate[] chain = Arrays.copyOf(shown, shown.length, X509Certificate[].class);
            if (isClient) {
                credentials.trust().checkServerTrusted(chain, "UNKNOWN");
            } else {
                credentials.trust().checkClientTrusted(chain, "UNKNOWN");
            }
        } catch (SSLPeerUnverifiedException withoutCertificate) {
            // The handshake has allowed that.
        } catch (CertificateException | RuntimeException refused) {
            LOG.info("closing the connection with {}: {}", socket.remoteAddress(), refused.getMessage());
            failed.accept(refused);
            GrpcConnection.closeAtOnce(socket);
        }
    }
}
