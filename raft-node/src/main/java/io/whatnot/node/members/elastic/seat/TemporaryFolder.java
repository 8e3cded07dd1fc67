package io.whatnot.node.members.elastic.seat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipal;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder of an instance. Only its user can read it. The process holds a lock on a file in it, so a later instance can tell
 * that it was killed, and delete the folder.
 */
public final class TemporaryFolder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TemporaryFolder.class);

    private static final String REMEDY =
            "Make that folder writable, in Kubernetes by an emptyDir volume, or name another one"
                    + " by the node setting \"data\"";

    private static final String LOCK = "in-use";

    /** Begins the names of this process's folders. It must not open their locks, because closing one would release it. */
    private static final String OWN = "whatnot-" + ProcessHandle.current().pid() + "-"
            + ManagementFactory.getRuntimeMXBean().getStartTime() + "-";

    private final Path path;
    private final @Nullable FileChannel lock;

    private TemporaryFolder(Path path) {
        this.path = path;
        this.lock = lock(path);
    }

    /** Creates a folder with a new name, and deletes those of killed instances beside it. */
    public static TemporaryFolder createIn(Path parent) throws IOException {
        Path path;
        try {
            if (!Files.isDirectory(parent)) {
                Files.createDirectories(parent);
            }
            path = Files.createTempDirectory(parent, OWN);
        } catch (IOException e) {
            throw new IOException(
                    "an instance needs a temporary folder, but can't create one in " + parent + " (" + e + "). "
                            + REMEDY,
                    e);
        }
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, "whatnot-*")) {
            for (Path other : all) {
                if (isAbandoned(other, Files.getOwner(path))) {
                    delete(other);
                }
            }
        } catch (IOException | DirectoryIteratorException | UnsupportedOperationException e) {
            LOG.debug("old temporary folders in {} may stay: {}", parent, e.toString());
        }
        return new TemporaryFolder(path);
    }

    /** The file gets its name only when it is locked. Returns null on a file system without locks. */
    private static @Nullable FileChannel lock(Path folder) {
        Path first = folder.resolve(LOCK + ".new");
        try {
            FileChannel channel = FileChannel.open(first, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            try {
                if (channel.tryLock() != null) {
                    Files.move(first, folder.resolve(LOCK));
                }
                return channel;
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        } catch (IOException e) {
            LOG.debug("the temporary folder {} would stay after a crash: {}", folder, e.toString());
            return null;
        }
    }

    private static boolean isAbandoned(Path folder, UserPrincipal user) {
        try {
            if (folder.getFileName().toString().startsWith(OWN)
                    || !Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
                    || !Files.getOwner(folder).equals(user)) {
                return false;
            }
            try (FileChannel channel = FileChannel.open(folder.resolve(LOCK), StandardOpenOption.WRITE)) {
                return channel.tryLock() != null;
            }
        } catch (IOException | OverlappingFileLockException isNotOursOrInUse) {
            return false;
        }
    }

    public Path path() {
        return path;
    }

    /** Deletes the folder. */
    @Override
    public void close() {
        try {
            if (lock != null) {
                lock.close();
            }
        } catch (IOException e) {
            LOG.debug("the lock of {} can't be closed: {}", path, e.toString());
        }
        delete(path);
    }

    /** Lets the JVM delete a folder and its present content after all shutdown hooks. A failure is only logged. */
    public static void deleteOnExit(Path folder) {
        try (Stream<Path> all = Files.walk(folder)) {
            all.forEach(path -> path.toFile().deleteOnExit()); // the JVM deletes them in reverse order
        } catch (IOException | UncheckedIOException | IllegalStateException e) {
            LOG.debug("the temporary folder {} is gone, or may stay: {}", folder, e.toString());
        }
    }

    /** Deletes a folder and its content, if it exists. A failure is only logged. */
    private static void delete(Path folder) {
        try {
            if (Files.exists(folder)) {
                PathUtils.delete(folder);
            }
        } catch (IOException e) {
            // Another instance may be deleting it too.
            if (!(e instanceof NoSuchFileException) && Files.exists(folder)) {
                LOG.warn("the temporary folder {} can't be deleted: {}", folder, e.toString());
            }
        }
    }
}
