package io.whatnot.node.access;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.base.AccessMemory;
import io.whatnot.core.engine.base.UserList;
import io.whatnot.core.input.Secrets;
import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.User;
import io.whatnot.core.state.access.Access;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores users and roles in a file in the data folder, so that they survive the loss of an in-memory replicated state.
 * The file contains password hashes, and only the node's operating system user may read it.
 */
public final class RememberedUsers implements AccessMemory {
    private static final Logger LOG = LoggerFactory.getLogger(RememberedUsers.class);
    private static final String FILE = "users";

    private final Path file;
    private final Executor executor;
    private final UserList atStart;
    private final boolean wasStored;
    private volatile @Nullable Change latest;
    private final AtomicBoolean isWriteDue = new AtomicBoolean();

    private record Change(Access access, long revision, long atMillis) {}

    private RememberedUsers(Path file, UserList atStart, boolean wasStored, Executor executor) {
        this.file = file;
        this.atStart = atStart;
        this.wasStored = wasStored;
        this.executor = executor;
    }

    /**
     * Loads the stored users, or starts with the given administrators if none are stored.
     *
     * @param folder the node's data folder
     * @param administrators the names of the first administrators
     * @param passwordFile has their first password; null for none. It is not read if users are stored
     * @param executor runs the file writes, one at a time
     * @throws IOException if there is a file that can't be read
     */
    public static RememberedUsers in(
            Path folder, List<String> administrators, @Nullable Path passwordFile, Executor executor)
            throws IOException {
        Path file = folder.resolve(FILE);
        if (Files.exists(file)) {
            return new RememberedUsers(file, read(file), true, executor);
        }
        PasswordHash password = firstPassword(passwordFile);
        List<User> users = administrators.stream()
                .map(name -> new User(name, List.of(Role.ADMINISTRATOR), password))
                .toList();
        Role role = new Role(Role.ADMINISTRATOR, List.of(Permission.EVERYTHING));
        return new RememberedUsers(file, new UserList(0, 0, List.of(role), users), false, executor);
    }

    /** Whether users are stored in a data folder. */
    public static boolean areIn(Path folder) {
        return Files.exists(folder.resolve(FILE));
    }

    private static @Nullable PasswordHash firstPassword(@Nullable Path file) throws IOException {
        if (file == null) {
            return null;
        }
        try {
            return PasswordHash.of(Secrets.read(file).toCharArray());
        } catch (IOException e) {
            throw new IOException("access.passwordFile can't be read: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new IOException("the first line of " + file + " is not a valid password: " + e.getMessage(), e);
        }
    }

    /**
     * Removes the revision from a stored list. Call it before {@link #in} if the node belongs to no cluster yet: the list
     * is then from another cluster, and its revision could be higher than all that are to come.
     *
     * @throws IOException if there is a file that can't be read or written
     */
    public static void forgetRevision(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        UserList list = Files.exists(file) ? read(file) : null;
        if (list != null && list.revision() != 0) {
            write(file, new UserList(0, list.writtenMillis(), list.roles(), list.users()));
            Files.setLastModifiedTime(file, FileTime.fromMillis(list.writtenMillis()));
        }
    }

    private static UserList read(Path file) throws IOException {
        try {
            return UserList.decode(
                    ByteString.copyFrom(Files.readAllBytes(file)),
                    Files.getLastModifiedTime(file).toMillis());
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    file + " is damaged: " + e.getMessage()
                            + ". Copy it from another node's data folder. If the cluster still has its state, you can"
                            + " also remove the file",
                    e);
        }
    }

    @Override
    public @Nullable UserList remembered() {
        Change change = latest;
        if (change != null) {
            return UserList.of(change.access, change.revision, change.atMillis);
        }
        return wasStored ? atStart : null;
    }

    @Override
    public UserList first() {
        return atStart;
    }

    @Override
    public synchronized void changed(Access access, long revision) {
        Change last = latest;
        if (revision <= (last == null ? atStart.revision() : last.revision)) {
            return;
        }
        latest = new Change(access, revision, System.currentTimeMillis());
        if (isWriteDue.compareAndSet(false, true)) {
            executor.execute(this::write);
        }
    }

    @Override
    public synchronized void afterWriting(Runnable action) {
        executor.execute(action);
    }

    private static void write(Path file, UserList list) throws IOException {
        Path beside = file.resolveSibling(FILE + ".new");
        Files.deleteIfExists(beside);
        boolean posix = beside.getFileSystem().supportedFileAttributeViews().contains("posix");
        if (posix) {
            Files.createFile(
                    beside, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        try (FileOutputStream out = new FileOutputStream(beside.toFile())) {
            list.encode().writeTo(out);
            out.getFD().sync();
        }
        Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        if (posix) { // Windows can't open a folder
            try (FileChannel folder = FileChannel.open(file.toAbsolutePath().resolveSibling("."))) {
                folder.force(true);
            }
        }
    }

    private void write() {
        isWriteDue.set(false);
        try {
            write(file, Objects.requireNonNull(remembered()));
        } catch (IOException e) {
            LOG.error(
                    "users and roles can't be written to {}: {}. They are lost if a majority of the nodes"
                            + " loses its memory now; make the folder writable",
                    file,
                    e.getMessage());
        }
    }
}
