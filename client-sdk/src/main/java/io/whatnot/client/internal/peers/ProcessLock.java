package io.whatnot.client.internal.peers;

import io.whatnot.core.platform.Platform;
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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A file that a process keeps locked while its instance runs. The operating system frees the lock when the process dies, so whoever
 * gets it has a proof. A copy of the file is never locked, as in a cloned machine. So the evidence also names the running system, and
 * the file's identity in it. A process also loses its lock when any of its code reads the file, so its id must be gone too.
 *
 * <p>Containers don't see each other's processes. In a {@linkplain #inSharedFolder folder that they share}, the lock alone is the proof, if
 * both see a file system that only one kernel can mount.
 */
final class ProcessLock {
    private static final Pattern NAME =
            Pattern.compile("whatnot-process-([0-9]{1,18})-([0-9]{1,18})-[0-9]+(-local)?\\.lock");
    /** The last number begins with a hash of the cluster's name, and the port. */
    private static final Pattern OF_INSTANCE = Pattern.compile(".*-0([0-9]{10})([0-9]{5})[0-9]+\\.lock");

    /** So many files of killed processes stay, for the next starts of their services. */
    private static final int KEPT_MAX = 32;

    private static final Set<String> LOCAL_FILE_SYSTEMS =
            Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "tmpfs", "overlay", "apfs");

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** Which processes use the folder. */
    private enum Users {
        OF_THIS_SYSTEM,
        /** Also those of other containers, whose locks the kernel knows. */
        OF_THIS_KERNEL,
        /** Also those of other containers or machines, whose locks may not show here. */
        ANY
    }

    private final Path folder;
    private final Users users;
    private final String clusterDigits;
    private final String portDigits;

    /** The evidence of the last deaths that this process has proven, and whether it has deleted their files. */
    private final Map<String, Boolean> proven = new LinkedHashMap<>();

    private @Nullable Path file;
    private @Nullable FileChannel channel;
    private boolean isClosed;

    ProcessLock(Path folder, String cluster, int port) {
        this(folder, Users.OF_THIS_SYSTEM, cluster, port);
    }

    /** The folder belongs to one cluster. So in place of the cluster, a file's name tells which processes see each other's ids. */
    static ProcessLock inSharedFolder(Path folder, String fileSystem) throws IOException {
        return LOCAL_FILE_SYSTEMS.contains(fileSystem)
                ? new ProcessLock(folder, Users.OF_THIS_KERNEL, Files.isReadable(BOOT_ID) ? system() : "", 0)
                : new ProcessLock(folder, Users.ANY, system(), 0);
    }

    private ProcessLock(Path folder, Users users, String cluster, int port) {
        this.folder = folder;
        this.users = users;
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
                        users == Users.OF_THIS_KERNEL ? "-local.lock" : ".lock");
                channel = FileChannel.open(file, StandardOpenOption.WRITE);
                channel.lock();
                if (users != Users.OF_THIS_SYSTEM) {
                    var _ = file.toFile().setReadable(true, false); // containers may run as different users
                }
            }
            return evidenceOf(file);
        } catch (IOException | UnsupportedOperationException e) {
            release(false);
            return "";
        }
    }

    /** Whether others can still find the file that {@link #acquire} has returned this evidence for. */
    boolean isInPlace(String evidence) {
        try {
            return !evidence.isEmpty()
                    && evidenceOf(folder.resolve(nameIn(evidence))).equals(evidence);
        } catch (IOException gone) {
            return false;
        }
    }

    /** Whether all processes that have a file in the folder have died, except those with this evidence. */
    synchronized boolean haveAllEndedBut(List<String> evidence) {
        Set<String> excepted = evidence.stream().map(ProcessLock::nameIn).collect(Collectors.toSet());
        String[] names = names();
        return names != null && Stream.of(names).allMatch(name -> excepted.contains(name) || isFree(name));
    }

    private String @Nullable [] names() {
        return folder.toFile().list((parent, name) -> NAME.matcher(name).matches());
    }

    Platform.Fate fateOf(String evidence) {
        return hasEnded(evidence)
                ? Platform.Fate.ended("its process on this machine has ended")
                : Platform.Fate.unknown("it runs, or has not run on this machine");
    }

    /** Whether it is certain that the process with this evidence has died. */
    private synchronized boolean hasEnded(String evidence) {
        if (proven.getOrDefault(evidence, false)) {
            return true;
        }
        if (!isFree(nameIn(evidence)) || !isInPlace(evidence)) {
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
        String[] names = acquire().isEmpty() ? null : names();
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

    private boolean isFree(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()
                || isOpaque(name)
                || (isOfThisSystem(name) && exists(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))))
                || !Files.isRegularFile(folder.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try (FileChannel other = FileChannel.open(folder.resolve(name), StandardOpenOption.READ)) {
            return other.tryLock(0, Long.MAX_VALUE, true) != null;
        } catch (IOException | OverlappingFileLockException unknown) {
            return false;
        }
    }

    private boolean isOfThisSystem(String name) {
        return users == Users.OF_THIS_SYSTEM || name.contains("-0" + clusterDigits);
    }

    /** Whether neither the id nor the lock of its process shows here. */
    private boolean isOpaque(String name) {
        return !isOfThisSystem(name) && !(users == Users.OF_THIS_KERNEL && name.endsWith("-local.lock"));
    }

    /** In a container, this process may have the id of the one before it. */
    private static boolean exists(long processId, long start) {
        return ProcessHandle.of(processId)
                .filter(process -> !process.equals(ProcessHandle.current()) || startOf(process) == start)
                .isPresent();
    }

    private static long startOf(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }

    private String evidenceOf(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return file.getFileName() + " " + Objects.requireNonNullElse(attributes.fileKey(), attributes.creationTime())
                + " " + (users == Users.OF_THIS_KERNEL ? "local" : system());
    }

    /** Linux names each of its runs, and each space of process ids. Elsewhere the hardware's addresses tell a machine from its clone. */
    private static String system() throws IOException {
        if (Files.isReadable(BOOT_ID)) {
            return Files.readString(BOOT_ID).strip() + " " + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"));
        }
        long sum = 0;
        for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
            sum += Arrays.hashCode(each.getHardwareAddress());
        }
        return Long.toHexString(sum);
    }

    private void deleteOldFiles() {
        File[] all = folder.toFile()
                .listFiles((parent, name) -> isFree(name) || (NAME.matcher(name).matches() && isOpaque(name)));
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
