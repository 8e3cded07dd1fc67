package io.whatnot.node.port.etcd.connection;

import io.whatnot.core.engine.base.Greeting;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.wire.Peer;
import io.whatnot.node.access.TokenException;
import io.whatnot.node.port.etcd.call.EtcdError;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Objects;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the callers on one connection. etcd's clients send their token with each call, so the last one is
 * remembered, and its signature is checked only now and then. Its expiry and its user are checked each time.
 */
final class Credentials {
    private static final String BEARER = "Bearer ";
    private static final EtcdError NO_ACCOUNT = EtcdError.ofEtcd(Code.PERMISSION_DENIED, "permission denied");

    private final Connections.Node node;
    private final InetAddress address;
    private final @Nullable SSLSession tls;
    private final long certificateEndMillis;
    private @Nullable String lastToken;
    private @Nullable Peer lastPeer;
    private boolean hasShownUser;

    Credentials(Connections.Node node, InetAddress address, @Nullable SSLSession tls) {
        this.node = node;
        this.address = address;
        this.tls = tls;
        this.certificateEndMillis = endMillis(tls);
    }

    /**
     * Returns the caller.
     *
     * @param token with or without {@code Bearer}; null if the call has none
     * @param isRequired whether access control allows the call only to users of the cluster
     */
    Peer identify(@Nullable String token, boolean isRequired) throws RefusedCall {
        if (hasCertificateExpired()) {
            throw new RefusedCall(
                    Code.UNAUTHENTICATED,
                    "the client's certificate has expired, at " + Instant.ofEpochMilli(certificateEndMillis)
                            + "; connect with a new one");
        }
        Peer peer = lastPeer;
        if (peer == null || !Objects.equals(token, lastToken) || !isValid(peer) || lacksUser(peer)) {
            peer = verify(token, isRequired);
        }
        if (isRequired && node.gatekeeper().isOn()) {
            requireAccount(peer);
            hasShownUser = true;
        }
        return peer;
    }

    /** Whether access control is on, and no user of the cluster has made a call on this connection. */
    boolean isStranger() {
        return !hasShownUser && node.gatekeeper().isOn();
    }

    /** Whether a caller that {@link #identify} has returned may still get replies. */
    boolean isValid(Peer peer) {
        return peer.untilNanos() == Peer.FOR_GOOD
                || Greeting.expiry(peer, node.clock(), node.engine().lastKnownState()) == null;
    }

    /** Whether access control is on, and the caller is no user. Even a node is none: keys have rights only for users. */
    boolean lacksUser(Peer peer) {
        return peer.user().isEmpty() && node.gatekeeper().isOn();
    }

    boolean hasCertificateExpired() {
        return certificateEndMillis != Long.MAX_VALUE && System.currentTimeMillis() > certificateEndMillis;
    }

    /** Lets the next call verify its token again: the issuer's key may have been withdrawn. */
    void forget() {
        lastPeer = null;
        lastToken = null;
    }

    private Peer verify(@Nullable String token, boolean isRequired) throws RefusedCall {
        try {
            if (node.needsCertificate()) {
                node.authenticator().requireCertificate(tls);
            }
        } catch (TokenException e) {
            throw refused(e, new EtcdError(Code.UNAUTHENTICATED, String.valueOf(e.getMessage())));
        }
        try {
            Peer peer = node.authenticator().identify(address, tls, authorization(token));
            lastToken = token;
            lastPeer = peer;
            return peer;
        } catch (TokenException e) {
            if (isRequired || token == null) {
                throw refused(e, EtcdError.INVALID_AUTH_TOKEN);
            }
            return verify(null, false); // clients send their old token with a login
        }
    }

    private void requireAccount(Peer peer) throws RefusedCall {
        if (peer.user().isEmpty()) {
            throw refused(node.gatekeeper().unknown(), EtcdError.USER_NAME_IS_EMPTY);
        }
        try {
            node.authenticator().requireAccount(peer);
        } catch (TokenException e) {
            throw refused(e, NO_ACCOUNT);
        }
    }

    /** The client must get etcd's text, so only the audit log has the reason. */
    private RefusedCall refused(TokenException why, EtcdError told) {
        node.gatekeeper().refused(address.getHostAddress(), why);
        return new RefusedCall(told);
    }

    private static @Nullable String authorization(@Nullable String token) {
        if (token == null || token.isBlank()) {
            return null;
        }
        return token.regionMatches(true, 0, BEARER, 0, BEARER.length()) ? token : BEARER + token;
    }

    private static long endMillis(@Nullable SSLSession tls) {
        try {
            return tls != null && tls.getPeerCertificates()[0] instanceof X509Certificate certificate
                    ? certificate.getNotAfter().toInstant().toEpochMilli()
                    : Long.MAX_VALUE;
        } catch (SSLPeerUnverifiedException noCertificate) {
            return Long.MAX_VALUE;
        }
    }
}
