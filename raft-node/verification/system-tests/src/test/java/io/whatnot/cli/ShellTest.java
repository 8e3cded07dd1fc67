package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Value;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.ExternalTerminal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Lines that are typed, and lines of a script, against one node. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ShellTest {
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
        whatnot.namespaces();
    }

    @AfterAll
    void stop() {
        whatnot.close();
        cluster.close();
    }

    private CommandSpec started() {
        CommandLine commandLine = Whatnot.withAllCommands();
        commandLine.parseArgs("-c", cluster.endpoints(), "-n", "typed");
        return commandLine.getCommandSpec();
    }

    private record Ran(int code, String out, String err) {}

    private Ran script(String lines) throws IOException {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        try (Shell shell = new Shell(started(), new PrintWriter(out, true), new PrintWriter(err, true), false)) {
            int code = shell.runScript(new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)));
            return new Ran(code, out.toString(), err.toString());
        }
    }

    // ---- scripts

    @Test
    void aScriptRunsOverOneSessionAndEndsWithTheFirstCommandThatFails() throws Exception {
        Ran ran = script("""
                # a comment
                put /script/a 'two words'
                get /script/a

                use other
                put /script/b "\\"quoted\\"" # another
                get -n typed /script/a
                get /script/none
                put /script/c never
                """);
        assertThat(ran.code).isEqualTo(1);
        assertThat(ran.out).contains("two words\n").endsWith("two words\n");
        assertThat(ran.err)
                .isEqualTo("there is no element at /script/none\nline 8 failed; the lines after it were not run\n");
        ElementView first = whatnot.namespace("typed").get("/script/a").orElseThrow();
        ElementView second = whatnot.namespace("other").get("/script/b").orElseThrow();
        assertThat(second.value().text()).isEqualTo("\"quoted\"");
        assertThat(second.actor()).isEqualTo(first.actor());
        assertThat(whatnot.namespace("other").exists("/script/c")).isFalse();
    }

    @Test
    void whatIsWrongIsToldInOneLineAndHasTheCodeOfWrongUsage() throws Exception {
        assertThat(script("put /a 'open")).satisfies(ran -> assertThat(ran.code).isEqualTo(2));
        assertThat(script("put /a 'open").err).startsWith("a quote is not closed: put /a 'open\nline 1 failed");
        assertThat(script("no-such-command").err)
                .startsWith("\"no-such-command\" is not a command\n")
                .hasLineCount(2);
        assertThat(script("use").err).startsWith("name one namespace, such as: use default\n");
        assertThat(script("use Wrong").err).startsWith("namespace \"Wrong\"");
        assertThat(script("shell").err).startsWith("this is a shell already\n");
        assertThat(script("ls / -c 127.0.0.1:1").err).startsWith("--connect belongs to the shell");
        assertThat(script("exit\nno-such-command\n")).isEqualTo(new Ran(0, "", ""));
    }

    @Test
    void aLockIsHeldWhileItsCommandRunsAndNoLonger() throws Exception {
        assertThat(script("lock /locked -- sh -c 'exit 7'").code).isEqualTo(7);
        assertThat(script("lock /locked -- true\nput /locked x\n").code).isZero();
    }

    // ---- a terminal

    /** Somebody who types. */
    private final class Typist implements AutoCloseable {
        final PipedOutputStream keys = new PipedOutputStream();
        final ByteArrayOutputStream screen = new ByteArrayOutputStream();
        final Terminal terminal;
        final CompletableFuture<Void> shell;

        Typist(Path history) throws IOException {
            terminal =
                    new ExternalTerminal("test", "xterm", new PipedInputStream(keys), screen, StandardCharsets.UTF_8);
            shell = CompletableFuture.runAsync(() -> {
                PrintWriter out = terminal.writer();
                try (Shell running = new Shell(started(), out, out, true)) {
                    new ShellTerminal(terminal, running, history).run();
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            });
        }

        void type(String text) throws IOException {
            keys.write(text.getBytes(StandardCharsets.UTF_8));
            keys.flush();
        }

        void awaitText(String text) {
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() ->
                            assertThat(screen.toString(StandardCharsets.UTF_8)).contains(text));
        }

        @Override
        public void close() throws IOException {
            terminal.close();
        }
    }

    @Test
    void typedCommandsAreCompletedInterruptedAndRemembered() throws Exception {
        Namespace typed = whatnot.namespace("typed");
        typed.put("/typed/long-name", Value.of("\u001b[31mred"));
        typed.put("/other", Value.of("x"));
        Path history = folder.resolve("state").resolve("history");
        try (Typist ann = new Typist(history)) {
            ann.awaitText("typed> ");
            ann.type("get /typed/l\t\n");
            ann.awaitText("\\x1B[31mred");

            ann.type("watch -r /\n");
            await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                typed.put("/typed/watched", Value.of("seen"));
                assertThat(ann.screen.toString(StandardCharsets.UTF_8)).contains("/typed/watched  seen");
            });
            ann.type("\u0003");
            ann.type("use after\nput /a 'b\nc'\n");
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> whatnot.namespace("after").exists("/a"));
            assertThat(whatnot.namespace("after")
                            .get("/a")
                            .orElseThrow()
                            .value()
                            .text())
                    .isEqualTo("b\nc");
            ann.type("\u0004");
            ann.shell.get(30, TimeUnit.SECONDS);
        }
        assertThat(Files.readString(history)).contains("get /typed/long-name", "use after");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history)))
                .isEqualTo("rw-------");
    }

    // ---- words

    @Test
    void quotesAreThoseOfAShell() {
        assertThat(ShellWords.of("a  'b \\ \"c' \"d \\\" \\n\" e\\ f '' g'h'").words())
                .isEqualTo(List.of("a", "b \\ \"c", "d \" \\n", "e f", "", "gh"));
        assertThat(ShellWords.of("a#b #c").words()).isEqualTo(List.of("a#b"));
        for (String open : List.of("'a", "a \"b", "a\\", "\"a\\")) {
            assertThat(ShellWords.of(open).isOpen()).as(open).isTrue();
        }
        for (String word : List.of("/a", "", "it's", "a b", "\"$x\"", "#", "\\")) {
            assertThat(ShellWords.of(ShellWords.quoted(word)).words()).isEqualTo(List.of(word));
        }
    }
}
