package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.testing.FreePorts;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The examples of the README and of the page on embedded nodes work. scripts/checks/release runs the README's example for Spring. */
@Timeout(60)
final class ReadmeTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    void thePrefixLeaseOfTheReadmeRefusesAWriteAndItsWatchSeesTheOther() throws Exception {
        try (TestCluster cluster = TestCluster.of(folder.resolve("cluster"), 1)) {
            cluster.startAll();
            String before = "var seen = new java.util.concurrent.LinkedBlockingQueue<String>();\nObject code = null;\n";
            String atRefusal = "code = refused.code(); while (!seen.take().contains(\"/orders/17\")) {}";
            String snippet = snippets("README.md")
                    .get(0)
                    .replace("endpoints", '"' + cluster.endpoints() + '"')
                    .replaceFirst("\n\n", "\n\n" + before)
                    .replace("System.out::println", "event -> seen.add(event.toString())")
                    .replace("System.out.println(refused.code());", atRefusal);

            run(compile(snippet + "org.assertj.core.api.Assertions.assertThat(code).hasToString(\"LOCKED\");\n"));
        }
    }

    @Test
    void theInstanceOfTheEmbeddedPageStartsAndServes() throws Exception {
        String self = FreePorts.pairs(1).get(0);
        String snippet = allSnippets("docs/servers/embedded.md")
                .replace("10.0.0.7:7400", self)
                .replace("10.0.0.5:7400", self)
                .replace("/var/lib/shop/whatnot", folder.resolve("data").toString())
                .replace(".data(", ".voters(1).data("); // the two others are not here

        run(compile(snippet + "whatnot.createNamespace(\"shop\");\nwhatnot.close();\n"));

        assertThat(folder.resolve("data")).isDirectoryContaining("glob:**/raft-metadata*");
    }

    /** The snippets of a page as one: each goes on where the one before it ended. */
    private static String allSnippets(String page) throws IOException {
        List<String[]> parts = snippets(page).stream()
                .map(snippet -> snippet.split("\n\n", 2)) // the imports and the code
                .toList();
        return parts.stream().map(part -> part[0]).collect(Collectors.joining("\n"))
                + "\n\n"
                + parts.stream().map(part -> part[1]).collect(Collectors.joining("\n"));
    }

    private static List<String> snippets(String page) throws IOException {
        List<String> snippets = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../../..").resolve(page)))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(snippets).isNotEmpty();
        return snippets;
    }

    private Path compile(String snippet) throws IOException {
        Path source = folder.resolve("Snippet.java");
        int code = snippet.indexOf("\n\n"); // after the imports
        Files.writeString(
                source,
                snippet.substring(0, code) + "\npublic class Snippet {\n  public static void run() throws Exception {"
                        + snippet.substring(code) + "  }\n}\n");
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter messages = new StringWriter();
        boolean compiled = compiler.getTask(
                        messages,
                        null,
                        null,
                        List.of("-d", folder.toString(), "-cp", System.getProperty("java.class.path")),
                        null,
                        compiler.getStandardFileManager(null, null, null).getJavaFileObjects(source))
                .call();
        assertThat(compiled).as(messages.toString()).isTrue();
        return folder;
    }

    private static void run(Path classes) throws Exception {
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, ReadmeTest.class.getClassLoader())) {
            Method run = loader.loadClass("Snippet").getMethod("run");
            try {
                run.invoke(null);
            } catch (InvocationTargetException e) {
                throw e.getCause() instanceof Exception cause ? cause : e;
            }
        }
    }
}
