package io.whatnot.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.whatnot.cli.command.InNamespace;
import io.whatnot.cli.io.Decoded;
import io.whatnot.cli.io.Json;
import io.whatnot.cli.io.Progress;
import io.whatnot.cli.io.Spool;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Value;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Input and output that need no cluster. {@code TransferCommandsTest} has the files that do. */
final class UserInputTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path folder;

    @Test
    void aProfileMayHaveWhatEditorsAdd() throws IOException {
        Whatnot whatnot = new Whatnot();
        new CommandLine(whatnot)
                .setDefaultValueProvider(profile(
                        "\uFEFFnamespace=shop \r\n\r\n# C:\\users\r\ntimeout = 1m30s\t\r\nconnect=a\\:1,\\ \r\n  b:2\r\n"
                                + "tls-ca=C:\\\\users\\\\K\\u0061 y"))
                .parseArgs();

        assertThat(whatnot.connection.asArguments())
                .contains("--connect=a:1,b:2", "--namespace=shop", "--timeout=90000ms", "--tls-ca=C:\\users\\Ka y");
    }

    @Test
    void aWrongProfileIsNamedWithItsLine() throws IOException {
        String file = "profile p: " + folder.resolve("p.properties");
        for (String path : List.of("C:\\users\\ada\\ca.pem", "C:\\temp\\ca.pem")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> profile("\ntls-ca=" + path))
                    .withMessageStartingWith(file + ", line 2: a backslash begins an escape");
        }
        Files.writeString(folder.resolve("p.properties"), "# Köln\nnamespace=shop\n", ISO_8859_1);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Profile.read("p", folder))
                .withMessageStartingWith(file + ", line 1: the text is not UTF-8");
        Files.writeString(folder.resolve("p.properties"), "namespace=shop\n", UTF_16);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Profile.read("p", folder))
                .withMessageStartingWith(file + ", line 1: the text is not UTF-8");

        StringWriter err = new StringWriter();
        PrintWriter printer = new PrintWriter(err, true);
        assertThat(new Whatnot().run(profile("timeout=soon"), printer, printer, List.of("completion")))
                .isEqualTo(Whatnot.WRONG_USAGE);
        assertThat(err.toString()).contains("\"soon\" is not a duration", "The value comes from profile p, ");
    }

    private Profile profile(String text) throws IOException {
        Files.writeString(folder.resolve("p.properties"), text);
        return Profile.read("p", folder);
    }

    @Test
    void textThatTheLocaleWouldDamageIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Decoded.require("K\uFFFDln".toCharArray()))
                .withMessageContaining("LC_ALL=C.UTF-8")
                .withMessageNotContaining("ln");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Decoded.requirePassable(List.of("rm", "Köln"), US_ASCII))
                .withMessageStartingWith("the argument \"Köln\"");
        Decoded.requirePassable(List.of("rm", "Köln"), UTF_8);
    }

    @Test
    void jsonHasNoCharacterThatATerminalObeys() {
        assertThat(Json.of(Map.of("a", "\u001b \u007f é \u009b."))).isEqualTo("{\"a\":\"\\u001B \\u007F é \\u009B.\"}");
    }

    @Test
    void aSpoolReturnsLongTextAndForgetsWhatWasCleared() throws IOException {
        String part = "é😀\n".repeat(100_000);
        StringWriter out = new StringWriter();
        try (Spool spool = new Spool()) {
            spool.add("old".repeat(1_000_000));
            spool.add("old");
            spool.clear();
            for (int i = 0; i < 4; i++) {
                spool.add(part);
            }
            spool.printTo(new PrintWriter(out));
        }
        assertThat(out.toString().equals(part.repeat(4))).isTrue();
    }

    @Test
    void aListingThatStartsAgainPrintsEachElementOnce() throws Exception {
        Value value = Value.of("x".repeat(59) + "😀");
        AtomicInteger attempts = new AtomicInteger();
        try (NamespaceManager whatnot = NamespaceManager.local()) {
            Namespace real = whatnot.namespace("default");
            real.put("/a/b", value);
            InvocationHandler failsOnce = (proxy, method, arguments) -> {
                Object result = method.invoke(real, arguments);
                if (attempts.incrementAndGet() == 1) {
                    throw new WhatnotException(ErrorCode.VIEW_EXPIRED, Outcome.NOT_APPLIED, "the node has failed");
                }
                return result;
            };
            CommandLine command = Whatnot.withAllCommands();
            InNamespace tree = command.parseArgs("tree", "/")
                    .subcommand()
                    .commandSpec()
                    .commandLine()
                    .getCommand();
            StringWriter out = new StringWriter();

            tree.run(
                    (Namespace) Proxy.newProxyInstance(
                            getClass().getClassLoader(), new Class<?>[] {Namespace.class}, failsOnce),
                    new PrintWriter(out));

            assertThat(attempts).hasValue(2);
            assertThat(out.toString().lines()).containsExactly("/", "  a", "    b  " + "x".repeat(59) + "…");
        }
    }

    @Test
    void progressIsDrawnInOneLineAndErased() throws IOException {
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        try (Progress progress =
                Progress.start("lines read", new PrintStream(screen), Duration.ofMillis(1), () -> true)) {
            progress.counting(new ByteArrayOutputStream())
                    .write("x\n".repeat(1_234).getBytes(UTF_8));
            await().pollDelay(Duration.ZERO)
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> screen.toString(UTF_8).contains("1,234 lines read in "));
        }
        assertThat(screen.toString(UTF_8)).doesNotContain("\n").endsWith(" ".repeat(20) + "\r");
    }
}
