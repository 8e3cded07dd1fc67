package io.whatnot.core.wire;

import io.whatnot.core.input.Inputs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates and a private key from a PEM file (RFC 7468), as openssl and cert-manager write it. White space and
 * text outside the blocks are ignored, in any encoding. The readers of the JDK and gRPC would refuse keys in PKCS #1 and SEC1, which
 * cert-manager writes by default, and a file with both a key and a certificate.
 */
public final class PemFile {
    private static final int BYTES_MAX = 4 << 20;
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
    private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    /** The encoded identifiers: rsaEncryption with its empty parameters (RFC 8017), and id-ecPublicKey (RFC 5480). */
    private static final String RSA_ID = "06092a864886f70d0101010500";

    private static final String EC_ID = "06072a8648ce3d0201";

    private record Block(String label, String body) {}

    private final Path file;
    private final byte[] bytes;
    private final List<Block> blocks = new ArrayList<>();

    private PemFile(Path file) throws IOException {
        this.file = file;
        try {
            this.bytes = Inputs.bytes(file, BYTES_MAX);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        Matcher begin = BEGIN.matcher(text);
        int position = 0;
        while (begin.find(position)) {
            String end = "-----END " + begin.group(1) + "-----";
            position = text.indexOf(end, begin.end());
            if (position < 0) {
                throw new IOException(file + " is cut short: it lacks the line " + end + ". Copy the whole file");
            }
            blocks.add(new Block(begin.group(1), text.substring(begin.end(), position)));
        }
    }

    /** The certificates of a file in their order, at least one. The file may also be DER. */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        return new PemFile(file).certificates();
    }

    /** The private key of a file: RSA, EC or Ed25519, as PKCS #8, PKCS #1 or SEC1, without a password. */
    public static PrivateKey key(Path file) throws IOException {
        return new PemFile(file).key();
    }

    /** One block, as {@link #certificates} and {@link #key} read it. */
    static String block(String label, byte[] content) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    private List<X509Certificate> certificates() throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        try {
            if (blocks.isEmpty()) {
                found.addAll(parseCertificates(bytes));
            }
            for (Block block : blocks) {
                if (block.label.matches("(X509 )?CERTIFICATE|PKCS7")) {
                    found.addAll(parseCertificates(decode(block)));
                }
            }
        } catch (CertificateException e) {
            throw new IOException(
                    file + " has no valid certificate, in DER or in PEM as UTF-8: " + e.getMessage()
                            + ". Check it: openssl x509 -in " + file + " -noout -text",
                    e);
        }
        if (found.isEmpty()) {
            throw lacks("CERTIFICATE");
        }
        return found;
    }

    private static List<X509Certificate> parseCertificates(byte[] der) throws CertificateException {
        return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)).stream()
                .map(X509Certificate.class::cast)
                .toList();
    }

    private PrivateKey key() throws IOException {
        Block block = first("PRIVATE KEY").or(() -> first(".+ PRIVATE KEY")).orElseThrow(() -> lacks("PRIVATE KEY"));
        if (block.label.startsWith("ENCRYPTED") || block.body.contains(",ENCRYPTED")) {
            throw new IOException(file + " is encrypted, but a key must have no password. Decrypt it: openssl pkey -in "
                    + file + " -out NEW.key");
        }
        PKCS8EncodedKeySpec encoded = new PKCS8EncodedKeySpec(asPkcs8(block));
        IOException failure = new IOException(file + " has a damaged or unsupported " + block.label
                + ": a key must be RSA, EC with a named curve, or Ed25519. Check it: openssl pkey -in " + file
                + " -noout -text_pub");
        for (String algorithm : KEY_ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
            } catch (GeneralSecurityException | RuntimeException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    /** The JDK reads only PKCS #8, which is an older form with the identifier of its algorithm before it (RFC 5208). */
    private byte[] asPkcs8(Block block) throws IOException {
        byte[] key = decode(block);
        return switch (block.label) {
            case "RSA PRIVATE KEY" -> pkcs8(key, HexFormat.of().parseHex(RSA_ID));
            case "EC PRIVATE KEY" -> pkcs8(key, HexFormat.of().parseHex(EC_ID), curve(key));
            default -> key;
        };
    }

    private static byte[] pkcs8(byte[] key, byte[]... algorithm) {
        return Der.encode(
                Der.SEQUENCE,
                Der.encode(Der.INTEGER, new byte[] {0}),
                Der.encode(Der.SEQUENCE, algorithm),
                Der.encode(Der.OCTET_STRING, key));
    }

    /** A key in SEC1 names its curve in the field [0] (RFC 5915). A block EC PARAMETERS only repeats it. */
    private static byte[] curve(byte[] sec1) {
        return Der.fields(sec1).stream()
                .filter(field -> field.tag() == Der.FIELD_0)
                .map(Der.Value::content)
                .findFirst()
                .orElse(new byte[0]);
    }

    private Optional<Block> first(String labelPattern) {
        return blocks.stream()
                .filter(block -> block.label.matches(labelPattern))
                .findFirst();
    }

    private byte[] decode(Block block) throws IOException {
        try {
            return Base64.getDecoder().decode(block.body.replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    file + " has a damaged " + block.label + ": its lines are not Base64. Copy the file again", e);
        }
    }

    private IOException lacks(String label) {
        return new IOException(
                file + " lacks the line -----BEGIN " + label + "-----. Check that it is the right file, saved"
                        + " as PEM in UTF-8. Convert DER with openssl pkey, and PKCS #12 with openssl pkcs12");
    }
}
