package io.whatnot.node.cluster;

import static org.awaitility.Awaitility.await;

import io.whatnot.core.testing.Patience;
import io.whatnot.core.testing.TestResources;
import io.whatnot.node.NodeMain;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A node, or another program of the tests, in a process of its own: {@link NodeMain} on this JVM's class path. It ends with
 * this JVM at the latest, for its standard input does.
 */
public final class NodeProcess implements AutoCloseable {
    private static final int DESCRIPTORS_USUAL = 4_096;
    /** On a busy machine, a thread with this nice value gets a third as much processor time as others. */
    private static final String LOW_PRIORITY = "5";

    private final Process process;
    private final Path log;
    private boolean priorityLowered;

    private NodeProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /** What runs in the process. */
    public static void main(String[] arguments) throws InterruptedException {
        Thread parent = new Thread(NodeProcess::obeyParent, "parent-watch");
        parent.setDaemon(true);
        parent.start();
        NodeMain.main(arguments);
    }

    /** A line is the Raft endpoint of this node, and begins the first election. */
    private static void obeyParent() {
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                FirstElection.begin(line);
            }
        } catch (IOException e) {
            System.err.println("the parent's end is gone: " + e);
        }
        Runtime.getRuntime().halt(3);
    }

    /** Starts one; everything it prints goes to the end of that file. */
    static NodeProcess start(Path log, List<String> arguments) throws IOException {
        return start(log, NodeProcess.class, List.of(), arguments);
    }

    /**
     * Starts a program; everything it prints goes to the end of that file.
     *
     * @param program has to end by itself when its standard input does
     * @param flags for its JVM, besides those that all have
     */
    public static NodeProcess start(Path log, Class<?> program, List<String> flags, List<String> arguments)
            throws IOException {
        return start(log, program.getName(), flags, arguments);
    }

    /** The same for a program that only the class path among the flags has. */
    static NodeProcess start(Path log, String program, List<String> flags, List<String> arguments) throws IOException {
        return launch(List.of(), log, program, flags, arguments);
    }

    /** Like {@link #start}, with a low priority. */
    public static NodeProcess startWithLowPriority(
            Path log, Class<?> program, List<String> flags, List<String> arguments) throws IOException {
        return launch(List.of("nice", "-n", LOW_PRIORITY), log, program.getName(), flags, arguments);
    }

    private static NodeProcess launch(
            List<String> prefix, Path log, String program, List<String> flags, List<String> arguments)
            throws IOException {
        TestResources.requireShareForProcesses();
        List<String> command = new ArrayList<>(prefix);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // The node gets the permissions that this JVM has for native code and Unsafe.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.startsWith("--"))
                .forEach(command::add);
        command.addAll(List.of("-Xms64m", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(flags);
        command.add(program);
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        // The settings of whoever runs the tests are none of the node's.
        builder.environment().keySet().removeIf(name -> name.startsWith("WHATNOT_"));
        return new NodeProcess(builder.start(), log);
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Gives all its threads a low priority. A second call does nothing. */
    public void lowerPriority() throws IOException, InterruptedException {
        if (priorityLowered) {
            return;
        }
        priorityLowered = true;
        List<String> command = new ArrayList<>(List.of("renice", LOW_PRIORITY, "-p"));
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(process.pid()), "task"))) {
            threads.forEach(thread -> command.add(thread.getFileName().toString()));
        }
        // The exit code says little: it is 1 if one of the threads has just ended.
        new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .waitFor();
    }

    /** SIGKILL; does not wait for the end. */
    void beginKill() {
        process.destroyForcibly();
    }

    /** SIGKILL. */
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        awaitExit();
    }

    /** SIGTERM; does not wait for the end. */
    public void beginTermination() {
        process.toHandle().destroy();
    }

    /** SIGTERM; tells the exit code. */
    public int terminate() throws IOException, InterruptedException {
        signal("TERM"); // Process.destroy would also close its standard input
        return awaitExit();
    }

    /** Waits for the process to end by itself; tells the exit code. */
    public int awaitExit() throws InterruptedException {
        if (!process.waitFor(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("the process does not end; it printed:\n" + output());
        }
        return process.exitValue();
    }

    /** SIGSTOP; returns when the process stands still. */
    public void pause() throws IOException, InterruptedException {
        signal("STOP");
        await().atMost(Patience.LIMIT).until(() -> state() == 'T');
    }

    public long pid() {
        return process.pid();
    }

    /** SIGCONT. */
    public void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    /** Lets it write no file beyond so many bytes, as a disk without room would; not even the superuser's processes may. */
    void limitFiles(long bytes) throws IOException, InterruptedException {
        limit("--fsize=" + bytes);
    }

    /** Lets it open no file and no connection, until {@link #allowDescriptors}; it keeps those that it has. */
    void allowNoMoreDescriptors() throws IOException, InterruptedException {
        limit("--nofile=3:" + DESCRIPTORS_USUAL);
    }

    /** Lets it open files and connections again. */
    void allowDescriptors() throws IOException, InterruptedException {
        limit("--nofile=" + DESCRIPTORS_USUAL + ":" + DESCRIPTORS_USUAL);
    }

    private void limit(String what) throws IOException, InterruptedException {
        int code = new ProcessBuilder("prlimit", "--pid=" + process.pid(), what)
                .inheritIO()
                .start()
                .waitFor();
        if (code != 0) {
            throw new AssertionError("prlimit ended with " + code + "; the process printed:\n" + output());
        }
    }

    /** Writes a line to its standard input. */
    public void tell(String line) throws IOException {
        OutputStream in = process.getOutputStream();
        in.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        in.flush();
    }

    private void signal(String name) throws IOException, InterruptedException {
        int code = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                .inheritIO()
                .start()
                .waitFor();
        if (code != 0) {
            throw new AssertionError("kill -" + name + " ended with " + code);
        }
    }

    /** The process's state as the kernel has it: the letter behind the name. */
    private char state() throws IOException {
        String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
        return stat.charAt(stat.lastIndexOf(')') + 2);
    }

    /** How many descriptors it has open. */
    int descriptors() throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc", Long.toString(process.pid()), "fd"))) {
            return (int) open.count();
        }
    }

    /** How much memory it has of the machine, in MiB. */
    long residentMib() throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "status")).stream()
                        .filter(line -> line.startsWith("VmRSS:"))
                        .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                        .findFirst()
                        .orElseThrow()
                >> 10;
    }

    /** How much of its heap is used by what is still needed, in MiB; garbage is collected for that. */
    long liveHeapMib() throws IOException, InterruptedException {
        String histogram = jcmd("GC.class_histogram");
        return histogram
                        .lines()
                        .filter(line -> line.startsWith("Total"))
                        .mapToLong(line -> Long.parseLong(line.trim().split(" +", -1)[2]))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(histogram))
                >> 20;
    }

    /** Returns the output of one of the JDK's diagnostic commands. */
    public String jcmd(String command) throws IOException, InterruptedException {
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        "-J-XX:TieredStopAtLevel=1",
                        Long.toString(process.pid()),
                        command)
                .redirectErrorStream(true)
                .start();
        String output = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        jcmd.waitFor();
        return output;
    }

    /** Everything that this process, and those before it with the same file, printed. */
    public String output() {
        try {
            return Files.exists(log) ? Files.readString(log) : "";
        } catch (IOException e) {
            return "(the output can't be read: " + e + ")";
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
