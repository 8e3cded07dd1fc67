package io.whatnot.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.whatnot.cli.etcd.Side.Role;
import io.whatnot.client.Credentials;
import io.whatnot.client.Tls;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SideTest {
    private static final Tls FILES = Tls.trusting(Path.of("ca.pem"));

    @Test
    void urlsAreTakenAsEtcdctlTakesThem() {
        assertThat(Side.of(Role.SOURCE, "a:1, https://[::1]:2/", null, null).urls())
                .containsExactly(URI.create("http://a:1"), URI.create("https://[::1]:2"));
        assertThat(Side.of(Role.SOURCE, "a:1", FILES, null).urls()).containsExactly(URI.create("https://a:1"));
    }

    @Test
    void aWrongUrlIsNamedWithItsOption() {
        for (String url :
                List.of("", "unix://etcd:1", "http://a:1/v3", "a:70000", "a:x", "a b", "a:1?x", "file:///a")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Side.of(Role.TARGET, "b:1," + url, null, null))
                    .withMessageStartingWith("--to has \"" + url + "\", but takes URLs");
        }
    }

    @Test
    void secretsAreNeitherQuotedNorSentInPlainTextByMistake() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Side.of(Role.SOURCE, "http://root:hidden@a:1", null, null))
                .withMessageContaining("--from-password-file")
                .withMessageNotContaining("hidden");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Side.of(Role.SOURCE, "http://a:1", FILES, null))
                .withMessageContaining("Write https");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Side.of(Role.TARGET, "http://a:1", null, Credentials.password("a", "b")))
                .withMessageContaining("only over TLS");
    }
}
