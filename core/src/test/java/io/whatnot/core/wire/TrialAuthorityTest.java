package io.whatnot.core.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TrialAuthorityTest {
    @Test
    void aCertificateNamesItsHostsAndTheKeyOfItsAuthority(@TempDir Path folder) throws Exception {
        TrialAuthority authority = TrialAuthority.in(folder);
        TrialAuthority.in(folder)
                .issueForNodes("node", "shop", List.of("a.example", "10.0.0.5", "[::1]"), Duration.ofDays(1));

        X509Certificate own = PemFile.certificates(authority.certificate()).get(0);
        X509Certificate node = PemFile.certificates(folder.resolve("node.pem")).get(0);
        node.verify(own.getPublicKey());
        byte[] keyId = own.getExtensionValue("2.5.29.14");
        assertThat(node.getExtensionValue("2.5.29.35")).endsWith(Arrays.copyOfRange(keyId, 4, keyId.length));
        assertThat(own.getKeyUsage()[5]).as("it may sign certificates").isTrue();
        assertThat(authority.namesIn("node").hosts()).containsExactly("a.example", "10.0.0.5", "0:0:0:0:0:0:0:1");
    }

    @ParameterizedTest
    @CsvSource({
        "shop, host:7400, 1",
        "shop, 1234, 1",
        "shop, a..b, 1",
        "shop, *, 1",
        "a b, host, 1",
        "shop, host, 3000000"
    })
    void whatNoCertificateCanHaveIsRefused(String cluster, String host, int days, @TempDir Path folder)
            throws Exception {
        TrialAuthority authority = TrialAuthority.in(folder);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> authority.issueForNodes("node", cluster, List.of(host), Duration.ofDays(days)));
        assertThat(folder.resolve("node.pem")).doesNotExist();
    }
}
