package io.whatnot.core.wire;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/** Shows one certificate, which can be replaced while handshakes run. */
final class OwnCertificate extends X509ExtendedKeyManager {
    /** A handshake asks for the chain and the key in two steps. Each certificate has its own alias, so that they fit. */
    private record Version(int alias, CertifiedKey own, CertifiedKey previous) {}

    private volatile Version latest;

    OwnCertificate(CertifiedKey first) {
        this.latest = new Version(0, first, first);
    }

    synchronized void replace(CertifiedKey next) {
        latest = new Version(latest.alias + 1, next, latest.own);
    }

    List<X509Certificate> chain() {
        return latest.own.chain();
    }

    private String alias() {
        return String.valueOf(latest.alias);
    }

    private CertifiedKey named(String alias) {
        Version now = latest;
        return String.valueOf(now.alias).equals(alias) ? now.own : now.previous;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return named(alias).chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return named(alias).key();
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return alias();
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return alias();
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return alias();
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return alias();
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {alias()};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[] {alias()};
    }
}
