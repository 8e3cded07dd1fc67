package io.whatnot.packaging.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.model.Bind;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.core.testing.StartsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.junit.jupiter.Testcontainers;
import org.testcontainers.utility.DockerImageName;

/** Containers share a volume, as in Docker Compose, and use {@code Peers.directory} with its defaults. */
@Tag("containers")
@Tag("slow")
@Timeout(600)
@Testcontainers(disabledWithoutDocker = true)
@StartsProcesses
final class SharedVolumeTest {
    private final String volume = "whatnot-peers-" + UUID.randomUUID();
    private final Network network = Network.newNetwork();
    private final List<GenericContainer<?>> started = new ArrayList<>();

    /** Takes a lock, and keeps it. Its session lasts longer than the test. */
    static final class Instance {
        private Instance() {}

        public static void main(String[] arguments) throws InterruptedException {
            NamespaceManager whatnot = NamespaceManager.builder()
                    .cluster("shop")
                    .sessionTtl(Duration.ofMinutes(30))
                    .requestTimeout(Duration.ofMinutes(2))
                    .withPeers(Peers.directory(Path.of("/var/lib/whatnot")))
                    .build();
            whatnot.namespace("app")
                    .lease("/job")
                    .onQueued(_ -> IO.println("QUEUED"))
                    .acquire();
            IO.println("LOCKED");
            Thread.currentThread().join();
        }
    }

    @AfterEach
    void close() {
        started.forEach(GenericContainer::close);
        network.close();
        if (!started.isEmpty()) {
            DockerClientFactory.instance().client().removeVolumeCmd(volume).exec();
        }
    }

    private GenericContainer<?> start(String image, String awaited) throws IOException {
        String file = Instance.class.getName().replace('.', '/') + ".class";
        GenericContainer<?> container = new GenericContainer<>(DockerImageName.parse(image))
                .withNetwork(network)
                .withCopyToContainer(
                        Transferable.of(Files.readAllBytes(Path.of("target/test-classes", file))), "/app/" + file)
                .withCreateContainerCmdModifier(create -> create.withEntrypoint(
                                "java",
                                "-Xmx128m",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                "/app:/opt/whatnot/lib/*",
                                Instance.class.getName())
                        .getHostConfig()
                        .withBinds(Bind.parse(volume + ":/var/lib/whatnot")));
        started.add(container);
        container.start();
        await().atMost(Duration.ofMinutes(3))
                .untilAsserted(() -> assertThat(container.getLogs()).contains(awaited));
        return container;
    }

    private static void kill(GenericContainer<?> container) {
        container.getDockerClient().killContainerCmd(container.getContainerId()).exec();
        await().until(() -> !container.isRunning());
    }

    @Test
    void theyAreOneClusterAndProveEachOthersDeaths() throws Exception {
        String image = ContainerCluster.image();
        GenericContainer<?> first = start(image, "LOCKED");
        GenericContainer<?> second = start(image, "QUEUED");
        assertThat(second.getLogs()).doesNotContain("LOCKED", "127.0.0.1");

        kill(first);
        kill(second);

        assertThat(start(image, "LOCKED").getLogs())
                .as("without a proof, the fence would have ended all locks")
                .contains("A recovery is under way");
    }
}
