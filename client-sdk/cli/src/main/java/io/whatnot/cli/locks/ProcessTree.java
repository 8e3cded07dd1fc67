package io.whatnot.cli.locks;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A program and all processes that it started, directly or not. Each inherits a mark in its environment, so that on Linux also
 * those are found whose parents have ended, and those in sessions of their own. Elsewhere a process whose parent ended before
 * anybody looked is missed. A process that cleared its environment is missed too, once its parent has ended.
 */
final class ProcessTree {
    private static final String MARK = "WHATNOT_COMMAND";
    private static final Path PROC = Path.of("/proc");
    private static final Duration KILLED = Duration.ofSeconds(2);

    private final Process root;
    private final String mark;
    private final Set<ProcessHandle> found = new LinkedHashSet<>();

    private ProcessTree(Process root, String mark) {
        this.root = root;
        this.mark = mark;
    }

    /**
     * Starts a program with this process's input and output.
     *
     * @throws IOException if it can't be run
     */
    static ProcessTree start(List<String> command, Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().putAll(environment);
        String mark = UUID.randomUUID().toString();
        // Inside another such tree the processes belong to both.
        builder.environment().merge(MARK, mark, (outer, inner) -> outer + "," + inner);
        return new ProcessTree(builder.start(), mark);
    }

    /** The program itself. */
    Process root() {
        return root;
    }

    /** The processes that run now. */
    synchronized List<ProcessHandle> running() {
        found.add(root.toHandle());
        root.descendants().forEach(found::add);
        findMarked();
        for (ProcessHandle process : List.copyOf(found)) {
            process.descendants().forEach(found::add);
        }
        found.removeIf(process -> !process.isAlive() || isZombie(process));
        return List.copyOf(found);
    }

    /** Asks all of them to end, the program first: a shell must not go on to its next line because the last one was ended. */
    void terminate() {
        running().forEach(ProcessHandle::destroy);
    }

    /** Waits until none of them runs, or that time has passed, or the future is done. */
    void await(Duration atMost, CompletableFuture<?> orUntil) throws InterruptedException {
        long deadline = System.nanoTime() + atMost.toNanos();
        for (List<ProcessHandle> left = running(); !left.isEmpty(); left = running()) {
            CompletableFuture<?>[] ends =
                    left.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new);
            try {
                CompletableFuture.anyOf(CompletableFuture.allOf(ends), orUntil)
                        .get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                return;
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            }
            if (orUntil.isDone()) {
                return;
            }
        }
    }

    /** Kills all of them, and those that they start meanwhile. Returns those that the system did not end at once. */
    List<ProcessHandle> kill() throws InterruptedException {
        long deadline = System.nanoTime() + KILLED.toNanos();
        List<ProcessHandle> left = running();
        while (!left.isEmpty() && System.nanoTime() < deadline) {
            left.forEach(ProcessHandle::destroyForcibly);
            await(Duration.ofMillis(20), new CompletableFuture<>());
            left = running();
        }
        return left;
    }

    private void findMarked() {
        if (!Files.isDirectory(PROC.resolve("self"))) {
            return;
        }
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path process : processes) {
                if (isMarked(process)) {
                    ProcessHandle.of(Long.parseLong(process.getFileName().toString()))
                            .ifPresent(found::add);
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("the processes of this machine can't be listed", e);
        }
    }

    private boolean isMarked(Path process) {
        byte[] environment;
        try {
            environment = Files.readAllBytes(process.resolve("environ"));
        } catch (IOException e) {
            return false; // it has just ended, or belongs to another user
        }
        return new String(environment, StandardCharsets.ISO_8859_1).contains(mark);
    }

    /** Whether it has ended and only its parent has not taken notice. */
    private static boolean isZombie(ProcessHandle process) {
        try {
            String stat = Files.readString(
                    PROC.resolve(Long.toString(process.pid())).resolve("stat"), StandardCharsets.ISO_8859_1);
            return stat.startsWith("Z", stat.lastIndexOf(')') + 2);
        } catch (IOException e) {
            return false;
        }
    }
}
