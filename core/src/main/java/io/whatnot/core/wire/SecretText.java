package io.whatnot.core.wire;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The PEM text of a {@link ClusterSecret}. Variables, YAML and stores of secrets all change its line ends, so reading
 * ignores white space, escapes and quotes, and accepts the whole in Base64. No error quotes the text or has a cause, which
 * could quote it.
 *
 */
record SecretText(List<PrivateKey> keys, List<X509Certificate> certificates) {
    private static final String DASHES = "-----";
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN([A-Z0-9]{1,40})-----([^-]*)-----END\\1-----");

    /** Escaped line ends, other backslashes, and all but visible ASCII: blanks, byte order marks, the zeros of UTF-16. */
    private static final Pattern NOISE = Pattern.compile("\\\\++[nrt]?|[^!-~]");

    /**
     * Reads the text.
     *
     * @param name what errors call it
     */
    static SecretText parse(String text, String name) {
        if (text.length() > ClusterSecret.CHARACTERS_MAX) {
            throw wrong(
                    name,
                    "has " + text.length() + " characters, but a secret has at most " + ClusterSecret.CHARACTERS_MAX);
        }
        String bare = withoutNoise(text).replaceAll("[\"']", "");
        if (bare.isEmpty()) {
            throw wrong(name, "is empty");
        }
        String pem = bare.contains(DASHES) ? bare : withoutNoise(fromBase64(bare));
        if (!pem.contains(DASHES + "BEGIN") && !pem.contains(DASHES + "END")) {
            throw wrong(name, "is neither PEM nor PEM in Base64; it must be the secret itself, not the name of a file");
        }
        List<PrivateKey> keys = new ArrayList<>();
        List<X509Certificate> certificates = new ArrayList<>();
        Matcher block = BLOCK.matcher(pem);
        while (block.find()) {
            switch (block.group(1)) {
                case "PRIVATEKEY" -> keys.add(key(block.group(2), name));
                case "CERTIFICATE" -> certificates.add(certificate(block.group(2), name));
                default -> throw wrong(name, "has a block that is neither a PRIVATE KEY nor a CERTIFICATE");
            }
        }
        if (block.replaceAll("").contains(DASHES)) {
            throw new IllegalArgumentException(name + " is cut short: a block lacks its BEGIN or END line. Copy the"
                    + " whole secret. If only one line fits there, encode the secret with: base64 -w0");
        }
        if (keys.isEmpty() || certificates.isEmpty()) {
            throw wrong(name, "is cut short: it has no " + (keys.isEmpty() ? "PRIVATE KEY" : "CERTIFICATE"));
        }
        return new SecretText(keys, certificates.stream().distinct().toList());
    }

    /** The text that {@link #parse} reads. */
    String pem() {
        StringBuilder text = new StringBuilder();
        keys.forEach(key -> text.append(PemFile.block("PRIVATE KEY", key.getEncoded())));
        try {
            for (X509Certificate certificate : certificates) {
                text.append(PemFile.block("CERTIFICATE", certificate.getEncoded()));
            }
        } catch (GeneralSecurityException e) {
            throw new AssertionError("a parsed certificate has an encoding", e);
        }
        return text.toString();
    }

    /** Hides the keys. */
    @Override
    public String toString() {
        return "the text of a secret";
    }

    static IllegalArgumentException wrong(String name, String problem) {
        return new IllegalArgumentException(
                name + " " + problem + ". Use the whole, unchanged output of: whatnot secret CLUSTER");
    }

    private static String withoutNoise(String text) {
        return NOISE.matcher(text).replaceAll("");
    }

    /** Also decodes a text that is cut short, so that the error can say so. Empty if it is not Base64. */
    private static String fromBase64(String text) {
        String whole = text.length() % 4 == 1 ? text.substring(0, text.length() - 1) : text;
        try {
            return new String(Base64.getDecoder().decode(whole), StandardCharsets.ISO_8859_1);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private static PrivateKey key(String body, String name) {
        try {
            return KeyFactory.getInstance("EC")
                    .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(body)));
        } catch (GeneralSecurityException | RuntimeException e) {
            throw wrong(name, "has a PRIVATE KEY that is damaged, or is no EC key");
        }
    }

    private static X509Certificate certificate(String body, String name) {
        try {
            X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(
                            new ByteArrayInputStream(Base64.getDecoder().decode(body)));
            certificate.verify(certificate.getPublicKey());
            return certificate;
        } catch (GeneralSecurityException | RuntimeException e) {
            throw wrong(name, "has a CERTIFICATE that is damaged, or is not self-signed");
        }
    }
}
