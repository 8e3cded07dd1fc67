package io.whatnot.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.wire.ClusterSecret;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The setting {@code tls.secret} of a node in an application. No test opens the address. */
final class SecretSettingTest {
    private static final String SECRET = ClusterSecret.create("shop").text();

    private static NodeConfig read(Map<String, String> more) throws ConfigException {
        Map<String, String> settings = new HashMap<>(Map.of("cluster", "shop", "endpoint", "192.0.2.1:7400"));
        settings.putAll(more);
        return InstanceSettings.read(settings, Path.of("unused"));
    }

    @Test
    void aServerHasItFromItsVariableAndNoErrorShowsAMisplacedOne() throws ConfigException {
        String text = ClusterSecret.create("whatnot").text();
        List<String> flags = List.of("--node=n1", "--data=there", "--nodes=n1=10.0.0.1:7400/10.0.0.1:7401");
        assertThat(ConfigReader.read(flags, Map.of("WHATNOT_SECRET", text)).secret())
                .isNotNull();

        assertThatThrownBy(() -> ConfigReader.read(List.of("--tls.secret", text), Map.of("WHATNOT_NODE", text)))
                .hasMessageContaining("belongs in the variable WHATNOT_SECRET")
                .hasMessageNotContaining(text.lines().toList().get(1).substring(0, 50));
    }

    @Test
    void anAddressForOtherMachinesNeedsTheSecretOrInsecure() throws Exception {
        assertThat(read(Map.of("tls.secret", SECRET)).secret()).isNotNull();
        assertThat(read(Map.of("insecure", "true")).secret()).isNull();
        assertThatThrownBy(() -> read(Map.of()))
                .hasMessageContainingAll("whatnot secret shop", "WHATNOT_SECRET", "WHATNOT_INSECURE=true");
    }

    @Test
    void aWrongSecretIsRefusedAndNotShown() {
        assertThatThrownBy(() -> read(Map.of("tls.secret", "", "insecure", "true")))
                .hasMessageContaining("is empty");
        assertThatThrownBy(() -> read(Map.of("tls.secret", SECRET, "cluster", "other")))
                .hasMessageContaining("is for the cluster \"shop\"")
                .hasMessageNotContaining(SECRET.lines().toList().get(2));
        assertThatThrownBy(() -> read(
                        Map.of("tls.secret", SECRET, "tls.certificate", "a", "tls.key", "b", "tls.authorities", "c")))
                .hasMessageContaining("remove one");
    }

    @Test
    void theSecretsUserIsAmongTheFirstAdministrators() throws Exception {
        NodeConfig config = read(Map.of("tls.secret", SECRET, "access.administrators", "ada"));

        assertThat(Objects.requireNonNull(config.access()).administrators()).containsExactly("ada", "WHATNOT_SECRET");
    }
}
