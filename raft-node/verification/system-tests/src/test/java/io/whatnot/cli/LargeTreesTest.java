package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.NamespaceManager;
import io.whatnot.core.testing.StartsProcesses;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands list and delete trees that are larger than their heap. */
@Tag("thorough")
@Timeout(600)
@StartsProcesses
final class LargeTreesTest {
    private static final int WIDE = 5_000;
    private static final int VALUE_BYTES = 10_000;
    private static final int LEVELS = 40;
    private static final int IN_LEVEL = 1_100;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path folder;

    @Test
    void wideAndDeepTreesFitIntoATinyHeap() throws Exception {
        try (SmallCluster cluster = new SmallCluster(folder.resolve("data"), 1);
                NamespaceManager whatnot = NamespaceManager.connect(cluster.endpoints());
                InputStream export = Files.newInputStream(export())) {
            whatnot.namespace("default").importFrom(export);
            int all = 1 + WIDE + LEVELS * (1 + IN_LEVEL);

            try (Stream<String> lines = Files.lines(run(cluster, "tree", "/"))) {
                assertThat(lines.count()).isEqualTo(1 + all);
            }
            try (Stream<String> lines = Files.lines(run(cluster, "ls", "/wide"))) {
                assertThat(lines.count()).isEqualTo(WIDE);
            }
            assertThat(run(cluster, "ls", "/wide", "--output", "json").toFile().length())
                    .isGreaterThan((long) WIDE * VALUE_BYTES);
            assertThat(run(cluster, "rm", "-r", "/")).hasContent(all + " deleted");
            assertThat(whatnot.namespace("default").children("/")).isEmpty();
        }
    }

    private Path export() throws IOException {
        Path file = folder.resolve("export");
        try (Writer out = Files.newBufferedWriter(file)) {
            for (int i = 0; i < WIDE; i++) {
                out.write("{\"path\":\"/wide/" + i + "\",\"text\":\"" + "v".repeat(VALUE_BYTES) + "\"}\n");
            }
            for (int level = 1; level <= LEVELS; level++) {
                for (int i = 0; i < IN_LEVEL; i++) {
                    out.write("{\"path\":\"" + "/a".repeat(level) + "/leaf" + i + "\"}\n");
                }
            }
        }
        return file;
    }

    /** Returns the file with the output. Standard error is no terminal here, so it must show no progress. */
    private Path run(SmallCluster cluster, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-XX:MaxDirectMemorySize=128m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                Whatnot.class.getName(),
                "--connect=" + cluster.endpoints(),
                "--timeout=2m"));
        command.addAll(List.of(arguments));
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        Process process = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as(Files.readString(err)).isZero();
        } finally {
            process.destroyForcibly();
        }
        assertThat(Files.readString(err)).doesNotContain("\r");
        return out;
    }
}
