package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.testing.StartsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What users wrote for the latest release works with today's node, before and after they update their client. The output must be
 * what the release's own client printed with the release's own node; see {@link ReleaseRecorder}.
 */
@Tag("releases")
@StartsProcesses
final class ReleasedProgramsTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final Release release = Release.latest();

    static List<Jars> clients() {
        return List.of(Jars.TODAY, Release.latest().jars());
    }

    @ParameterizedTest
    @MethodSource("clients")
    void aCompiledProgramPrintsTheSame(Jars client) throws Exception {
        try (TestCluster today = TestCluster.start(folder, 1)) {
            String output = new UserPrograms(release, folder).runProgram(client, today.endpoint(0));

            assertSame(output, release.recorded("program.out"), client);
        }
    }

    @ParameterizedTest
    @MethodSource("clients")
    void aScriptPrintsTheSame(Jars client) throws Exception {
        try (TestCluster today = TestCluster.start(folder, 1)) {
            String output = new UserPrograms(release, folder).runScript(client, today.endpoint(0));

            assertSame(output, release.recorded("script.out"), client);
        }
    }

    @Test
    void aReleasedClientGetsPastTheIdleLeasesOfACachingOne() throws Exception {
        try (TestCluster today = TestCluster.start(folder, 1);
                NamespaceManager caching = NamespaceManager.builder()
                        .name("caching")
                        .sessionTtl(Duration.ofMinutes(10))
                        .cachedLeases(10, Duration.ofHours(1))
                        .connect(today.endpoints())) {
            caching.admin().raiseLevel(FeatureLevel.NEWEST);
            Namespace shop = caching.namespace("shop");
            shop.lease("/waited").prefix().shared().cached().acquire().close();
            shop.lease("/tried").cached().acquire().close();
            shop.lease("/written").cached().acquire().close();
            LeaseContext used = shop.lease("/used").cached().acquire();

            String output = new UserPrograms(release, folder).runNeighbour(today.endpoint(0));

            assertThat(output.lines())
                    .containsExactlyInAnyOrder(
                            "held /waited SHARED caching",
                            "held /tried EXCLUSIVE caching",
                            "held /written EXCLUSIVE caching",
                            "held /used EXCLUSIVE caching",
                            "waited",
                            "try succeeded after []",
                            "put succeeded after []",
                            "in use false",
                            "exit code 0");
            assertThat(used.isHeld()).isTrue();
        }
    }

    /** Compares files, because AssertJ then shows only the lines that differ. */
    private void assertSame(String output, Path recorded, Jars client) throws Exception {
        assertThat(Files.writeString(folder.resolve("printed.out"), output))
                .as("the output with the client of %s", client)
                .usingCharset("UTF-8")
                .hasContent(Files.readString(recorded));
    }
}
