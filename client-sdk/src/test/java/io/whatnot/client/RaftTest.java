package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.NamespaceManager.Builder.LeasesOfEach;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.PathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is said of a node in the application, before it is started. */
final class RaftTest {
    @Test
    void theInstancesAreNamedByTheirEndpointsAndUseTheNextPortAmongThemselves() {
        Raft raft = Raft.node("10.0.0.7:7400", "10.0.0.7:7400", "[::1]:7400");

        assertThat(raft.settings())
                .containsEntry("node", "10.0.0.7-7400")
                .containsEntry("nodes", "10.0.0.7-7400=10.0.0.7:7400/10.0.0.7:7401,n-1-7400=[::1]:7400/[::1]:7401");
    }

    @Test
    void whatIsNoEndpointIsRefused() {
        assertThatThrownBy(() -> Raft.node("10.0.0.7")).hasMessageContaining("write host:port");
        assertThatThrownBy(() -> Raft.node("a:65535")).hasMessageContaining("use a port up to 65534");
    }

    @Test
    void withoutTheModuleThatStartsNodesTheDependencyIsNamed() {
        Raft raft = Raft.node("127.0.0.1:7400").data(Path.of("target/never"));

        assertThatThrownBy(() -> NamespaceManager.builder().withRaft(raft).build())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("io.whatnot:whatnot-raft-node");
    }

    @Test
    void aManagerIsMadeInOneWayAtATime() {
        Raft raft = Raft.node("127.0.0.1:7400");

        assertThatThrownBy(() -> NamespaceManager.builder().build())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("withRaft(...)");
        assertThatThrownBy(() -> NamespaceManager.builder().withRaft(raft).local())
                .hasMessageContaining("call build() instead");
        assertThatThrownBy(() -> NamespaceManager.builder().withRaft(raft).connect("127.0.0.1:7400"))
                .hasMessageContaining("call build() instead");
        assertThatThrownBy(() ->
                        NamespaceManager.builder().withGossip("127.0.0.1:7400").connect("127.0.0.1:7400"))
                .hasMessageContaining("call build() instead");
        assertThatThrownBy(() -> NamespaceManager.builder().withAcls("ada").local())
                .hasMessageContaining("call build() instead");
        assertThatThrownBy(() -> NamespaceManager.builder().withGossip()).hasMessageContaining("there are no seeds");
    }

    @Test
    void optionsOfANodeAreRefusedWhereThereIsNone() {
        List<NamespaceManager.Builder> builders = List.of(
                NamespaceManager.builder().withTrace(),
                NamespaceManager.builder().withRateLimit(LeasesOfEach.PATH, 0, 0),
                NamespaceManager.builder().withDeadlockBreak(true),
                NamespaceManager.builder().withPruning("/tmp", Prune.never()));
        for (NamespaceManager.Builder builder : builders) {
            assertThatThrownBy(builder::local)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("call build() instead");
            assertThatThrownBy(() -> builder.connect("127.0.0.1:7400")).hasMessageContaining("call build() instead");
            assertThatThrownBy(builder::build).hasMessageContaining("needs withRaft(...)");
        }
    }

    @Test
    @SuppressWarnings("NullAway") // as callers without such a check do
    void wrongOptionsAreRefusedAtOnce() {
        NamespaceManager.Builder builder = NamespaceManager.builder();
        for (int rate : new int[] {-1, Integer.MIN_VALUE, 1_000_001, Integer.MAX_VALUE}) {
            assertThatThrownBy(() -> builder.withRateLimit(LeasesOfEach.SESSION, rate, 0))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("perSecond is " + rate + ", but must be from 0 to 1000000");
            assertThatThrownBy(() -> builder.withRateLimit(LeasesOfEach.SESSION, 0, rate))
                    .hasMessage("burst is " + rate + ", but must be from 0 to 1000000");
        }
        assertThatThrownBy(() -> builder.withRateLimit(null, 1, 1)).hasMessage("each must not be null");
        assertThatThrownBy(() -> builder.withPruning("/tmp", null)).hasMessage("policy must not be null");
        assertThatThrownBy(() -> builder.withPruning(null, Prune.never())).hasMessage("path must not be null");
        assertThatThrownBy(() -> builder.withPruning("tmp", Prune.never())).isInstanceOf(PathException.class);
        for (Duration idle : List.of(Duration.ofMillis(-1), Duration.ofMillis(1), Duration.ofDays(367))) {
            assertThatThrownBy(() -> builder.withPruning("/tmp", Prune.idleAfter(idle)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("must be from 1000 to");
        }
        Prune underALease = new Prune(Duration.ofHours(1), false, new LeaseId(1, 1));
        assertThatThrownBy(() -> builder.withPruning("/tmp", underALease)).hasMessageContaining("remove lease(...)");
    }
}
