package io.whatnot.node.soak;

import io.grpc.StatusRuntimeException;
import io.whatnot.client.WhatnotException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** The threads of a process, each of which repeats one task. The process ends if a task has a bug, or keeps failing. */
final class Workers {
    private static final long REPORT_SECONDS = 10;

    /** A crashed process blocks others for its session's ttl, which is much shorter. */
    private static final long STALL_SECONDS_MAX = 60;

    interface Task {
        /** Runs once. The rounds count from 0. */
        void run(long round) throws Exception;
    }

    private final int slowdown;
    private final Map<String, Long> succeededAt = new ConcurrentHashMap<>();
    private final List<Long> latencies = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isStopped;

    /** @param slowdown multiplies the pauses of all tasks */
    Workers(int slowdown) {
        this.slowdown = slowdown;
    }

    /** Repeats the task, with a pause after each round. */
    void every(long pauseMillis, String name, Task task) {
        succeededAt.put(name, System.nanoTime());
        Thread thread = new Thread(() -> repeat(pauseMillis, name, task), "soak-" + name);
        threads.add(thread);
        thread.start();
    }

    /** The same for the task whose time is the latency of this process. */
    void timed(long pauseMillis, String name, Task task) {
        every(pauseMillis, name, round -> {
            long start = System.nanoTime();
            task.run(round);
            long nanos = System.nanoTime() - start;
            synchronized (latencies) {
                latencies.add(nanos);
            }
        });
    }

    private void repeat(long pauseMillis, String name, Task task) {
        for (long round = 0; !isStopped; round++) {
            try {
                TimeUnit.MILLISECONDS.sleep(pauseMillis * slowdown);
                task.run(round);
                succeededAt.put(name, System.nanoTime());
            } catch (WhatnotException | StatusRuntimeException | ExecutionException | IOException e) {
                System.out.println(name + " has failed, and goes on: " + e);
            } catch (Exception e) {
                if (!isStopped) {
                    e.printStackTrace(System.out);
                    Runtime.getRuntime().halt(1);
                }
            }
        }
    }

    /** Writes the latency into its file again and again, and watches the tasks. */
    void report(Path folder, String process) {
        every(TimeUnit.SECONDS.toMillis(REPORT_SECONDS) / slowdown, "report", round -> {
            succeededAt.forEach((name, at) -> {
                if (System.nanoTime() - at > TimeUnit.SECONDS.toNanos(STALL_SECONDS_MAX)) {
                    throw new IllegalStateException(name + " has not succeeded for " + STALL_SECONDS_MAX + " s");
                }
            });
            List<Long> sorted;
            synchronized (latencies) {
                sorted = latencies.stream().sorted().toList();
                latencies.clear();
            }
            if (!sorted.isEmpty()) {
                Path next = folder.resolve(process + "-latency.new");
                Files.writeString(next, Double.toString(sorted.get(sorted.size() / 2) / 1e6));
                Files.move(next, latencyFile(folder, process), StandardCopyOption.ATOMIC_MOVE);
            }
        });
    }

    /** The last median of that process, in milliseconds. */
    static OptionalDouble latencyOf(Path folder, String process) throws IOException {
        Path file = latencyFile(folder, process);
        return Files.exists(file)
                ? OptionalDouble.of(Double.parseDouble(Files.readString(file)))
                : OptionalDouble.empty();
    }

    private static Path latencyFile(Path folder, String process) {
        return folder.resolve(process + "-latency.txt");
    }

    void stop() {
        isStopped = true;
        threads.forEach(Thread::interrupt);
    }
}
