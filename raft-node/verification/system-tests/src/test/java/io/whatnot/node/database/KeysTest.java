package io.whatnot.node.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.internal.peers.JdbcDirectory;
import io.whatnot.core.wire.ClusterSecret;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Whose certificates an instance accepts. */
final class KeysTest extends Directories {
    private final DatabaseLink link = new DatabaseLink(database.pool());
    private final JdbcDirectory instance = open(link.source);
    private final ClusterSecret other = ClusterSecret.create("shop");

    private void handshake(ClusterSecret peer) throws CertificateException {
        X509Certificate shown = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(peer.certificate().getBytes(StandardCharsets.US_ASCII)));
        Objects.requireNonNull(instance.secret())
                .forPeers()
                .trust()
                .checkClientTrusted(new X509Certificate[] {shown}, "EC");
    }

    private void insert(String name, String content) throws Exception {
        instance.endpoints();
        database.run("insert into TABLE values ('shop', '" + name + "', 1, '" + content + "')");
    }

    @Test
    void aKeyCountsWhileItHasARow() throws Exception {
        insert("operator anna", other.certificate().replace("\n", "\r\n"));

        assertThatThrownBy(() -> handshake(other)).hasMessageContaining("is new");
        await().ignoreExceptions().untilAsserted(() -> handshake(other));

        database.run("delete from TABLE where name = 'operator anna'");
        await().untilAsserted(() -> assertThatThrownBy(() -> handshake(other)).hasMessageContaining("is not listed"));
    }

    @Test
    void theKeyOfAnInstanceOutlastsTheLossOfItsRowButNotForEver() throws Exception {
        insert("127.0.0.1:7402", "1 0 " + other.certificate());
        instance.endpoints();
        database.run("delete from TABLE");

        instance.endpoints();
        handshake(other);

        skip(Duration.ofMinutes(10));
        instance.endpoints();
        assertThatThrownBy(() -> handshake(other)).hasMessageStartingWith("its certificate");
    }

    @Test
    void aRowWithAPrivateKeyGivesNoAccess() throws Exception {
        insert("operator anna", other.text());

        instance.endpoints();

        assertThatThrownBy(() -> handshake(other)).hasMessageStartingWith("its certificate");
        assertThat(warnings()).singleElement().asString().contains("operator anna", "private key");
    }

    @Test
    void anOperatorsRowMayLookLikeAnEndpointAndHaveEscapedLineBreaks() throws Exception {
        insert(
                "ticket:4711",
                other.certificate().replace("\n", database.kind == TestDatabase.Kind.MYSQL ? "\\\\n" : "\\n"));

        assertThat(instance.endpoints()).containsExactly(OWN);
        handshake(other);
    }

    @Test
    void strangersCauseFewReads() throws Exception {
        instance.endpoints();
        int before = link.statements.get();
        long begun = System.nanoTime();

        for (int i = 0; i < 300; i++) {
            assertThatThrownBy(() -> handshake(ClusterSecret.create("shop"))).hasMessageStartingWith("its certificate");
        }

        assertThat((long) link.statements.get() - before)
                .isLessThanOrEqualTo(
                        12 + Duration.ofNanos(System.nanoTime() - begun).toSeconds());
    }

    @Test
    void theSecretInAStoredTableOfRelease06GivesNoAccess() throws Exception {
        insert("127.0.0.1:7402", "1 0");
        insert("secret", other.text());

        assertThat(instance.endpoints()).containsExactlyInAnyOrder(OWN, "127.0.0.1:7402");

        assertThatThrownBy(() -> handshake(other)).hasMessageStartingWith("its certificate");
        assertThat(warnings()).singleElement().asString().contains("\"secret\"", "Delete it");
    }
}
