package io.whatnot.packaging.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.testing.WhatnotContainer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.junit.jupiter.Testcontainers;

/** The container that users have for their tests. */
@Tag("containers")
@Timeout(300)
@Testcontainers(disabledWithoutDocker = true)
@StartsProcesses
final class WhatnotContainerTest {
    @Test
    void clientsConnectToItAndFindItAgainWhenItHasRestarted() throws Exception {
        try (WhatnotContainer container = new WhatnotContainer(ContainerCluster.image())) {
            assertThatThrownBy(container::endpoints).hasMessageContaining("call start() first");
            container.start();
            try (NamespaceManager whatnot = NamespaceManager.builder()
                    .requestTimeout(Duration.ofMinutes(2))
                    .connect(container.endpoints())) {
                Namespace shop = whatnot.namespace("shop");
                shop.put("/rate", Value.of("1"));
                assertThat(whatnot.nodes()).extracting(NodeStatus::endpoint).containsExactly(container.endpoints());

                container
                        .getDockerClient()
                        .restartContainerCmd(container.getContainerId())
                        .exec();

                shop.put("/rate", Value.of("2"));
                assertThat(shop.get("/rate").orElseThrow().value().text()).isEqualTo("2");
            }
        }
    }

    @Test
    void aNodeThatCannotStartIsNotWaitedFor() throws Exception {
        try (WhatnotContainer container =
                new WhatnotContainer(ContainerCluster.image()).withEnv("WHATNOT_CLUSTER", "no name")) {
            container.withStartupTimeout(Duration.ofMinutes(4));
            assertThatThrownBy(container::start)
                    .isInstanceOf(ContainerLaunchException.class)
                    .hasStackTraceContaining("the node has ended");
        }
    }
}
