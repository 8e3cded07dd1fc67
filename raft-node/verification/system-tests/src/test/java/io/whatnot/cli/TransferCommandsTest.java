package io.whatnot.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.core.input.LineReader;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which namespace export and import use. */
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
        try (var script = Files.newInputStream(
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
        Ran ran = run("export", "out.jsonl");
        assertThat(ran.code).isEqualTo(1);
        assertThat(ran.err).contains("\"out.jsonl\" was taken as a namespace; name a file with --file\n");
    }

    @Test
    void aMistypedNamespaceFailsAndLeavesTheFileAsItWas() throws IOException {
        Path file = Files.writeString(folder.resolve("kept"), "kept");
        Ran ran = run("export", "shpo", "--file", file.toString());
        assertThat(ran.code).isEqualTo(1);
        assertThat(ran.err).contains("there is no namespace shpo", "whatnot namespaces");
        assertThat(file).hasContent("kept");
        assertThat(folder).isDirectoryNotContaining("glob:**.part");
    }

    @Test
    void aReplacedFileKeepsItsPermissions() throws IOException {
        Path file = Files.writeString(folder.resolve("export"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(exported("export", "shop")).contains("shop");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void whatEditorsAddMakesNoDifference() throws Exception {
        assertThat(run(
                        "import",
                        "edited",
                        "--file",
                        file("\uFEFF{\"path\":\"/a\",\"text\":\" Köln \"} \r\n\r\n", UTF_8)))
                .isEqualTo(new Ran(0, "1 elements imported\n"));
        assertThat(run("-n", "edited", "transact", file("\uFEFFthen put /b \" Köln \" \r\n\r\n", UTF_8)).code)
                .isZero();
        assertThat(script("\uFEFFuse edited \r\n\r\nput /c ' Köln ' \r\n", UTF_8).code)
                .isZero();
        String backup = """
                \uFEFF{ "version": 1, "backup": "whatnot" }

                {"namespace":"edited"}\s
                {"text":" Köln ","path":"/d"}
                {"end": 3}

                """.replace("\n", "\r\n");
        assertThat(run("restore", "--file", file(backup, UTF_8))).isEqualTo(new Ran(0, ""));

        assertThat(whatnot.namespace("edited").children("/"))
                .extracting(element -> element.path() + "=" + element.value().text())
                .containsExactly("/a= Köln ", "/b= Köln ", "/c= Köln ", "/d= Köln ");
    }

    @Test
    void textThatCannotBeStoredAsWrittenIsRefused() throws Exception {
        String export = file("\n{\"path\":\"/Köln\"}\n", ISO_8859_1);
        assertRefused(run("import", "damaged", "--file", export), "line 2: the text is not UTF-8", export);
        String transaction = file("then put /a Köln\n", ISO_8859_1);
        assertRefused(run("-n", "damaged", "transact", transaction), transaction + ", line 1: the text is not UTF-8");
        assertRefused(script("use damaged\nput /a Köln\n", ISO_8859_1), "standard input, line 2: the text is not");
        for (String half :
                List.of("\"/a\",\"text\":\"\\ud83d\"", "\"/\\ud83d\"", "\"/a\",\"contentType\":\"\\ude00\"")) {
            assertRefused(run("import", "damaged", "--file", file("{\"path\":" + half + "}", UTF_8)), "line 1: ");
        }
        assertThat(whatnot.namespace("damaged").children("/")).isEmpty();
    }

    @Test
    void aLineHoldsTheLargestValueAndLongerInputIsRefused() throws Exception {
        String escaped = "{\"path\":\"/a\",\"text\":\"" + "\\u0001".repeat(ElementCommand.VALUE_BYTES_MAX) + "\"}";
        assertThat(escaped.length() + 6 * (AbsolutePath.BYTES_MAX + Value.CONTENT_TYPE_MAX) + 100)
                .isLessThan(LineReader.VALUE_LINE_BYTES_MAX);
        String huge = file("x".repeat(LineReader.VALUE_LINE_BYTES_MAX + 1), UTF_8);
        assertRefused(run("import", "--file", huge), "line 1: the line is longer than the limit of 8 MiB");
        assertRefused(run("restore", "--file", huge), "line 1: the line is longer than the limit of 8 MiB");
        assertRefused(run("put", "/a", "--file", huge), huge + " is larger than the limit of 1 MiB");
        assertRefused(run("transact", huge), huge + " is larger than the limit of 4 MiB");
    }

    @Test
    void importedKeysAreListedBelowParentsThatAreNoKeys() throws Exception {
        cluster.serveKeys("etcd");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> whatnot.namespaces().stream().anyMatch(Result.NamespaceView::holdsKeys));
        String lines = """
                {"path":"/a-b","text":"1"}
                {"path":"/a/b/c","text":"2"}
                {"path":"/a/b/d/e","text":"3"}
                {"path":"/~/f","text":"4"}
                """;
        assertThat(run("import", "etcd", "--file", file(lines, UTF_8)).code).isZero();

        assertThat(printed("tree", "-n", "etcd"))
                .containsExactly(
                        "/", "  a", "    b", "      c  2", "      d", "        e  3", "  a-b  1", "  ~", "    f  4");
        assertThat(printed("tree", "-n", "etcd", "/a/b")).containsExactly("/a/b", "  c  2", "  d", "    e  3");
        assertThat(printed("ls", "-n", "etcd", "/a")).singleElement().asString().matches("b +v0 +0 bytes");
    }

    private List<String> printed(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("-c", cluster.endpoints(), "--timeout", "60"));
        StringWriter out = new StringWriter();
        assertThat(Whatnot.run(new PrintWriter(out, true), new PrintWriter(new StringWriter()), all))
                .isZero();
        return out.toString().lines().toList();
    }

    @Test
    void aTtlMayHaveAUnit() throws Exception {
        assertThat(script("use ttl\nput --ttl 5d /a x\nput --ttl 432000 /b x\n", UTF_8).code)
                .isZero();
        assertThat(run("-n", "ttl", "transact", file("then put --ttl 5d /c x", UTF_8)).code)
                .isZero();
        assertThat(whatnot.namespace("ttl").children("/"))
                .hasSize(3)
                .allSatisfy(element ->
                        assertThat(Duration.ofMillis(element.ttlMillis())).hasDays(5));
    }

    @Test
    void versionZeroOverwritesNothing() throws Exception {
        assertThat(run("put", "--if-version", "0", "/of", "x").err).startsWith("CONDITION_FAILED: ");
        assertThat(run("transact", file("then put --if-version 0 /of x", UTF_8)).err)
                .startsWith("CONDITION_FAILED: ");
        assertThat(whatnot.namespace("default").get("/of").orElseThrow().value())
                .isEqualTo(Value.of("default"));
    }

    @Test
    void anErrorShowsControlCharactersAsText() throws IOException {
        assertRefused(
                run("import", "--file", file("{\"path\":\"/a\",\"\\u001b[31mX\":\"1\"}", UTF_8)),
                "unknown property \\x1B[31mX");
    }

    private static void assertRefused(Ran ran, String... words) {
        assertThat(ran.err).contains(words);
        assertThat(ran.code).isEqualTo(Whatnot.WRONG_USAGE);
    }

    private String file(String text, Charset encoding) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "input", ""), text, encoding)
                .toString();
    }

    private Ran script(String lines, Charset encoding) throws IOException {
        var started = Whatnot.withAllCommands();
        started.parseArgs("-c", cluster.endpoints(), "--timeout", "1m", "shell");
        StringWriter err = new StringWriter();
        PrintWriter unread = new PrintWriter(new StringWriter());
        try (Shell shell = new Shell(started.getCommandSpec(), unread, new PrintWriter(err, true), false)) {
            return new Ran(shell.runScript(new ByteArrayInputStream(lines.getBytes(encoding))), err.toString());
        }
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
