package io.whatnot.node.members.fixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.alipay.sofa.jraft.util.Utils;
import io.scalecube.cluster.ClusterImpl;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The libraries accept what is made of every name that the configuration allows. */
@Timeout(20)
final class ClusterNamesTest {
    private static final List<String> NAMES = Stream.concat(
                    Stream.of("shop", "g", "eu-", "eu.", "eu_", "my.shop", "my-shop", "my_shop", "1shop", "1", "11"),
                    Stream.of("a".repeat(63), "a".repeat(62) + "-", "9".repeat(63), "x0", "x" + "0".repeat(62)))
            .toList();

    @Test
    void jraftAcceptsTheGroupOfEachCluster() {
        assertThat(NAMES)
                .allSatisfy(name -> assertThatCode(() -> Utils.verifyGroupId(ClusterNames.raftGroup(name)))
                        .doesNotThrowAnyException());
        assertThat(NAMES.stream().map(ClusterNames::raftGroup)).doesNotHaveDuplicates();
    }

    @Test
    void theGossipLibraryAcceptsTheNamespaceOfEachCluster() {
        assertThat(NAMES).allSatisfy(name -> {
            ClusterImpl cluster =
                    new ClusterImpl().membership(config -> config.namespace(ClusterNames.gossipNamespace(name)));
            // It looks at the namespace before it misses the transport.
            assertThatCode(() -> cluster.start().block()).hasMessageContaining("transport");
        });
        assertThat(NAMES.stream().map(ClusterNames::gossipNamespace)).doesNotHaveDuplicates();
    }

    @Test
    void aNameThatALibraryAcceptsStaysAsItIs() {
        assertThat(List.of("shop", "g", "eu-", "my-shop", "my_shop"))
                .allSatisfy(name -> assertThat(ClusterNames.raftGroup(name)).isEqualTo(name));
        assertThat(List.of("shop", "my.shop", "1shop", "my_shop", "eu_"))
                .allSatisfy(
                        name -> assertThat(ClusterNames.gossipNamespace(name)).isEqualTo(name));
    }
}
