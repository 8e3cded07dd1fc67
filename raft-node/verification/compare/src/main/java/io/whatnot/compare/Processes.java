package io.whatnot.compare;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts the processes of the comparison. They end with this JVM, also if a signal ends it. */
public final class Processes {
    private boolean ending;

    public Processes() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::endAll));
    }

    /** The same options for all clients, and for the peers' servers. */
    public static ProcessBuilder java(String heap, String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.addAll(List.of(System.getProperty("compare.flags", "-server").split(" ")));
        command.add("-Xmx" + heap);
        // On two cores Java has no common pool, and starts a thread for each callback. That makes Hazelcast many times
        // slower.
        if (Runtime.getRuntime().availableProcessors() <= 2) {
            command.add("-Djava.util.concurrent.ForkJoinPool.common.parallelism=2");
        }
        // Hazelcast asks for this access, for its best speed.
        command.add("--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED");
        for (String name : List.of(
                "java.base/java.lang",
                "java.base/sun.nio.ch",
                "java.management/sun.management",
                "jdk.management/com.sun.management.internal")) {
            command.add("--add-opens=" + name + "=ALL-UNNAMED");
        }
        return java(command, mainClass, arguments);
    }

    /** The built checkout of the latest release. */
    static Path release() {
        return Path.of(Objects.requireNonNull(System.getProperty("compare.release"), "use scripts/compare"));
    }

    /** Makes a JVM take Whatnot's classes and their libraries from the latest release. */
    public static ProcessBuilder withRelease(ProcessBuilder java) throws IOException {
        List<String> command = java.command();
        int classPath = command.indexOf("-cp") + 1;
        String first = Stream.of(
                        "core",
                        "client-sdk",
                        "client-sdk/cache",
                        "client-sdk/integrations/spring",
                        "client-sdk/integrations/hibernate",
                        "raft-node")
                .map(module -> release().resolve(module + "/target/classes") + File.pathSeparator)
                .collect(Collectors.joining());
        String libraries = Files.readString(release().resolve("raft-node/embedded/target/libraries.txt"));
        // Hibernate loads the services of every jar, so it must not find today's cache behind that of the release.
        String rest = Stream.of(command.get(classPath).split(File.pathSeparator))
                .filter(entry -> !entry.contains("/hibernate/target/") && !entry.contains("/whatnot-hibernate-"))
                .collect(Collectors.joining(File.pathSeparator));
        command.set(classPath, first + libraries.strip() + File.pathSeparator + rest);
        return java;
    }

    /** Gives a process a network of its own, which has only loopback. */
    static ProcessBuilder isolated(ProcessBuilder process) {
        process.command().addAll(0, List.of("unshare", "-rn", "sh", "-c", "ip link set lo up && exec \"$@\"", "-"));
        return process;
    }

    /** A JVM with Java's default flags, as most applications have. */
    static ProcessBuilder defaultJava(String mainClass, List<String> arguments) {
        return java(List.of(), mainClass, arguments);
    }

    private static ProcessBuilder java(List<String> flags, String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags);
        command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    /** Starts a process whose whole output goes to a file. */
    public Process start(ProcessBuilder builder, Path log) throws IOException {
        return start(builder.redirectErrorStream(true).redirectOutput(Redirect.appendTo(log.toFile())));
    }

    public synchronized Process start(ProcessBuilder builder) throws IOException {
        if (ending) {
            throw new IOException("The comparison is ending.");
        }
        return builder.start();
    }

    synchronized boolean isEnding() {
        return ending;
    }

    private synchronized void endAll() {
        ending = true;
        List<ProcessHandle> children = ProcessHandle.current().children().toList();
        ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly);
        children.forEach(child -> child.onExit().join());
    }
}
