package io.whatnot.core.wire;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;

/** The secret is read as people store it, and errors never show it. */
final class ClusterSecretTest {
    private static final String TEXT = ClusterSecret.create("shop").text();
    private static final String CERTIFICATE = "-----BEGIN CERTIFICATE";

    private static String key(String text) {
        return text.substring(0, text.indexOf(CERTIFICATE));
    }

    private static String certificates(String text) {
        return text.substring(text.indexOf(CERTIFICATE));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static void assertRefused(String text, String why) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClusterSecret.parse(text))
                .withMessageContainingAll("WHATNOT_SECRET", why)
                .withMessageNotContaining(TEXT.lines().toList().get(2).substring(0, 12))
                .withNoCause();
    }

    @Test
    void aNewSecretNamesItsClusterAndIsValidForDecades() {
        X509Certificate certificate =
                SecretText.parse(TEXT, "it").certificates().get(0);

        assertThat(TlsFiles.isNode(certificate, "shop")).isTrue();
        assertThat(certificate.getNotBefore().toInstant())
                .isBefore(Instant.now().minus(Duration.ofHours(23)));
        assertThat(certificate.getNotAfter().toInstant()).isAfter(Instant.now().plus(Duration.ofDays(49 * 365)));
        assertThat(ClusterSecret.parse(TEXT).toString()).matches("the secret \\p{XDigit}{8} of cluster \"shop\"");
    }

    @Test
    void storedFormsGiveTheSameSecret() {
        List<String> forms = List.of(
                "\uFEFF" + TEXT.replace("\n", " \r\n"),
                "|\n" + TEXT.indent(4),
                "\"" + TEXT + "\"",
                "'" + TEXT.replace("\n", "\\n") + "'",
                "\\\"" + TEXT.replace("\n", "\\\\r\\\\n").replace("/", "\\/") + "\\\"",
                TEXT.replace('\n', ' '),
                TEXT.replace("\n", ""),
                TEXT.replace("PRIVATE KEY", "PRIVATE\n  KEY"),
                certificates(TEXT) + key(TEXT),
                base64(TEXT),
                " \"" + base64("\uFEFF" + TEXT.replace("\n", "\r\n")) + "\"\n",
                Base64.getMimeEncoder().encodeToString(TEXT.getBytes(UTF_16LE)));

        assertThat(forms)
                .allSatisfy(form -> assertThat(ClusterSecret.parse(form).text()).isEqualTo(TEXT));
    }

    @Test
    void aSecretThatIsCutAnywhereIsRefused() {
        for (int length = 11; length < TEXT.strip().length(); length += 13) {
            assertRefused(TEXT.substring(0, length), "is cut short");
            assertRefused(TEXT.substring(length), "is ");
            assertRefused(base64(TEXT).substring(0, length + 4), "is cut short");
        }
        assertRefused(key(TEXT), "has no CERTIFICATE");
        assertRefused(certificates(TEXT), "has no PRIVATE KEY");
    }

    @Test
    void wrongSecretsAreExplained() {
        String other = ClusterSecret.create("other").text();
        Instant then = Instant.parse("2020-01-01T00:00:00Z");
        Instant later = Instant.now().plus(Duration.ofDays(2));

        assertRefused(" \"\"\r\n", "is empty");
        assertRefused("/run/secrets/whatnot.pem", "not the name of a file");
        assertRefused("x".repeat(ClusterSecret.CHARACTERS_MAX + 1), "at most 65536");
        assertRefused(key(other) + certificates(TEXT), "key that does not belong");
        assertRefused(TEXT + certificates(other), "mixes the clusters \"shop\" and \"other\"");
        assertRefused(TEXT.replace(TEXT.lines().toList().get(1), ""), "PRIVATE KEY that is damaged");
        assertRefused(TEXT.replace(certificates(TEXT).lines().toList().get(3), ""), "CERTIFICATE that is damaged");
        assertRefused(ClusterSecret.create("shop", then, then.plusSeconds(60)).text(), "has expired");
        assertRefused(ClusterSecret.create("shop", later, later.plusSeconds(60)).text(), "is not valid yet");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClusterSecret.parse(TEXT).requireCluster("other"))
                .withMessageContaining("is for the cluster \"shop\", but this cluster is named \"other\"");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClusterSecret.create("a,CN=b"))
                .withMessageContaining("can't be the name of a cluster");
    }

    @Test
    void eachValueOfARotationAcceptsItsNeighborsAndTheLastRefusesTheFirst() throws Exception {
        String text = TEXT;
        for (int step = 1; step <= ClusterSecret.STEPS; step++) {
            String next = ClusterSecret.parse(text).next().text();
            assertThat(ClusterSecret.parse(next).step()).isEqualTo(step);
            show(text, next);
            show(next, text);
            text = next;
        }
        String last = text;

        assertThatThrownBy(() -> show(TEXT, last))
                .isInstanceOf(CertificateException.class)
                .hasMessageContainingAll("another secret", "WHATNOT_SECRET");
    }

    /** Shows the certificate of one secret to a process with the other. */
    private static void show(String shown, String trusting) throws CertificateException {
        X509KeyManager keys =
                Objects.requireNonNull(ClusterSecret.parse(shown).toNodes().identity());
        X509TrustManager trust = ClusterSecret.parse(trusting).forPeers().trust();
        trust.checkClientTrusted(keys.getCertificateChain(keys.chooseClientAlias(null, null, null)), "EC");
    }
}
