package io.whatnot.core.wire;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A private key, and the certificate that belongs to it.
 *
 * @param chain the certificate, followed by intermediate certificates
 */
public record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {
    /**
     * Reads the two files, which may be the same.
     *
     * @throws IOException if one is invalid, or the key does not fit. During a rotation, one file may still be old
     */
    public static CertifiedKey read(Path certificate, Path key) throws IOException {
        CertifiedKey read = new CertifiedKey(PemFile.certificates(certificate), PemFile.key(key));
        try {
            if (read.fits(read.chain.get(0))) {
                return read;
            }
            for (X509Certificate later : read.chain) {
                if (read.fits(later)) {
                    throw new IOException(certificate + " has the certificate of the key " + key + " ("
                            + later.getSubjectX500Principal() + ") after another one. Move it to the top of the file");
                }
            }
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    "Java can't sign with the key " + key + ": " + e.getMessage()
                            + ". Use an RSA key, or an EC key with the curve P-256 or P-384",
                    e);
        }
        throw new IOException("the key " + key + " does not belong to the certificate " + certificate
                + ". These commands print the same for the right files: openssl pkey -in " + key
                + " -pubout, and openssl x509 -in " + certificate + " -noout -pubkey");
    }

    boolean fits(X509Certificate certificate) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> key.getAlgorithm();
                });
        byte[] message = {1};
        signature.initSign(key);
        signature.update(message);
        byte[] signed = signature.sign();
        try {
            signature.initVerify(certificate.getPublicKey());
            signature.update(message);
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException otherKindOrSize) {
            return false;
        }
    }

    /** Hides the key. */
    @Override
    public String toString() {
        return "the key of " + chain.get(0).getSubjectX500Principal();
    }
}
