package io.whatnot.core.time;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The resource usage of this process since it started. Subtract two samples to get the cost of the work between them.
 *
 * @param cpuNanos processor time of all threads, in nanoseconds; empty if the JVM can't tell
 * @param contextSwitches how often a thread gave up its core to wait; never decreases; a thread that has ended
 *     counts as in its last sample; empty where there is no {@code /proc}
 */
public record ProcessUsage(OptionalLong cpuNanos, OptionalLong contextSwitches) {
    private static final Path THREADS = Path.of("/proc/self/task");
    private static final String SWITCHES = "\nvoluntary_ctxt_switches:";

    /** The context switches of each thread in the last sample. Linux does not show those of threads that have ended. */
    private static Map<Path, Long> lastSwitches = Map.of();

    private static long allSwitches;

    /** Samples the current usage. Reads a small file for each thread. */
    public static ProcessUsage now() {
        return new ProcessUsage(readCpuNanos(), readContextSwitches());
    }

    /** When this process started, in milliseconds since 1970. Samples with different starts can't be subtracted. */
    public static long startMillis() {
        return ManagementFactory.getRuntimeMXBean().getStartTime();
    }

    /** The memory that this process occupies, in bytes; empty where there is no {@code /proc}. */
    public static OptionalLong residentBytes() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst();
        } catch (IOException notLinux) {
            return OptionalLong.empty();
        }
    }

    private static OptionalLong readCpuNanos() {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
            long nanos = system.getProcessCpuTime();
            return nanos < 0 ? OptionalLong.empty() : OptionalLong.of(nanos);
        }
        return OptionalLong.empty();
    }

    private static synchronized OptionalLong readContextSwitches() {
        Map<Path, Long> switches = new HashMap<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
            for (Path thread : threads) {
                switches.put(thread, readContextSwitches(thread));
            }
        } catch (IOException | DirectoryIteratorException e) {
            return OptionalLong.empty(); // not Linux, or a container that hides it
        }
        switches.forEach((thread, now) -> {
            long before = lastSwitches.getOrDefault(thread, 0L);
            allSwitches += now >= before ? now - before : now; // a lower count: a new thread has the same id
        });
        lastSwitches = switches;
        return OptionalLong.of(allSwitches);
    }

    private static long readContextSwitches(Path thread) {
        String status;
        try {
            status = new String(Files.readAllBytes(thread.resolve("status")), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return lastSwitches.getOrDefault(thread, 0L); // the thread has just ended, or no more files can be opened
        }
        int at = status.indexOf(SWITCHES);
        if (at < 0) {
            return 0;
        }
        int end = status.indexOf('\n', at + 1);
        return Long.parseLong(status.substring(at + SWITCHES.length(), end < 0 ? status.length() : end)
                .strip());
    }
}
