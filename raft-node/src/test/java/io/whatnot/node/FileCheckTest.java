package io.whatnot.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.wire.PemFile;
import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.node.config.ConfigException;
import io.whatnot.node.config.ConfigReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code --check} says of the files that a configuration names. */
final class FileCheckTest {
    private static final String SAMPLES = "../core/src/test/resources/pem/";
    private static final String ONE_NODE = "--nodes=n1=127.0.0.1:1/127.0.0.1:2";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final List<String> warnings = new ArrayList<>();

    /** The problems of a valid node of two, after these flags. */
    private List<String> problems(String... flags) {
        List<String> all = new ArrayList<>(List.of(
                "--cluster=test",
                "--node=n1",
                "--data=" + folder,
                ONE_NODE + ",n2=127.0.0.1:3/127.0.0.1:4",
                "--tls.certificate=" + SAMPLES + "ec.pem",
                "--tls.key=" + SAMPLES + "ec-sec1.key",
                "--tls.authorities=" + SAMPLES + "ec.pem",
                "--access.administrators=ada"));
        all.addAll(List.of(flags));
        try {
            ConfigReader.read(all, Map.of(), files -> FileCheck.alone(files, warnings::add));
            return List.of();
        } catch (ConfigException e) {
            return e.problems();
        }
    }

    @Test
    void goodFilesPassAndNothingIsWritten() {
        assertThat(problems()).isEmpty();
        assertThat(warnings).isEmpty();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void allMissingFilesAreListedTogetherWithWrongSettings() {
        assertThat(problems(
                        "--queueLog=soon",
                        "--tls.certificate=no.pem",
                        "--tls.key=no.key",
                        "--tls.authorities=no-ca.pem",
                        "--access.jwtKeys=no.json",
                        "--access.jwtIssuer=i",
                        "--access.jwtAudience=a",
                        "--access.passwordFile=no.txt"))
                .hasSize(6)
                .contains(
                        "tls.certificate: no.pem: no such file",
                        "tls.key: no.key: no such file",
                        "tls.authorities: no-ca.pem: no such file",
                        "access.jwtKeys: no.json: no such file",
                        "access.passwordFile: no.txt: no such file");
    }

    @Test
    void aCertificateMustFitItsKeyAndItsCluster() {
        assertThat(problems("--tls.key=" + SAMPLES + "rsa.key"))
                .singleElement()
                .asString()
                .contains("does not belong to");
        assertThat(problems("--cluster=shop")).singleElement().asString().contains("urn:whatnot:node:shop");
    }

    @Test
    void aCertificateNeedsBothUsagesUnlessTheNodeIsAlone() {
        String serverOnly = "--tls.certificate=" + SAMPLES + "server-only.pem";
        assertThat(problems(serverOnly)).singleElement().asString().contains("server-only.pem lacks clientAuth");
        assertThat(problems("--tls.certificate=" + SAMPLES + "client-only.pem"))
                .singleElement()
                .asString()
                .contains("lacks serverAuth");
        assertThat(problems(serverOnly, ONE_NODE, "--gossip.seeds=127.0.0.1:2")).hasSize(1);
        assertThat(warnings).isEmpty();

        assertThat(problems(serverOnly, ONE_NODE)).isEmpty();
        assertThat(warnings).singleElement().asString().contains("lacks clientAuth");
    }

    @Test
    void theFirstPasswordIsNeededOnlyWhileNoUsersAreStored() throws IOException {
        String gone = "--access.passwordFile=" + folder.resolve("gone");
        assertThat(problems(gone)).hasSize(1);

        Files.createFile(folder.resolve("users"));
        assertThat(problems(gone)).isEmpty();
        assertThat(problems(gone, "--fresh")).hasSize(1);
    }

    @Test
    void anExpiredCertificateIsNamedWithItsDate() throws IOException {
        TrialAuthority.in(folder).issueForNodes("node", "test", List.of("127.0.0.1"), -10, Duration.ofDays(5));
        Path certificate = folder.resolve("node.pem");

        assertThat(problems("--tls.certificate=" + certificate, "--tls.key=" + folder.resolve("node.key")))
                .isEmpty();
        Instant end = PemFile.certificates(certificate).get(0).getNotAfter().toInstant();
        assertThat(warnings).singleElement().asString().contains("node.pem expired at " + end);
    }
}
