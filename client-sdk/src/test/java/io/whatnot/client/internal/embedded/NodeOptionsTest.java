package io.whatnot.client.internal.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.client.Raft;
import io.whatnot.client.Tls;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The settings that an elastic node gets, and what is refused before it starts. */
final class NodeOptionsTest {
    private static final Peers PEERS = new OneInstance("127.0.0.5:7400");

    /** Knows no address if the endpoint is empty. */
    record OneInstance(String endpoint) implements Peers {
        @Override
        public String service() {
            return "one instance";
        }

        @Override
        public String ownEndpoint() throws IOException {
            if (endpoint.isEmpty()) {
                throw new IOException("there is no network");
            }
            return endpoint;
        }

        @Override
        public List<String> endpoints() {
            return List.of(endpoint);
        }
    }

    private static NodeOptions with(Peers peers) {
        NodeOptions options = new NodeOptions();
        options.peers(peers);
        return options;
    }

    @Test
    void withoutVariablesThePlatformGivesTheAddress() {
        assertThat(with(PEERS)
                        .plan("shop", null, Map.of("WHATNOT_ADDRESS", " "))
                        .settings())
                .isEqualTo(Map.of("cluster", "shop", "endpoint", "127.0.0.5:7400"));
    }

    @Test
    void variablesAreReadAsFilesLeaveThem() {
        Map<String, String> environment = Map.of(
                "WHATNOT_ADDRESS", "\uFEFF\"127.0.0.6:7400\"\r",
                "WHATNOT_INSECURE", " 'True' ",
                "WHATNOT_SECRET", "\"a\nb\"\r\n");

        assertThat(with(new OneInstance("")).plan("shop", null, environment).settings())
                .isEqualTo(Map.of(
                        "cluster", "shop", "endpoint", "127.0.0.6:7400", "insecure", "true", "tls.secret", "a\nb"));
    }

    @Test
    void aNodeWithAFolderTakesTheSecretUnlessTheCodeHasChosen() {
        Map<String, String> environment = Map.of("WHATNOT_SECRET", "'theirs'");
        NodeOptions options = new NodeOptions();
        options.raft(Raft.node("127.0.0.1:7400"));
        assertThat(options.plan("shop", null, environment).settings()).containsEntry("tls.secret", "theirs");

        options.set("insecure", "true");
        assertThat(options.plan("shop", null, environment).settings()).doesNotContainKey("tls.secret");
    }

    @Test
    void theCodeComesBeforeTheVariables() {
        NodeOptions options = with(PEERS);
        options.address("127.0.0.7:7400");
        options.set("tls.secret", "mine");
        options.set("insecure", "false");

        NodeOptions.Plan plan = options.plan(
                "shop", null, Map.of("WHATNOT_ADDRESS", "x", "WHATNOT_INSECURE", "x", "WHATNOT_SECRET", "theirs"));

        assertThat(plan.settings())
                .isEqualTo(Map.of(
                        "cluster", "shop", "endpoint", "127.0.0.7:7400", "insecure", "false", "tls.secret", "mine"));
        assertThat(plan.toString()).doesNotContain("mine");
    }

    @Test
    void theNodeAndTheManagerShareOneSecret() {
        String secret = ClusterSecret.create("shop").text().strip();

        assertThat(with(PEERS).plan("shop", Tls.secret(secret), Map.of()).settings())
                .containsEntry("tls.secret", secret);
        assertThat(with(PEERS)
                        .plan("shop", null, Map.of("WHATNOT_SECRET", secret))
                        .clientTls())
                .isEqualTo(Tls.secret(secret));
        NodeOptions.Plan empty = with(PEERS).plan("shop", null, Map.of("WHATNOT_SECRET", ""));
        assertThatThrownBy(empty::clientTls).hasMessageContaining("WHATNOT_SECRET");
    }

    @Test
    void aNodeWithAFolderIgnoresTheOtherVariables() {
        NodeOptions options = new NodeOptions();
        options.raft(Raft.node("127.0.0.1:7400"));

        assertThat(options.plan("", null, Map.of("WHATNOT_INSECURE", "true", "WHATNOT_ADDRESS", "a:1"))
                        .settings())
                .containsOnlyKeys("node", "nodes");
    }

    @Test
    void aWrongAddressIsRefusedWithItsOrigin() {
        Map.of("shop", "write host:port", "a:65535", "up to 65534", "0.0.0.0:7400", "can't connect to")
                .forEach((address, rule) -> assertThatThrownBy(
                                () -> with(PEERS).plan("shop", null, Map.of("WHATNOT_ADDRESS", address)))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContainingAll("WHATNOT_ADDRESS", address, rule));
        assertThatThrownBy(() -> NamespaceManager.builder().withAddress("shop"))
                .hasMessageContaining("write host:port");
        assertThatThrownBy(() -> with(new OneInstance("")).plan("shop", null, Map.of()))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContainingAll("there is no network", "WHATNOT_ADDRESS");
        assertThatThrownBy(() -> with(PEERS).plan("shop", null, Map.of("WHATNOT_INSECURE", "yes")))
                .hasMessage("the variable WHATNOT_INSECURE is \"yes\"; write true or false");
    }

    @Test
    void peersExcludeTheOtherWaysToACluster() {
        Raft raft = Raft.node("127.0.0.1:7400");

        assertThatThrownBy(elastic().withRaft(raft)::build).hasMessageContaining("withPeers(...) and withRaft(...)");
        assertThatThrownBy(elastic().withGossip("127.0.0.1:7400")::build)
                .hasMessageContaining("withPeers(...) and withGossip(...)");
        assertThatThrownBy(() -> elastic().connect("127.0.0.1:7400"))
                .hasMessageContainingAll("withPeers(...)", "call build() instead");
        assertThatThrownBy(elastic()::local).hasMessageContaining("call build() instead");
        assertThatThrownBy(NamespaceManager.builder().withRaft(raft).withAddress("127.0.0.1:7400")::build)
                .hasMessageContaining("Remove withAddress(...)");
    }

    @Test
    void theNameAndTheModuleAreNeeded() {
        assertThatThrownBy(() -> NamespaceManager.elastic("", PEERS)).hasMessageContaining("also call cluster(...)");
        assertThatThrownBy(() -> NamespaceManager.elastic("shop", PEERS))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("io.whatnot:whatnot-embedded");
    }

    private static NamespaceManager.Builder elastic() {
        return NamespaceManager.builder().cluster("shop").withPeers(PEERS);
    }
}
