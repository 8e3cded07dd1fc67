package io.whatnot.node.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.whatnot.core.wire.CertificateDates;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.WrongSecretException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Explains connections whose TLS does not fit: another secret or authority, or TLS on one side only. Their server
 * would log nothing, or a stack trace for each attempt. This class logs at most one line a minute.
 */
final class FailedHandshakes {
    private static final Logger LOG = LoggerFactory.getLogger(FailedHandshakes.class);
    private static final long WARN_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int REASON_CHARACTERS_MAX = 400;

    /** The first byte that a client sends: with TLS, and with HTTP/2 in plain text. */
    private static final byte TLS_HANDSHAKE = 22;

    private static final byte HTTP2_PREFACE = 'P';

    /** The fatal alert protocol_version (RFC 8446, section 6). It tells a client in plain text that the port uses TLS. */
    private static final String TLS_ALERT = "15030300020246";

    /** An empty SETTINGS frame. It tells a client with TLS that the port has none. */
    private static final String HTTP2_GREETING = "000000040000000000";

    /**
     * How the JDK and BoringSSL word a missing or refused certificate. Handshakes also fail in a healthy cluster, with
     * other words, when a peer stops.
     */
    private static final Pattern REFUSAL =
            Pattern.compile("certificate|unknown.ca|alert.*internal.error", Pattern.CASE_INSENSITIVE);

    /** How they word the peer's alert that this node's certificate is outside its dates. */
    private static final Pattern EXPIRY = Pattern.compile("alert.*certificate.expired", Pattern.CASE_INSENSITIVE);

    private static final String ADVICE = ". If the cluster has a secret, give all instances and clients the same "
            + ClusterSecret.VARIABLE + "; otherwise check their settings for TLS";

    private final String whose;
    private final boolean hasListOfKeys;
    private final AtomicLong warnNanos = new AtomicLong(System.nanoTime() - WARN_NANOS);

    FailedHandshakes(String whose, boolean hasListOfKeys) {
        this.whose = whose;
        this.hasListOfKeys = hasListOfKeys;
    }

    /** Watches a connection that has not read anything yet. */
    void watch(Channel channel) {
        channel.pipeline().addFirst(new FirstBytes(((InetSocketAddress) channel.remoteAddress()).getHostString()));
    }

    private void warn(String host, String reason) {
        long now = System.nanoTime();
        long last = warnNanos.get();
        if (now - last >= WARN_NANOS && warnNanos.compareAndSet(last, now)) {
            LOG.warn(
                    "a connection of {} from {} failed: {}. This is logged at most once a minute", whose, host, reason);
        }
    }

    private void warnIfRefused(String host, Throwable failure) {
        Throwable telling = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                telling = cause;
                break;
            }
        }
        if (hasListOfKeys && !(telling instanceof WrongSecretException wrong && wrong.isNotListed())) {
            return; // one side has yet to read the other's key
        }
        String text = String.valueOf(telling.getMessage()).replaceAll("\\p{Cntrl}", " "); // it may quote the peer
        text = text.substring(0, Math.min(text.length(), REASON_CHARACTERS_MAX));
        Optional<String> outdated = CertificateDates.problemOfPeer(failure);
        if (outdated.isPresent() || telling instanceof WrongSecretException) {
            warn(host, outdated.orElse(text));
        } else if (EXPIRY.matcher(text).find()) {
            warn(
                    host,
                    "it says that this node's certificate has expired. Renew it; another warning has its date. If there"
                            + " is none, set the peer's clock");
        } else if (telling instanceof CertificateException
                || REFUSAL.matcher(text).find()) {
            warn(host, "one side does not accept the certificate of the other (" + text + ")" + ADVICE);
        }
    }

    /** Leaves the pipeline after the first bytes, unless it refuses them. */
    private final class FirstBytes extends ChannelInboundHandlerAdapter {
        private final String host;
        private boolean refused;

        FirstBytes(String host) {
            this.host = host;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (refused || !bytes.isReadable()) {
                bytes.release();
                return;
            }
            SslHandler tls = context.pipeline().get(SslHandler.class);
            if (bytes.getByte(bytes.readerIndex()) == (tls == null ? TLS_HANDSHAKE : HTTP2_PREFACE)) {
                bytes.release();
                refuse(context, tls != null);
                return;
            }
            if (tls != null) {
                tls.handshakeFuture().addListener(handshake -> {
                    if (!handshake.isSuccess()) {
                        warnIfRefused(host, handshake.cause());
                    }
                });
            }
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
        }

        /**
         * The client closes when it reads the alert, or the greeting of HTTP/2. An earlier close could reset the
         * connection, and the client would not learn why.
         */
        private void refuse(ChannelHandlerContext context, boolean hasTls) {
            refused = true;
            context.writeAndFlush(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hasTls ? TLS_ALERT : HTTP2_GREETING)));
            warn(host, (hasTls ? "it has no TLS, and this node has" : "it has TLS, and this node has none") + ADVICE);
            context.executor().schedule(() -> context.close(), 1, TimeUnit.SECONDS);
        }
    }
}
