package io.whatnot.client.internal.peers;

import java.io.File;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A file that a process keeps locked while its instance runs. The operating system frees the lock when the process dies, so whoever
 * gets it has a proof. A copy of the file is never locked, as in a cloned machine. So the evidence also names the running system, and
 * the file's identity in it. A process also loses its lock when any of its code reads the file, so its id must be gone too.
 */
final class ProcessLock {
    private static final Pattern NAME = Pattern.compile("whatnot-process-([0-9]{1,18})-([0-9]{1,18})-[0-9]+\\.lock");
    /** The last number begins with a hash of the cluster's name, and the port. */
    private static final Pattern OF_INSTANCE = Pattern.compile(".*-0([0-9]{10})([0-9]{5})[0-9]+\\.lock");

    /** So many files of killed processes stay, for the next starts of their services. */
    private static final int KEPT_MAX = 32;

    private final Path folder;
    private final String clusterDigits;
    private final String portDigits;

    /** The evidence of the last deaths that this process has proven, and whether it has deleted their files. */
    private final Map<String, Boolean> proven = new LinkedHashMap<>();

    private @Nullable Path file;
    private @Nullable FileChannel channel;
    private boolean isClosed;

    ProcessLock(Path folder, String cluster, int port) {
        this.folder = folder;
        this.clusterDigits = String.format(Locale.ROOT, "%010d", Integer.toUnsignedLong(cluster.hashCode()));
        this.portDigits = String.format(Locale.ROOT, "%05d", port);
    }

    /** Takes the lock, and returns the evidence for {@link #hasEnded}; empty if the folder gives no locks. */
    synchronized String acquire() {
        if (isClosed) {
            return "";
        }
        try {
            if (file == null) {
                deleteOldFiles();
                ProcessHandle own = ProcessHandle.current();
                file = Files.createTempFile(
                        folder,
                        "whatnot-process-" + own.pid() + "-" + startOf(own) + "-0" + clusterDigits + portDigits,
                        ".lock");
                channel = FileChannel.open(file, StandardOpenOption.WRITE);
                channel.lock();
            }
            return evidenceOf(file);
        } catch (IOException | UnsupportedOperationException e) {
            release(false);
            return "";
        }
    }

    /** Whether it is certain that the process with this evidence has died. */
    synchronized boolean hasEnded(String evidence) {
        if (proven.getOrDefault(evidence, false)) {
            return true;
        }
        if (!isProvenByFile(evidence)) {
            return false;
        }
        proven.put(evidence, false);
        if (proven.size() > KEPT_MAX) {
            proven.remove(proven.keySet().iterator().next());
        }
        return true;
    }

    /** The ports of the instances that run with this folder, and whether each is of this cluster; null if the folder does not tell. */
    synchronized @Nullable Map<Integer, Boolean> running() {
        String[] names = acquire().isEmpty()
                ? null
                : folder.toFile().list((parent, name) -> NAME.matcher(name).matches());
        if (names == null) {
            return null;
        }
        Map<Integer, Boolean> ports = new HashMap<>();
        for (String name : names) {
            Matcher parts = OF_INSTANCE.matcher(name);
            if (parts.matches() && !isFree(name) && Files.isReadable(folder.resolve(name))) {
                ports.merge(Integer.valueOf(parts.group(2)), parts.group(1).equals(clusterDigits), Boolean::logicalOr);
            }
        }
        return ports;
    }

    /** Deletes the files of proven deaths that the cluster's new record does not name, because no takeover needs them. */
    synchronized void recordWritten(String record) {
        proven.replaceAll((evidence, isDeleted) -> isDeleted
                || (!record.contains(nameIn(evidence))
                        && folder.resolve(nameIn(evidence)).toFile().delete()));
    }

    private static String nameIn(String evidence) {
        return evidence.split(" ", 2)[0];
    }

    private boolean isProvenByFile(String evidence) {
        String name = nameIn(evidence);
        try {
            return isFree(name) && evidenceOf(folder.resolve(name)).equals(evidence);
        } catch (IOException gone) {
            return false;
        }
    }

    /** In a container, this process may have the id of the one before it. */
    private boolean isFree(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()
                || ProcessHandle.of(Long.parseLong(parts.group(1)))
                        .filter(process -> !process.equals(ProcessHandle.current())
                                || startOf(process) == Long.parseLong(parts.group(2)))
                        .isPresent()
                || !Files.isRegularFile(folder.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try (FileChannel other = FileChannel.open(folder.resolve(name), StandardOpenOption.READ)) {
            return other.tryLock(0, Long.MAX_VALUE, true) != null;
        } catch (IOException | OverlappingFileLockException unknown) {
            return false;
        }
    }

    private static long startOf(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }

    private static String evidenceOf(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return file.getFileName() + " " + Objects.requireNonNullElse(attributes.fileKey(), attributes.creationTime())
                + " " + system();
    }

    /** Linux names each of its runs, and each space of process ids. Elsewhere the hardware's addresses tell a machine from its clone. */
    private static String system() throws IOException {
        Path bootId = Path.of("/proc/sys/kernel/random/boot_id");
        if (Files.isReadable(bootId)) {
            return Files.readString(bootId).strip() + " " + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"));
        }
        long sum = 0;
        for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
            sum += Arrays.hashCode(each.getHardwareAddress());
        }
        return Long.toHexString(sum);
    }

    private void deleteOldFiles() {
        File[] all = folder.toFile().listFiles((parent, name) -> isFree(name));
        Stream.ofNullable(all)
                .flatMap(Stream::of)
                .map(each -> Map.entry(each, -each.lastModified()))
                .sorted(Map.Entry.comparingByValue())
                .skip(KEPT_MAX)
                .forEach(old -> old.getKey().delete());
    }

    /** @param keepsProof whether the file stays, so that it proves the end of the process later */
    synchronized void release(boolean keepsProof) {
        isClosed = true;
        try {
            if (file != null && !keepsProof) {
                Files.deleteIfExists(file);
            }
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            // A later instance deletes it.
        }
    }
}
