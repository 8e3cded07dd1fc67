package io.whatnot.core.wire;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import javax.security.auth.x500.X500Principal;

/**
 * Makes a key and a self-signed certificate for the nodes of a cluster (RFC 5280, section 4.1). The JDK has no API for
 * this, and its {@code keytool} would write the key to a file.
 */
final class SelfSigned {
    /** A host name for TLS libraries that can't do without one. */
    private static final String HOST = "whatnot";

    private static final int BIT_STRING = 0x03;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int DNS_NAME = 0x82;
    private static final int URI = 0x86;
    private static final int EXTENSIONS = 0xA3;

    private static final String VERSION_3 = "a003020102";
    private static final String ECDSA_WITH_SHA256 = "300a06082a8648ce3d040302";
    private static final String SUBJECT_ALTERNATIVE_NAME = "0603551d11";

    private SelfSigned() {}

    static CertifiedKey create(String cluster, Instant from, Instant until) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair keys = generator.generateKeyPair();
            byte[] content = content(cluster, keys, from, until);
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(keys.getPrivate());
            signature.update(content);
            byte[] encoded = Der.encode(
                    Der.SEQUENCE,
                    content,
                    hex(ECDSA_WITH_SHA256),
                    Der.encode(BIT_STRING, new byte[] {0}, signature.sign()));
            X509Certificate certificate = (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
            return new CertifiedKey(List.of(certificate), keys.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java can't make a certificate with an EC key: " + e.getMessage(), e);
        }
    }

    private static byte[] content(String cluster, KeyPair keys, Instant from, Instant until) {
        byte[] serial = new byte[16];
        new SecureRandom().nextBytes(serial);
        serial[0] = 1; // positive, and without a leading zero
        // Other libraries find an authority by its subject, so the two of a rotation must differ.
        byte[] subject =
                new X500Principal("CN=" + cluster + ",OU=" + HexFormat.of().formatHex(serial)).getEncoded();
        byte[] names = Der.encode(
                Der.SEQUENCE, Der.encode(URI, ascii(TlsFiles.nodeName(cluster))), Der.encode(DNS_NAME, ascii(HOST)));
        byte[] extension = Der.encode(Der.SEQUENCE, hex(SUBJECT_ALTERNATIVE_NAME), Der.encode(Der.OCTET_STRING, names));
        return Der.encode(
                Der.SEQUENCE,
                hex(VERSION_3),
                Der.encode(Der.INTEGER, serial),
                hex(ECDSA_WITH_SHA256),
                subject,
                Der.encode(Der.SEQUENCE, time(from), time(until)),
                subject,
                keys.getPublic().getEncoded(),
                Der.encode(EXTENSIONS, Der.encode(Der.SEQUENCE, extension)));
    }

    /** Years before 2050 must have two digits. */
    private static byte[] time(Instant instant) {
        ZonedDateTime time = instant.atZone(ZoneOffset.UTC);
        String text =
                DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).format(time);
        return time.getYear() < 2050
                ? Der.encode(UTC_TIME, ascii(text.substring(2)))
                : Der.encode(GENERALIZED_TIME, ascii(text));
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
