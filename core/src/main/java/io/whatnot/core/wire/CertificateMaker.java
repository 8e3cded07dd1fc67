package io.whatnot.core.wire;

import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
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
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Makes a key with its certificate (RFC 5280, section 4.1). The JDK has no API for this, and its {@code keytool} would write the key
 * of a secret to a file.
 */
final class CertificateMaker {
    /** Extensions: the basic constraint and the key usage of an authority, and the extended key usage of a client. */
    static final String OF_AUTHORITY = "300f0603551d130101ff040530030101ff" + "300e0603551d0f0101ff040403020106";

    static final String OF_CLIENT = "30130603551d25040c300a06082b06010505070302";

    private static final int BIT_STRING = 0x03;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int KEY_ID = 0x80;
    private static final int DNS_NAME = 0x82;
    private static final int URI = 0x86;
    private static final int IP_ADDRESS = 0x87;
    private static final int EXTENSIONS = 0xA3;

    private static final String VERSION_3 = "a003020102";
    private static final String ECDSA_WITH_SHA256 = "300a06082a8648ce3d040302";
    private static final String SUBJECT_KEY_ID = "0603551d0e";
    private static final String AUTHORITY_KEY_ID = "0603551d23";
    private static final String SUBJECT_ALTERNATIVE_NAME = "0603551d11";

    private CertificateMaker() {}

    /** The extension with the names of a cluster's nodes. */
    static String ofNodes(String cluster, List<String> hosts) {
        if (!cluster.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
            throw new IllegalArgumentException(
                    "\"" + cluster
                            + "\" can't be the name of a cluster: a name has 1 to 63 characters of A-Z a-z 0-9 . _ - and starts with a letter or digit");
        }
        Stream<byte[]> uri = Stream.of(Der.encode(URI, ascii(TlsFiles.nodeName(cluster))));
        byte[][] names =
                Stream.concat(hosts.stream().map(CertificateMaker::host), uri).toArray(byte[][]::new);
        return HexFormat.of().formatHex(extension(SUBJECT_ALTERNATIVE_NAME, Der.encode(Der.SEQUENCE, names)));
    }

    private static byte[] extension(String id, byte[] value) {
        return Der.encode(Der.SEQUENCE, hex(id), Der.encode(Der.OCTET_STRING, value));
    }

    /** Strict clients, such as Python's, demand the identifier of the issuer's key. Its extension has it after two short headers. */
    private static byte[] issuersKeyId(CertifiedKey issuer) {
        byte[] wrapped = issuer.chain().get(0).getExtensionValue("2.5.29.14");
        byte[] id = Arrays.copyOfRange(wrapped, 4, wrapped.length);
        return extension(AUTHORITY_KEY_ID, Der.encode(Der.SEQUENCE, Der.encode(KEY_ID, id)));
    }

    private static byte[] host(String host) {
        try {
            if (host.matches("[0-9]+(\\.[0-9]+){3}|\\[?[0-9a-fA-F]*:[0-9a-fA-F:.]*]?")) {
                return Der.encode(IP_ADDRESS, InetAddress.getByName(host).getAddress());
            } else if (host.matches("(?![0-9.]+$)(\\*\\.)?\\w[\\w-]*(\\.\\w[\\w-]*)*")) {
                return Der.encode(DNS_NAME, ascii(host));
            }
        } catch (UnknownHostException noAddress) {
            // refused below
        }
        throw new IllegalArgumentException(
                "\"" + host + "\" is neither a host name nor an IP address; write it without a port");
    }

    /** @param issuer null for a self-signed certificate */
    static CertifiedKey create(
            String name, String extension, Instant from, Instant until, @Nullable CertifiedKey issuer) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair keys = generator.generateKeyPair();
            byte[] content = content(name, extension, keys, from, until, issuer);
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(issuer == null ? keys.getPrivate() : issuer.key());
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

    private static byte[] content(
            String name, String extension, KeyPair keys, Instant from, Instant until, @Nullable CertifiedKey issuer) {
        byte[] serial = new byte[16];
        new SecureRandom().nextBytes(serial);
        serial[0] = 1; // positive, and without a leading zero
        // Other libraries find an authority by its subject, so the two of a rotation must differ.
        String unit = issuer == null ? ",OU=" + HexFormat.of().formatHex(serial) : "";
        byte[] subject = new X500Principal("CN=" + name + unit).getEncoded();
        return Der.encode(
                Der.SEQUENCE,
                hex(VERSION_3),
                Der.encode(Der.INTEGER, serial),
                hex(ECDSA_WITH_SHA256),
                issuer == null
                        ? subject
                        : issuer.chain().get(0).getSubjectX500Principal().getEncoded(),
                Der.encode(Der.SEQUENCE, time(from), time(until)),
                subject,
                keys.getPublic().getEncoded(),
                Der.encode(
                        EXTENSIONS,
                        Der.encode(
                                Der.SEQUENCE,
                                hex(extension),
                                extension(SUBJECT_KEY_ID, Der.encode(Der.OCTET_STRING, serial)),
                                issuer == null ? new byte[0] : issuersKeyId(issuer))));
    }

    /** Years before 2050 must have two digits. */
    private static byte[] time(Instant instant) {
        ZonedDateTime time = instant.atZone(ZoneOffset.UTC);
        if (time.getYear() > 9999) {
            throw new IllegalArgumentException("a certificate can't be valid after the year 9999; choose fewer days");
        }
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
