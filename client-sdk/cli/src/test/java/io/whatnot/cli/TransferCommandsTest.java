package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which namespace export and import use. */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TransferCommandsTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private SmallCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private NamespaceManager whatnot;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        cluster = new SmallCluster(data, 1);
        whatnot = NamespaceManager.connect(cluster.endpoints());
        whatnot.namespace("shop").put("/of", Value.of("shop"));
        whatnot.namespace("default").put("/of", Value.of("default"));
    }

    @AfterAll
    void stop() {
        whatnot.close();
        cluster.close();
    }

    @Test
    void theNamespaceMayBeAnArgument() throws InterruptedException {
        String file = folder.resolve("export").toString();
        assertThat(run("export", "shop", "--file", file)).isEqualTo(new Ran(0, "1 elements exported\n"));
        assertThat(run("import", "--file", file, "copy")).isEqualTo(new Ran(0, "1 elements imported\n"));
        assertThat(whatnot.namespace("copy").get("/of").orElseThrow().value()).isEqualTo(Value.of("shop"));
    }

    @Test
    void withoutTheArgumentTheOptionOrItsDefaultCounts() {
        assertThat(exported("export")).contains("\"text\":\"default\"");
        assertThat(exported("export", "-n", "shop")).contains("\"text\":\"shop\"");
        assertThat(exported("-n", "shop", "export")).contains("\"text\":\"shop\"");
    }

    @Test
    void theArgumentAndTheOptionMayAgree() {
        assertThat(exported("export", "shop", "-n", "shop")).contains("\"text\":\"shop\"");
    }

    @Test
    void theArgumentGoesBeforeTheNamespaceOfAShell() throws IOException {
        Path file = folder.resolve("export");
        try (var script = Files.newBufferedReader(
                Files.writeString(folder.resolve("script"), "use other\nexport shop --file '" + file + "'\n"))) {
            var started = Whatnot.withAllCommands();
            started.parseArgs("-c", cluster.endpoints(), "--timeout", "60", "shell");
            PrintWriter unread = new PrintWriter(new StringWriter());
            try (Shell shell = new Shell(started.getCommandSpec(), unread, unread, false)) {
                assertThat(shell.runScript(script)).isZero();
            }
        }
        assertThat(file).content().contains("\"text\":\"shop\"");
    }

    @Test
    void twoNamespacesAreRefusedBeforeTheFileIsTouched() throws IOException {
        String file = Files.writeString(folder.resolve("kept"), "kept").toString();
        for (String command : List.of("export", "import")) {
            Ran refused = new Ran(
                    Whatnot.WRONG_USAGE,
                    "the argument names the namespace \"shop\", but --namespace names \"default\"; give only one of them\n"
                            + "See: whatnot " + command + " --help\n");
            assertThat(run(command, "shop", "-n", "default", "--file", file)).isEqualTo(refused);
            assertThat(run("-n", "default", command, "shop", "--file", file)).isEqualTo(refused);
        }
        assertThat(Path.of(file)).hasContent("kept");
    }

    @Test
    void aWrongNameIsRefusedBeforeTheFileIsTouched() throws IOException {
        Path file = Files.writeString(folder.resolve("kept"), "kept");
        assertThat(run("export", "bad name", "--file", file.toString()).code).isEqualTo(Whatnot.WRONG_USAGE);
        assertThat(file).hasContent("kept");
    }

    @Test
    void anArgumentThatLooksLikeAFileIsPointedOutIfItHasNoElements() {
        assertThat(run("export", "out.jsonl"))
                .isEqualTo(new Ran(
                        0, "0 elements exported\n\"out.jsonl\" was taken as a namespace; name a file with --file\n"));
    }

    private String exported(String... arguments) {
        Path file = folder.resolve("export");
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--file=" + file);
        assertThat(run(all.toArray(String[]::new))).isEqualTo(new Ran(0, "1 elements exported\n"));
        return contentOf(file.toFile());
    }

    private Ran run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("-c", cluster.endpoints(), "--timeout", "60"));
        StringWriter err = new StringWriter();
        int code = Whatnot.run(new PrintWriter(new StringWriter()), new PrintWriter(err, true), all);
        return new Ran(code, err.toString());
    }

    private record Ran(int code, String err) {}
}
