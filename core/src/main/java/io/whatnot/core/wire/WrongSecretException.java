package io.whatnot.core.wire;

import java.security.cert.CertificateException;

/** A peer's certificate is not that of this process's secret. The message has the way out. */
public final class WrongSecretException extends CertificateException {
    private static final long serialVersionUID = 1L;

    private final boolean isOfThisCluster;

    WrongSecretException(String message, boolean isOfThisCluster) {
        super(message);
        this.isOfThisCluster = isOfThisCluster;
    }

    /** Whether a {@link ListedKeys list} was read, and lacks the certificate. */
    public boolean isNotListed() {
        return getCause() != null;
    }

    /** Whether the certificate says that the peer is a node of this cluster. */
    boolean isOfThisCluster() {
        return isOfThisCluster;
    }
}
