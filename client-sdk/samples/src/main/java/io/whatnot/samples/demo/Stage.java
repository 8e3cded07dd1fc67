package io.whatnot.samples.demo;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Where the processes of a demonstration play: starts them, and shows what they say, with the time. Ends them when it is closed. */
final class Stage implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 60;

    private final long startNanos = System.nanoTime();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition said = lock.newCondition();
    private final List<String> lines = new ArrayList<>();
    private final Map<String, Process> processes = new LinkedHashMap<>();

    void start(String name, Class<?> program, String... arguments) throws IOException {
        List<String> command = Stream.concat(
                        Stream.of(
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                                "-Xmx128m",
                                "-XX:TieredStopAtLevel=1",
                                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                                "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true",
                                "-Dio.netty.allocator.type=pooled",
                                "-cp",
                                System.getProperty("java.class.path"),
                                program.getName()),
                        Stream.of(arguments))
                .toList();
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        processes.put(name, process);
        Thread reader = new Thread(() -> read(name, process));
        reader.setDaemon(true);
        reader.start();
    }

    private void read(String name, Process process) {
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                say(String.format(Locale.ROOT, "%-6s %s", name, line));
            }
        } catch (IOException e) {
            say(name + " can't be heard any more: " + e);
        }
    }

    /** Shows a line, and remembers it. */
    void say(String line) {
        lock.lock();
        try {
            System.out.printf(Locale.ROOT, "%6.2f s  %s%n", (System.nanoTime() - startNanos) / 1e9, line);
            lines.add(line);
            said.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** The lines said so far that have these words. */
    List<String> said(String words) {
        lock.lock();
        try {
            return lines.stream().filter(line -> line.contains(words)).toList();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until what was said meets a condition.
     *
     * @throws IllegalStateException if it does not within a minute
     */
    void await(BooleanSupplier condition) throws InterruptedException {
        long left = TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        lock.lock();
        try {
            while (!condition.getAsBoolean()) {
                if (left <= 0) {
                    throw new IllegalStateException("they did not get on within " + PATIENCE_SECONDS + " s");
                }
                left = said.awaitNanos(left);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Tells a process something, on its standard input. */
    void tell(String name, String line) throws IOException {
        BufferedWriter orders =
                new BufferedWriter(new OutputStreamWriter(process(name).getOutputStream(), StandardCharsets.UTF_8));
        orders.write(line + "\n");
        orders.flush();
    }

    /** As {@code kill}: sends SIGTERM, and waits for the end. */
    void terminate(String name) throws InterruptedException {
        process(name).toHandle().destroy(); // unlike Process.destroy, this leaves its streams open
        if (!process(name).waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException(name + " did not end within " + PATIENCE_SECONDS + " s");
        }
    }

    /** As {@code kill -9}. */
    void kill(String name) throws InterruptedException {
        process(name).destroyForcibly().waitFor();
    }

    /** Sends a signal, such as STOP or CONT. */
    void signal(String name, String signal) throws IOException, InterruptedException {
        String command = "kill -" + signal + " " + process(name).pid();
        if (new ProcessBuilder("sh", "-c", command).inheritIO().start().waitFor() != 0) {
            throw new IllegalStateException("\"" + command + "\" has failed for " + name);
        }
    }

    private Process process(String name) {
        return Objects.requireNonNull(processes.get(name), name);
    }

    /** Tells all processes to end, gives them time, and then ends them. */
    @Override
    public void close() {
        for (Process process : processes.values()) {
            try {
                process.getOutputStream().close();
            } catch (IOException e) {
                say("a process can't be told to end, and is killed: " + e.getMessage());
                process.destroyForcibly();
            }
        }
        for (Process process : processes.values()) {
            try {
                process.waitFor(10, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            process.destroyForcibly();
        }
    }
}
