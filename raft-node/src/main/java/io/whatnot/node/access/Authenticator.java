package io.whatnot.node.access;

import io.whatnot.core.wire.Origin;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.TlsFiles;
import io.whatnot.core.wire.Tokens;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.concurrent.TimeUnit;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Identifies a caller by its remote address, its certificate, and the token of the call. Never blocks. */
public final class Authenticator {
    private static final String BEARER = "Bearer ";

    private final String cluster;
    private final NodeHosts nodes;
    private final Gatekeeper gatekeeper;

    /** Creates an authenticator for the given cluster and node hosts. */
    public Authenticator(String cluster, NodeHosts nodes, Gatekeeper gatekeeper) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.gatekeeper = gatekeeper;
    }

    /**
     * Identifies the caller.
     *
     * @param address the remote address; null if there is none
     * @param session the connection's TLS session; null without TLS
     * @param authorization the call's header {@code Authorization}; null if it has none
     * @throws TokenException if the header is invalid
     */
    public Peer identify(@Nullable InetAddress address, @Nullable SSLSession session, @Nullable String authorization)
            throws TokenException {
        X509Certificate certificate = certificate(session);
        Origin origin = originOf(address, session != null, certificate);
        if (authorization != null && gatekeeper.isOn()) {
            if (!authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
                throw gatekeeper.unknown();
            }
            String token = authorization.substring(BEARER.length()).strip();
            if (token.length() > Tokens.BYTES_MAX) {
                throw new TokenException(Tokens.tooLarge(token));
            }
            Identity identity = gatekeeper.check(token);
            return new Peer(
                    origin,
                    identity.user(),
                    false,
                    System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(identity.validMillis()),
                    identity.passwordSince());
        }
        if (certificate == null) {
            return Peer.at(origin);
        }
        if (origin == Origin.SECRET) {
            return gatekeeper.holderOfSecret();
        }
        boolean isNode = TlsFiles.isNode(certificate, cluster);
        return new Peer(origin, isNode ? "" : commonName(certificate), isNode, Peer.FOR_GOOD, 0);
    }

    /** Whoever could join an elastic cluster could also lead it. So such a caller counts as on a node's machine. */
    private Origin originOf(@Nullable InetAddress address, boolean hasTls, @Nullable X509Certificate certificate) {
        if (certificate != null && gatekeeper.hasSecret()) {
            return Origin.SECRET;
        }
        boolean couldJoin =
                nodes.areElastic() && (!hasTls || (certificate != null && TlsFiles.isNode(certificate, cluster)));
        return couldJoin ? Origin.HERE : nodes.originOf(address);
    }

    /** Rejects a connection without a client certificate. The handshake has verified a certificate that was sent. */
    public void requireCertificate(@Nullable SSLSession session) throws TokenException {
        if (certificate(session) == null) {
            throw new TokenException("this node needs a client certificate for everything but health checks, because"
                    + (gatekeeper.hasSecret()
                            ? " it has a secret. Send its key and certificate; see docs/servers/security.md"
                            : " tls.clients is required. Send a certificate of an authority that the node accepts"));
        }
    }

    /** Rejects an unauthenticated caller if access control is enabled. */
    public void requireKnown(Peer peer) throws TokenException {
        if (gatekeeper.isOn() && peer.user().isEmpty() && !peer.isNode()) {
            throw gatekeeper.unknown();
        }
    }

    /** Rejects a caller that is neither a node nor a user of the cluster. Needs no leader. */
    public void requireAccount(Peer peer) throws TokenException {
        if (!peer.isNode()) {
            gatekeeper.requireAccount(peer.user());
        }
    }

    private static @Nullable X509Certificate certificate(@Nullable SSLSession session) {
        try {
            return session != null && session.getPeerCertificates()[0] instanceof X509Certificate certificate
                    ? certificate
                    : null;
        } catch (SSLPeerUnverifiedException e) {
            return null; // the client sent no certificate, which is allowed
        }
    }

    /** The user that a certificate names; empty if it names none. */
    static String commonName(X509Certificate certificate) {
        try {
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN") && part.getValue() instanceof String name) {
                    return name;
                }
            }
            return "";
        } catch (InvalidNameException e) {
            return "";
        }
    }
}
