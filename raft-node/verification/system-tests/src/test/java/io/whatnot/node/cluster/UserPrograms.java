package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;

/** Compiles and runs what a user wrote for a release: its Java program and its shell script. */
final class UserPrograms {
    private static final int RUN_MINUTES_MAX = 6;

    private final Release release;
    private final Path folder;

    /** @param folder an empty folder, in which the programs run */
    UserPrograms(Release release, Path folder) {
        this.release = release;
        this.folder = folder;
    }

    /** Compiles the program against these jars, together with more sources. Returns the folder of the classes. */
    Path compile(Jars jars, Path... more) throws IOException {
        List<Path> sources =
                new ArrayList<>(List.of(Release.RESOURCES.resolve("Everyday.java"), release.source("Program.java")));
        sources.addAll(List.of(more));
        return compile(jars, jars.clientClassPath(), sources);
    }

    /** Compiles the service against its release, with that release's sample of a platform. */
    Path compileService() throws IOException {
        List<Path> sources = sourcesOfService();
        sources.add(Release.RESOURCES.resolve("DatabaseService.java"));
        return compile(release.jars(), release.jars().serviceClassPath(), sources);
    }

    /** The same for the service with whatnot-all. */
    Path compileAllInOneService() throws IOException {
        List<Path> sources = sourcesOfService();
        sources.add(Release.RESOURCES.resolve("AllInOneService.java"));
        return compile(release.jars(), release.jars().allInOneClassPath(), sources);
    }

    private List<Path> sourcesOfService() {
        Path samples = release.jars().checkout().resolve("client-sdk/samples/src/main/java/io/whatnot/samples");
        return new ArrayList<>(
                List.of(Release.RESOURCES.resolve("Service.java"), samples.resolve("demo/FolderPeers.java")));
    }

    private Path compile(Jars jars, String classPath, List<Path> sources) throws IOException {
        Path classes = Files.createDirectories(folder.resolve("compiled-against-" + jars));
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-encoding", "UTF-8", "-cp", classPath, "-d", classes.toString()));
        sources.forEach(source -> arguments.add(source.toString()));
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int code = ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments.toArray(String[]::new));
        assertThat(code)
                .withFailMessage(
                        "code for %s does not compile against the jars of %s:%n%s",
                        release, jars, messages.toString(StandardCharsets.UTF_8))
                .isZero();
        return classes;
    }

    /** Compiles the program against its release, and runs it with these jars. Returns its output and exit code. */
    String runProgram(Jars jars, String endpoint) throws IOException, InterruptedException {
        String classPath = jars.clientClassPath() + File.pathSeparator + compile(release.jars());
        return run(java(classPath, "Program", endpoint), Map.of());
    }

    /** Compiles and runs the program that meets cached leases, with the jars of the release. */
    String runNeighbour(String endpoint) throws IOException, InterruptedException {
        Path classes = compile(release.jars(), Release.RESOURCES.resolve("Neighbour.java"));
        return run(
                java(release.jars().clientClassPath() + File.pathSeparator + classes, "Neighbour", endpoint), Map.of());
    }

    /** Runs the script with this command line. Returns its output and exit code. */
    String runScript(Jars jars, String endpoint) throws IOException, InterruptedException {
        Path bin = Files.createDirectories(folder.resolve("bin"));
        String command = "'" + String.join("' '", java(jars.clientClassPath(), "io.whatnot.cli.Whatnot")) + "'";
        Files.writeString(bin.resolve("whatnot"), "#!/bin/sh\nexec " + command + " \"$@\"\n");
        assertThat(bin.resolve("whatnot").toFile().setExecutable(true)).isTrue();
        return run(
                List.of("bash", release.source("script.sh").toString()),
                Map.of("PATH", bin + File.pathSeparator + System.getenv("PATH"), "WHATNOT_ENDPOINTS", endpoint));
    }

    /** The command for a JVM that starts quickly. */
    static List<String> java(String classPath, String... mainClassAndArguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // Without the permissions that this JVM has for native code and Unsafe, Java would add warnings to the output.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.startsWith("--"))
                .forEach(command::add);
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"));
        command.addAll(List.of("-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp", classPath));
        command.addAll(List.of(mainClassAndArguments));
        return command;
    }

    /** Runs a command to its end. Returns all that it printed, and a last line with its exit code. */
    String run(List<String> command, Map<String, String> environment) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("WHATNOT_") || name.matches(".*JAVA.*_OPTIONS"));
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            if (!process.waitFor(RUN_MINUTES_MAX, TimeUnit.MINUTES)) {
                throw new AssertionError("the program does not end; it printed:\n" + Files.readString(output));
            }
            return Files.readString(output) + "exit code " + process.exitValue() + "\n";
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
