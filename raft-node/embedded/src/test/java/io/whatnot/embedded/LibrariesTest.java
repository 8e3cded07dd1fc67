package io.whatnot.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Raft;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The libraries that an application gets with this module. The tests run with these, and no others of a node. */
final class LibrariesTest {
    private static final String OF_A_CLIENT = """
            jackson-core jspecify netty-buffer netty-codec-base netty-codec-compression netty-codec-http netty-codec-http2
            netty-common netty-handler netty-resolver netty-transport netty-transport-native-unix-common protobuf-java
            slf4j-api
            """;
    private static final String OF_A_NODE =
            "asm bolt commons-io commons-lang3 disruptor jctools-core jraft-core jsr305 metrics-core nimbus-jose-jwt";

    @Test
    void aNodeAddsFewLibrariesToAClient() throws IOException {
        List<String> libraries = Stream.of(Files.readString(Path.of("target/libraries.txt"))
                        .strip()
                        .split(File.pathSeparator, -1))
                .map(jar -> Path.of(jar).getFileName().toString().replaceFirst("-[0-9].*", ""))
                .toList();

        assertThat(libraries)
                .as("list a new library here, or exclude it in pom.xml if an elastic node never loads it")
                .containsExactlyInAnyOrder((OF_A_CLIENT + OF_A_NODE).split("\\s+", -1));
    }

    @ParameterizedTest
    @CsvSource({
        "raft.log, rocksdb, raft-node",
        "gossip.seeds, 127.0.0.1:2, raft-node",
        "listen.http, 127.0.0.1:3, raft-node",
        "listen.etcd, 127.0.0.1:4, etcd"
    })
    void aSettingThatNeedsOtherLibrariesNamesTheirModule(String name, String value, String module) {
        NamespaceManager.Builder builder = NamespaceManager.builder()
                .withRaft(Raft.node("127.0.0.1:1").data(Path.of("target/never")).set(name, value));

        assertThatThrownBy(builder::build)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(name, "io.whatnot:whatnot-" + module);
    }
}
