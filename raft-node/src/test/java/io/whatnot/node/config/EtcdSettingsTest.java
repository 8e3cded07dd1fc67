package io.whatnot.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdSettingsTest {
    private static NodeConfig read(String flags) throws ConfigException {
        List<String> all =
                new ArrayList<>(List.of("--node=n1", "--data=there", "--nodes=n1=localhost:7400/localhost:7401"));
        all.addAll(List.of(flags.split(" ", -1)));
        return ConfigReader.read(all, Map.of());
    }

    @Test
    void thePortKeepsTheLogOnDiskUnlessMemoryIsAskedFor() throws ConfigException {
        assertThat(read("--insecure=false").logOnDisk()).isFalse();
        assertThat(read("--listen.etcd=127.0.0.1:2379").logOnDisk()).isTrue();
        assertThat(read("--listen.etcd=127.0.0.1:2379 --raft.log=memory").logOnDisk())
                .isFalse();
    }

    @Test
    void thePortIsOffUnlessItHasAnAddress() throws ConfigException {
        assertThat(read("--etcd.namespace=keys").etcd()).isNull();
        assertThat(read("--listen.etcd=127.0.0.1:2379").etcd())
                .isEqualTo(new NodeConfig.Etcd("127.0.0.1:2379", "http://127.0.0.1:2379", "etcd"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --listen.etcd=[0:0::1]:2379                                                         | http://[::1]:2379
        --listen.etcd=0.0.0.0:2379 --insecure=true                                          | http://localhost:2379
        --listen.etcd=[::]:2379 --insecure=true                                             | http://localhost:2379
        --listen.etcd=127.0.0.1:2379 --etcd.endpoint=n1.example:443                         | http://n1.example:443
        --listen.etcd=127.0.0.1:2379 --tls.certificate=a --tls.key=b --tls.authorities=c    | https://127.0.0.1:2379
        """)
    void clientsLearnAUrlThatTheyCanReach(String flags, String url) throws ConfigException {
        assertThat(read(flags).etcd())
                .isNotNull()
                .extracting(NodeConfig.Etcd::url)
                .isEqualTo(url);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --listen.etcd=0.0.0.0:2379           | neither a secret nor both TLS and access control
        --listen.etcd=localhost:7400         | give it its own port
        --listen.etcd=http://127.0.0.1:2379  | leave out "http://"
        --etcd.endpoint=0.0.0.0:2379         | write the host that clients connect to
        --etcd.namespace=Keys                | a-z 0-9
        """)
    void aWrongSettingIsRefusedWithTheWayOut(String flags, String advice) {
        assertThatThrownBy(() -> read(flags)).hasMessageContaining(advice);
    }

    @Test
    void anElasticInstanceRefusesThePort() {
        Map<String, String> settings = Map.of("endpoint", "127.0.0.1:7400", "listen.etcd", "127.0.0.1:2379");

        assertThatThrownBy(() -> InstanceSettings.read(settings, Path.of("there")))
                .hasMessageContainingAll("listen.etcd is not for an elastic cluster", "withRaft");
    }
}
