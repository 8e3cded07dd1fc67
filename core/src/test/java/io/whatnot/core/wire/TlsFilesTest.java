package io.whatnot.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.X509KeyManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node does when its certificate changes. */
final class TlsFilesTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final List<Runnable> checks = new ArrayList<>();
    private int issued;

    @Test
    void aNodeKeepsItsCertificateIfTheNewOneIsForAnotherCluster() throws IOException {
        issueAndCheck("shop");
        try (TlsFiles files = new TlsFiles(
                folder.resolve("node.pem"),
                folder.resolve("node.key"),
                folder.resolve("ca.pem"),
                certificate -> {
                    if (!TlsFiles.isNode(certificate, "shop")) {
                        throw new IOException("it is for another cluster");
                    }
                },
                new ManualChecks())) {
            X509Certificate first = shown(files);

            issueAndCheck("another");
            assertThat(shown(files)).isEqualTo(first);

            issueAndCheck("shop");
            assertThat(shown(files)).isNotEqualTo(first);
            assertThat(files.expiresMillis())
                    .isEqualTo(shown(files).getNotAfter().toInstant().toEpochMilli());
        }
    }

    private void issueAndCheck(String cluster) throws IOException {
        TrialAuthority.in(folder).issueForNodes("node", cluster, List.of("localhost"), Duration.ofDays(1));
        issued++;
        Files.setLastModifiedTime(folder.resolve("node.pem"), FileTime.from(issued, TimeUnit.DAYS));
        checks.forEach(Runnable::run);
    }

    private static X509Certificate shown(TlsFiles files) {
        X509KeyManager keys = Objects.requireNonNull(files.forClients(false).identity());
        return keys.getCertificateChain(keys.chooseServerAlias("EC", null, null))[0];
    }

    /** Lets the test decide when the files are checked. */
    private final class ManualChecks extends ScheduledThreadPoolExecutor {
        ManualChecks() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable check, long first, long delay, TimeUnit unit) {
            checks.add(check);
            return schedule(() -> {}, 0, unit);
        }
    }

    @Test
    void aNodeWarnsInTheLastTenthOfItsCertificatesLifeAndAfterIt() throws IOException {
        issueAndCheck("shop");
        try (TlsFiles files =
                new TlsFiles(folder.resolve("node.pem"), folder.resolve("node.key"), folder.resolve("ca.pem"))) {
            Instant end = Instant.ofEpochMilli(files.expiresMillis());

            assertThat(files.warning(end.minus(Duration.ofHours(3)))).isEmpty();
            assertThat(files.warning(end.minus(Duration.ofHours(2))).orElseThrow())
                    .contains("node.pem expires at " + end);
            assertThat(files.warning(end.plusSeconds(1)).orElseThrow())
                    .contains("node.pem expired at " + end, "Renew it");
        }
    }
}
