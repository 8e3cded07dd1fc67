package io.whatnot.node.members.elastic.seat;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files of the latest snapshot open, and so can write them again. Systems clean their temporary folders, and
 * JRaft stops when it misses a snapshot. That would happen to all members at once, and the state would be lost.
 *
 * <p>Does nothing on Windows, where open files would keep JRaft from deleting an old snapshot.
 */
final class HeldSnapshot implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeldSnapshot.class);

    private final Path folder;
    private final boolean isPosix;
    /** Not channels, which an interrupt would close. */
    private final Map<Path, RandomAccessFile> files = new HashMap<>();

    private @Nullable Path held;
    private @Nullable UserPrincipal owner;

    /** @param folder of the instance */
    HeldSnapshot(Path folder) {
        this.folder = folder;
        this.isPosix = folder.getFileSystem().supportedFileAttributeViews().contains("posix");
        try {
            this.owner = isPosix ? Files.getOwner(folder, NOFOLLOW_LINKS) : null;
        } catch (IOException e) {
            LOG.debug("the temporary folder {} is gone already", folder, e);
        }
    }

    /** Holds this snapshot instead of the previous one. */
    synchronized void hold(Path snapshot) throws IOException {
        if (!isPosix || snapshot.equals(held)) {
            return;
        }
        close();
        try (Stream<Path> all = Files.list(snapshot)) {
            for (Path file : all.toList()) {
                files.put(file, new RandomAccessFile(file.toFile(), "r"));
            }
        }
        held = snapshot;
    }

    /** Creates the instance's folder again if it is gone. Another user could have taken its name meanwhile. */
    private void restoreFolder() throws IOException {
        if (!isPosix) {
            Files.createDirectories(folder);
        } else if (!Files.exists(folder, NOFOLLOW_LINKS)) {
            Files.createDirectories(
                    Objects.requireNonNull(folder.toAbsolutePath().getParent()));
            Files.createDirectory(
                    folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } else if (owner != null && !owner.equals(Files.getOwner(folder, NOFOLLOW_LINKS))) {
            throw new IOException("the folder " + folder + " belongs to another user now");
        }
    }

    /** Writes the missing files of the held snapshot again, if it is still wanted. */
    synchronized void restore(Predicate<Path> isWanted) throws IOException {
        restoreFolder();
        if (held == null || !isWanted.test(held)) {
            return;
        }
        for (Map.Entry<Path, RandomAccessFile> file : files.entrySet()) {
            if (!Files.exists(file.getKey())) {
                LOG.warn("Something has deleted {}; writing it again.", file.getKey());
                Files.createDirectories(held);
                copy(file.getValue(), file.getKey());
            }
        }
    }

    private static void copy(RandomAccessFile from, Path to) throws IOException {
        Path part = to.resolveSibling(to.getFileName() + ".part");
        from.seek(0);
        try (OutputStream out = new FileOutputStream(part.toFile())) {
            byte[] buffer = new byte[64 << 10];
            for (int length = from.read(buffer); length >= 0; length = from.read(buffer)) {
                out.write(buffer, 0, length);
            }
        }
        Files.move(part, to);
    }

    @Override
    public synchronized void close() {
        for (RandomAccessFile file : files.values()) {
            try {
                file.close();
            } catch (IOException e) {
                LOG.debug("a file of {} can't be closed", held, e);
            }
        }
        files.clear();
        held = null;
    }
}
