package io.whatnot.node.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.engine.AccessMemory;
import io.whatnot.core.model.ClusterCommand.BeginAccess;
import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.TokenKey;
import io.whatnot.core.model.User;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.state.access.Access;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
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
    private final BeginAccess atStart;
    private volatile @Nullable Access latest;
    private final AtomicBoolean isWriteDue = new AtomicBoolean();

    private RememberedUsers(Path file, BeginAccess atStart, Executor executor) {
        this.file = file;
        this.atStart = atStart;
        this.executor = executor;
    }

    /**
     * Loads the stored users, or starts with the given administrators if none are stored.
     *
     * @param folder the node's data folder
     * @param fresh whether to ignore the stored users
     * @param administrators the names of the first administrators
     * @param passwordFile has their first password; null for none. It is not read if users are stored
     * @param executor runs the file writes, one at a time
     * @throws IOException if there is a file that can't be read
     */
    public static RememberedUsers in(
            Path folder, boolean fresh, List<String> administrators, @Nullable Path passwordFile, Executor executor)
            throws IOException {
        Path file = folder.resolve(FILE);
        if (!fresh && Files.exists(file)) {
            return new RememberedUsers(file, read(file), executor);
        }
        PasswordHash password = firstPassword(passwordFile);
        List<User> users = administrators.stream()
                .map(name -> new User(name, List.of(Role.ADMINISTRATOR), password))
                .toList();
        Role role = new Role(Role.ADMINISTRATOR, List.of(Permission.EVERYTHING));
        return new RememberedUsers(file, new BeginAccess(List.of(role), users, TokenKey.random()), executor);
    }

    private static @Nullable PasswordHash firstPassword(@Nullable Path file) throws IOException {
        if (file == null) {
            return null;
        }
        try {
            List<String> lines = Files.readAllLines(file);
            return PasswordHash.of((lines.isEmpty() ? "" : lines.get(0)).toCharArray());
        } catch (IOException e) {
            throw new IOException("access.passwordFile can't be read: " + e, e);
        } catch (IllegalArgumentException e) {
            throw new IOException("the first line of " + file + " is not a valid password: " + e.getMessage(), e);
        }
    }

    private static BeginAccess read(Path file) throws IOException {
        try {
            Request request = RequestCodec.decode(ByteString.copyFrom(Files.readAllBytes(file)));
            if (request.command() instanceof BeginAccess begin) {
                return begin;
            }
            throw new IOException(file + " contains no users");
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new IOException(
                    file + " is damaged: " + e.getMessage()
                            + ". Copy it from another node's data folder. If the cluster still has its state, you can"
                            + " also remove the file",
                    e);
        }
    }

    /** Creates a new token key each time, so that no token stays valid after the cluster loses its state. */
    @Override
    public BeginAccess beginning() {
        Access now = latest;
        if (now == null) {
            return new BeginAccess(atStart.roles(), atStart.users(), TokenKey.random());
        }
        List<Role> roles = new ArrayList<>();
        now.roles().forEach(entry -> roles.add(entry.value()));
        List<User> users = new ArrayList<>();
        now.accounts().forEach(entry -> users.add(entry.value().user()));
        return new BeginAccess(roles, users, TokenKey.random());
    }

    @Override
    public void changed(Access access) {
        latest = access;
        if (isWriteDue.compareAndSet(false, true)) {
            executor.execute(this::write);
        }
    }

    private void write() {
        isWriteDue.set(false);
        BeginAccess now = beginning();
        Path beside = file.resolveSibling(FILE + ".new");
        try {
            Files.deleteIfExists(beside);
            if (beside.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.createFile(
                        beside, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            Files.write(
                    beside,
                    RequestCodec.encode(new Request(0, 0, 0, List.of(), "", now))
                            .toByteArray());
            Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            LOG.error(
                    "users and roles can't be written to {}: {}. They are lost if a majority of the nodes"
                            + " loses its memory now; make the folder writable",
                    file,
                    e.getMessage());
        }
    }
}
