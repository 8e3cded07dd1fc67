package io.whatnot.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.Licences;
import io.whatnot.core.testing.StartsProcesses;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The package, unpacked and started as on a server. */
@Timeout(180)
@StartsProcesses
final class PackageTest {
    private static final int DONE = 0;
    private static final int FAILED = 1;
    /** So that a node starts soon on a busy machine. */
    private static final Map<String, String> SMALL = Map.of(
            "WHATNOT_NODE_OPTS", "-Xmx128m -XX:TieredStopAtLevel=1",
            "WHATNOT_CLI_OPTS", "-Xmx128m -XX:TieredStopAtLevel=1");

    @TempDir
    static Path folder;

    /** In a folder whose name has a space, as some have. */
    private static Path unpacked;

    @BeforeAll
    static void unpack() throws Exception {
        unpacked = unpackInto("on a server");
    }

    private static Path unpackInto(String name) throws Exception {
        Path servers = Files.createDirectory(folder.resolve(name));
        Path archive = only(Path.of("target"), "whatnot-*.tar.gz").toAbsolutePath();
        assertThat(run(Map.of(), "tar", "-xzf", archive.toString(), "-C", servers.toString()))
                .isEqualTo(new Ran(DONE, ""));
        return only(servers, "whatnot-*");
    }

    private static Path only(Path parent, String glob) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(parent, glob)) {
            List<Path> paths = new ArrayList<>();
            found.forEach(paths::add);
            assertThat(paths).as("%s in %s", glob, parent).hasSize(1);
            return paths.get(0);
        }
    }

    @Test
    void aNodeStartsBecomesReadyGrantsALockAndStopsWhenItIsTold() throws Exception {
        // By a link in another folder, as in /usr/local/bin.
        Path launcher = Files.createSymbolicLink(folder.resolve("node"), program("whatnot-node"));
        List<String> endpoints = FreePorts.endpoints(3);
        Path output = folder.resolve("output");
        Process node = process(
                        SMALL,
                        launcher.toString(),
                        "--node=n1",
                        "--nodes=n1=" + endpoints.get(0) + "/" + endpoints.get(1),
                        "--listen.http=" + endpoints.get(2),
                        "--data=" + folder.resolve("data"))
                .redirectOutput(output.toFile())
                .start();
        try {
            await().atMost(Duration.ofSeconds(40)).until(() -> {
                assertThat(node.isAlive()).as(Files.readString(output)).isTrue();
                return isReady(endpoints.get(2));
            });

            Ran lock =
                    run(SMALL, program("whatnot").toString(), "-c", endpoints.get(0), "lock", "/job", "echo", "held");
            assertThat(lock).isEqualTo(new Ran(DONE, "held\n"));
            String whatnot = program("whatnot").toString();
            String version =
                    run(SMALL, whatnot, "--version").out.replace("whatnot", "").strip();
            assertThat(run(SMALL, whatnot, "-c", endpoints.get(0), "--timeout", "20", "status").out)
                    .contains(version);

            node.destroy(); // SIGTERM; it reaches the node because the launcher has become Java
            assertThat(node.waitFor(20, TimeUnit.SECONDS)).isTrue();
            assertThat(node.exitValue()).isEqualTo(DONE);
            assertThat(Files.readString(output)).contains("the node has stopped");
        } finally {
            node.destroyForcibly();
        }
    }

    @Test
    void theLogIsInJsonIfTheFileForLogbackIsNamed() throws Exception {
        Path config = unpacked.resolve("conf").resolve("logback.xml");
        Path noFolder = Files.createFile(folder.resolve("no folder"));
        String node = program("whatnot-node").toString();
        Map<String, String> json = new HashMap<>(SMALL);
        json.put("WHATNOT_LOG_CONFIG", config.toString());

        Ran ran = run(json, node, "--node=n1", "--nodes=n1=127.0.0.1:1/127.0.0.1:2", "--data=" + noFolder);

        assertThat(ran.code).isEqualTo(FAILED);
        assertThat(ran.out.lines())
                .isNotEmpty()
                .allSatisfy(line ->
                        assertThat(line).matches("\\{\"timestamp\":[0-9]+,\"level\":.*\"formattedMessage\":.*}"));

        json.put("WHATNOT_LOG_CONFIG", "/no/file");
        Ran refused = run(json, node);
        assertThat(refused.code).as("a wrong configuration").isEqualTo(2);
        assertThat(refused.out).startsWith("WHATNOT_LOG_CONFIG is \"/no/file\", which can't be read");
    }

    @Test
    @Tag("thorough")
    void archivesOfClassesAreMadeAndUsed() throws Exception {
        Path bin = unpackInto("plain").resolve("bin");
        Ran prepared = run(SMALL, bin.resolve("prepare").toString());
        assertThat(prepared.code).as(prepared.out).isEqualTo(DONE);
        assertThat(prepared.out).endsWith("Done: commands and nodes start faster now.\n");

        String options = "-Xmx128m -Xlog:class+load";
        Map<String, String> verbose = Map.of("WHATNOT_CLI_OPTS", options, "WHATNOT_NODE_OPTS", options);
        assertThat(run(verbose, bin.resolve("whatnot").toString(), "--version").out)
                .contains("io.whatnot.cli.Whatnot source: shared objects file");
        assertThat(run(verbose, bin.resolve("whatnot-node").toString(), "--help").out)
                .contains("io.whatnot.node.NodeMain source: shared objects file");
    }

    /** Java may ignore the archived classes of jars whose path has a space. */
    @Test
    @Tag("thorough")
    void thePreparationSaysIfJavaDoesNotUseTheArchives() throws Exception {
        Ran prepared = run(SMALL, program("prepare").toString());
        assertThat(prepared.code).as(prepared.out).isEqualTo(DONE);

        Map<String, String> verbose = Map.of("WHATNOT_CLI_OPTS", "-Xmx128m -Xlog:class+load");
        Ran version = run(verbose, program("whatnot").toString(), "--version");
        assertThat(version.code).isEqualTo(DONE);
        boolean used = version.out.contains("io.whatnot.cli.Whatnot source: shared objects file");
        assertThat(prepared.out).contains(used ? "start faster now" : "Move the package");
    }

    @Test
    void allJarsOfTheCommandLineClientAreInThePackage() throws Exception {
        assertThat(Files.readString(unpacked.resolve("bin/client-jars.txt")).split(":", -1))
                .allSatisfy(jar -> assertThat(unpacked.resolve(jar)).isRegularFile());
    }

    @Test
    void theNodeOfAnInterruptedPreparationEndsToo() throws Exception {
        Process prepare = process(Map.of(), program("prepare").toString())
                .redirectOutput(folder.resolve("prepare").toFile())
                .start();
        Optional<ProcessHandle> node = await().atMost(Duration.ofSeconds(40))
                .until(
                        () -> prepare.toHandle()
                                .descendants()
                                .filter(child ->
                                        child.info().command().orElse("").endsWith("/java"))
                                .findFirst(),
                        Optional::isPresent);

        prepare.destroy(); // SIGTERM

        assertThat(prepare.waitFor(40, TimeUnit.SECONDS)).isTrue();
        assertThat(node).hasValueSatisfying(each -> assertThat(each.isAlive()).isFalse());
    }

    private static boolean isReady(String endpoint) throws InterruptedException {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + endpoint + "/readyz"))
                    .build();
            return HttpClient.newHttpClient()
                            .send(request, BodyHandlers.discarding())
                            .statusCode()
                    == 200;
        } catch (IOException e) {
            return false; // it does not listen yet
        }
    }

    @Test
    void theConfigurationInThePackageIsGoodAsItIs() throws Exception {
        String config = unpacked.resolve("conf").resolve("whatnot.yaml").toString();
        assertThat(run(SMALL, program("whatnot-node").toString(), "--config=" + config, "--check"))
                .isEqualTo(run(SMALL, program("whatnot-node").toString(), "--config", config, "--check"))
                .isEqualTo(new Ran(DONE, "the configuration is valid\n"));
    }

    @Test
    void eachLibraryHasItsLicence() throws IOException {
        Path licences = unpacked.resolve("licences");
        List<String> files;
        try (Stream<Path> all = Files.walk(licences)) {
            files = all.map(file -> licences.relativize(file).toString()).toList();
        }
        assertThat(files)
                .contains("netty/NOTICE.txt", "rocksdbjni/LICENSE.leveldb", "commons-io-jar/META-INF/NOTICE.txt");

        JsonArray libraries = JsonParser.parseString(Files.readString(unpacked.resolve("sbom.json")))
                .getAsJsonObject()
                .getAsJsonArray("components");
        assertThat(libraries.toString()).contains("logback-core", "jline");
        for (JsonElement element : libraries) {
            JsonObject library = element.getAsJsonObject();
            Licences.assertShipped(library.get("name").getAsString(), String.valueOf(library.get("licenses")), files);
        }
    }

    @Test
    void eachLibraryIsThereInOneVersionAndOnTheListOfLibraries() throws IOException {
        String listed = Files.readString(unpacked.resolve("sbom.json"));
        try (Stream<Path> jars = Files.walk(unpacked.resolve("lib")).filter(Files::isRegularFile)) {
            assertThat(jars.map(jar -> jar.getFileName().toString().replaceFirst("-[0-9].*", "")))
                    .contains("whatnot-raft-node", "whatnot-cli", "slf4j-simple", "preact", "htm")
                    .doesNotHaveDuplicates()
                    .allSatisfy(name -> assertThat(listed).contains("\"name\" : \"" + name + "\""));
        }
    }

    @Test
    void anOldJavaAndNoJavaAreNamedWithWhatToDo() throws Exception {
        Path old = javaThatSays("    java.specification.version = 21");
        Path broken = javaThatSays("Segmentation fault");
        for (String program : List.of("whatnot-node", "whatnot")) {
            assertThat(run(Map.of("JAVA_HOME", old.toString()), program(program).toString(), "--help"))
                    .isEqualTo(new Ran(
                            FAILED, old + "/bin/java is Java 21: install Java 25 or newer, or set JAVA_HOME.\n"));
            assertThat(run(
                            Map.of("JAVA_HOME", broken.toString()),
                            program(program).toString(),
                            "--help"))
                    .isEqualTo(new Ran(
                            FAILED,
                            "The version of " + broken + "/bin/java is unknown: install Java 25 or newer,"
                                    + " or set JAVA_HOME.\n"));
        }
    }

    @Test
    void theOptionsOfAUserReplaceTheHeapAndTheCollectorThatTheLauncherChooses() throws Exception {
        Path java = javaThatSays("    java.specification.version = 25");
        Map<String, String> home = Map.of("JAVA_HOME", java.toString());
        String node = program("whatnot-node").toString();

        assertThat(run(home, node).out).contains(" -Xms", " -Xmx");

        for (String variable : List.of("WHATNOT_NODE_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS")) {
            Map<String, String> given =
                    Map.of("JAVA_HOME", java.toString(), variable, "-XX:MaxRAMPercentage=70 -XX:+UseZGC");
            assertThat(run(given, node).out).doesNotContain("-Xms", "-Xmx", "UseSerialGC");
        }
        assertThat(run(Map.of("JAVA_HOME", java.toString(), "WHATNOT_NODE_OPTS", "-Da=b"), node).out)
                .contains(" -Xmx", " -Da=b ");
    }

    @Test
    void theCompilerIsLimitedOnlyWithFewCoresAndIfTheUserSetsNoLimit() throws Exception {
        String java = javaThatSays("    java.specification.version = 25").toString();
        String node = program("whatnot-node").toString();
        String cores = "OMP_NUM_THREADS"; // nproc prints this variable if it is set

        assertThat(run(Map.of("JAVA_HOME", java, cores, "2"), node).out).contains("FreqInlineSize");
        assertThat(run(Map.of("JAVA_HOME", java, cores, "4"), node).out).doesNotContain("FreqInlineSize");
        assertThat(run(Map.of("JAVA_HOME", java, cores, "2", "WHATNOT_NODE_OPTS", "-XX:InlineSmallCode=2500"), node)
                        .out)
                .doesNotContain("FreqInlineSize");
    }

    /** A home of Java whose program prints this line and its arguments. */
    private static Path javaThatSays(String line) throws IOException {
        Path home = Files.createTempDirectory(folder, "java");
        Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho '" + line + "'\necho \"$*\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        return home;
    }

    // ---- processes

    private static Path program(String name) {
        return unpacked.resolve("bin").resolve(name);
    }

    /**
     * What a program did.
     *
     * @param code its exit code
     * @param out what it printed, complaints and all
     */
    private record Ran(int code, String out) {}

    private static Ran run(Map<String, String> environment, String... command) throws Exception {
        Path output = Files.createTempFile(folder, "output", "");
        Process process =
                process(environment, command).redirectOutput(output.toFile()).start();
        try {
            assertThat(process.waitFor(120, TimeUnit.SECONDS))
                    .as("%s ends", String.join(" ", command))
                    .isTrue();
            return new Ran(process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    /** With the Java of this test, in another folder than that of the package. */
    private static ProcessBuilder process(Map<String, String> environment, String... command) {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("WHATNOT_") || name.contains("JAVA_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        return builder;
    }
}
