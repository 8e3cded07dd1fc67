package io.whatnot.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.node.cluster.NodeProcess;
import io.whatnot.node.members.elastic.seat.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@StartsProcesses
final class TemporaryFolderTest {
    /** Holds two folders, so that it also looks at a folder of its own. */
    public static void main(String[] arguments) throws IOException {
        try (TemporaryFolder one = TemporaryFolder.createIn(Path.of(arguments[0]));
                TemporaryFolder two = TemporaryFolder.createIn(Path.of(arguments[0]))) {
            System.out.println("holding " + one.path() + " and " + two.path());
            System.out.println(System.in.read());
        }
    }

    @Test
    void onlyTheFoldersOfAKilledProcessAreDeleted(@TempDir Path folder) throws Exception {
        Path parent = folder.resolve("tmp");
        Files.createDirectories(parent.resolve("whatnot-of-the-user"));
        try (NodeProcess other = NodeProcess.start(
                folder.resolve("log"), TemporaryFolderTest.class, List.of(), List.of(parent.toString()))) {
            await().atMost(Duration.ofSeconds(60)).until(() -> other.output().contains("holding"));
            TemporaryFolder.createIn(parent).close();
            assertThat(parent.toFile().list()).hasSize(3);

            other.kill();
            TemporaryFolder.createIn(parent).close();
            assertThat(parent.toFile().list()).containsExactly("whatnot-of-the-user");
        }
    }
}
