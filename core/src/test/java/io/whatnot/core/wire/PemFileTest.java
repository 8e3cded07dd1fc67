package io.whatnot.core.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys and certificates as openssl writes them, and as users save them. */
final class PemFileTest {
    private static final Path SAMPLES = Path.of("src/test/resources/pem");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private static String sample(String name) throws IOException {
        return Files.readString(SAMPLES.resolve(name));
    }

    private Path write(String text) throws IOException {
        return Files.writeString(folder.resolve("saved.pem"), text);
    }

    @ParameterizedTest
    @CsvSource({
        "rsa.pem, rsa.key, RSA",
        "rsa.pem, rsa-pkcs1.key, RSA",
        "ec.pem, ec.key, EC",
        "ec.pem, ec-sec1.key, EC",
        "ec.pem, ec-parameters.key, EC",
        "certificate.der, ec.key, EC",
        "ed25519.pem, ed25519.key, EdDSA"
    })
    void eachFormOfAKeyFitsItsCertificate(String certificate, String key, String algorithm) throws IOException {
        assertThat(CertifiedKey.read(SAMPLES.resolve(certificate), SAMPLES.resolve(key))
                        .key()
                        .getAlgorithm())
                .isEqualTo(algorithm);
    }

    @Test
    void theWayOfSavingAFileChangesNothing() throws IOException {
        CertifiedKey clean = CertifiedKey.read(SAMPLES.resolve("ec.pem"), SAMPLES.resolve("ec-sec1.key"));
        List<UnaryOperator<String>> ways = List.of(
                text -> text,
                text -> "\uFEFF" + text,
                text -> text.replace("\n", "\r\n"),
                text -> text.replace("\n", " \t\n\n"),
                text -> text.indent(4),
                String::strip);
        for (UnaryOperator<String> saved : ways) {
            Path both = write(saved.apply(sample("ec-sec1.key")) + saved.apply(sample("ec.pem")));

            assertThat(CertifiedKey.read(both, both)).isEqualTo(clean);
        }
        Path commented =
                Files.writeString(folder.resolve("latin.pem"), "subject=Köln\n" + sample("ec.pem"), ISO_8859_1);
        assertThat(PemFile.certificates(commented)).isEqualTo(clean.chain());
    }

    @ParameterizedTest
    @CsvSource({
        "ec.pem, encrypted.key, 'encrypted.key is encrypted', openssl pkey -in",
        "ec.pem, encrypted-sec1.key, 'encrypted-sec1.key is encrypted', openssl pkey -in",
        "ec.pem, key.der, 'key.der lacks the line', openssl pkey",
        "ec.pem, both.p12, 'both.p12 lacks the line', openssl pkcs12",
        "both.p12, ec.key, 'both.p12 has no valid certificate', openssl x509",
        "key.der, ec.key, 'key.der has no valid certificate', openssl x509",
        "ec.pem, rsa.key, 'rsa.key does not belong to the certificate', -pubkey",
        "rsa.pem, ed25519.key, 'ed25519.key does not belong to the certificate', -pubkey",
        "ec.key, ec.pem, 'ec.key lacks the line', BEGIN CERTIFICATE",
        "ec.pem, ec.pem, 'ec.pem lacks the line', BEGIN PRIVATE KEY",
        "ec.pem, make.sh, 'make.sh lacks the line', BEGIN PRIVATE KEY",
        "ec.pem, missing.key, missing.key, no such file"
    })
    void anErrorNamesTheFileAndTheWayOut(String certificate, String key, String what, String help) {
        assertThatThrownBy(() -> CertifiedKey.read(SAMPLES.resolve(certificate), SAMPLES.resolve(key)))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(what, help);
    }

    @Test
    void aChainInTheWrongOrderIsNamed() throws IOException {
        Path chain = write(sample("rsa.pem") + sample("ec.pem"));

        assertThatThrownBy(() -> CertifiedKey.read(chain, SAMPLES.resolve("ec.key")))
                .hasMessageContaining("(CN=ec) after another one");
    }

    @Test
    void damagedFilesAreRefused() throws IOException {
        String key = sample("ec-sec1.key");
        assertKeyRefused(write(key.substring(0, 100)), "is cut short");
        assertKeyRefused(write(key.replaceFirst("\n", "\n!")), "not Base64");
        assertKeyRefused(write("x".repeat(5 << 20)), "larger than the limit of 4 MiB");
        assertKeyRefused(Files.writeString(folder.resolve("wide.key"), key, UTF_16), "as PEM in UTF-8");

        String[] parts = key.split("-----\n|\n-----", -1);
        byte[] der = Base64.getMimeDecoder().decode(parts[1]);
        for (int length = 0; length < 50; length++) {
            String start = Base64.getEncoder().encodeToString(Arrays.copyOf(der, length));
            assertKeyRefused(write(key.replace(parts[1], start)), "damaged or unsupported EC PRIVATE KEY");
        }
    }

    private static void assertKeyRefused(Path file, String why) {
        assertThatThrownBy(() -> PemFile.key(file))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(file.toString(), why);
    }
}
