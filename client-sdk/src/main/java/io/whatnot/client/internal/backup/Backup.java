package io.whatnot.client.internal.backup;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Role;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Writes a backup for {@link Restore}. The first line has the version of the format the id, term and epoch of the cluster, and the revision of its first read, and the last
 * the number of lines. Each other is a {@link BackupLine}, or an element as in an {@link Export}.
 */
public final class Backup {
    /** The format version. Different format versions can't read each other's files. */
    static final int VERSION = 1;

    private final NamespaceManager whatnot;
    private final Source source;
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private final Lines out;

    /** Counts the lines, also those that an export writes. */
    private static final class Lines extends FilterOutputStream {
        private long count;

        Lines(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int i = offset; i < offset + length; i++) {
                count += bytes[i] == '\n' ? 1 : 0;
            }
            out.write(bytes, offset, length);
        }
    }

    /** @param whatnot only supplies the status of the nodes */
    public Backup(NamespaceManager whatnot, Source source, OutputStream out) {
        this.source = source;
        this.whatnot = whatnot;
        this.out = new Lines(out);
    }

    /** Writes the backup and returns the number of items of each kind. */
    public Map<String, Long> write() throws IOException, InterruptedException {
        Result.Settings settings = source.read(new Query.Settings(), Result.Settings.class);
        Origin origin = Origin.of(whatnot.nodes()).including(settings.revision());
        write(origin.addTo(BackupLine.of("backup", "whatnot").with("version", VERSION))
                .with("readAt", settings.revision().value()));
        for (Result.SettingView setting : settings.settings()) {
            write(BackupLine.of("setting", setting.name()).with("value", setting.value()));
        }
        if (source.read(new Query.WhoAmI(), Result.Identity.class).accessControl()) {
            writeAccess();
        }
        for (Result.NamespaceView namespace :
                source.read(new Query.Namespaces(), Result.Namespaces.class).namespaces()) {
            // A version without key namespaces refuses their line, instead of restoring the keys as elements.
            write(BackupLine.of(namespace.holdsKeys() ? "keyNamespace" : "namespace", namespace.name()));
            write(BackupLine.of("deadlockBreak", namespace.deadlockBreak()));
            writeNamespace(namespace);
        }
        requireNoLossSince(settings.revision());
        write(BackupLine.of("end", out.count));
        out.flush();
        return counts;
    }

    /** The reads go on after an outage, and would then find nothing. */
    private void requireNoLossSince(Revision first) throws InterruptedException {
        long now = source.read(new Query.Settings(), Result.Settings.class)
                .revision()
                .value();
        if (Revision.epochOf(now) != Revision.epochOf(first.value()) || now < first.value()) {
            throw Errors.of(
                    new Result.Refused(
                            ErrorCode.COMPACTED,
                            "the cluster may have lost data while the backup was read, so this backup is incomplete. Keep the previous one, and repeat the command"));
        }
    }

    private void writeAccess() throws IOException, InterruptedException {
        List<Role> roles = source.readAll(
                last -> new Query.Roles(last == null ? "" : last.name(), Query.PAGE_MAX),
                Result.Roles.class,
                Result.Roles::roles,
                Result.Roles::more);
        for (Role role : roles) {
            for (Permission permission : role.permissions()) {
                BackupLine line = BackupLine.of("role", role.name())
                        .with("allows", permission.allowed())
                        .with(
                                "rights",
                                permission.rights().stream().map(Right::name).collect(Collectors.joining(",")))
                        .with("namespaces", permission.namespaces())
                        .with("path", permission.path());
                write(permission.startsWith() ? line.with("startsWith", true) : line);
            }
        }
        List<Result.UserView> users = source.readAll(
                last -> new Query.Users(last == null ? "" : last.name(), Query.PAGE_MAX),
                Result.Users.class,
                Result.Users::users,
                Result.Users::more);
        for (Result.UserView user : users) {
            write(BackupLine.of("user", user.name()).with("hasPassword", user.hasPassword()));
            for (Role role : roles) {
                // A role without permissions allows nothing, and a restore can't create it.
                if (user.roles().contains(role.name()) && !role.permissions().isEmpty()) {
                    write(BackupLine.of("grant", role.name()).with("user", user.name()));
                }
            }
        }
    }

    /**
     * Reads pools and policies first, because those reads fail if the user may not read everything. The export alone
     * would silently skip unreadable elements.
     */
    private void writeNamespace(Result.NamespaceView namespace) throws IOException, InterruptedException {
        String name = namespace.name();
        List<Result.PoolView> pools = source.readAll(
                last -> new Query.Pools(name, last == null ? null : last.path(), Query.PAGE_MAX),
                Result.Pools.class,
                Result.Pools::pools,
                Result.Pools::more);
        for (Result.PoolView pool : pools) {
            write(BackupLine.of("pool", pool.path()).with("size", pool.size()).with("prefix", pool.prefix()));
        }
        List<Result.PolicyView> policies = source.readAll(
                last -> new Query.PrunePolicies(name, last == null ? null : last.path(), Query.PAGE_MAX),
                Result.PrunePolicies.class,
                Result.PrunePolicies::policies,
                Result.PrunePolicies::more);
        for (Result.PolicyView policy : policies) {
            write(BackupLine.of("prune", policy.path())
                    .with("idleAfter", policy.idleAfterMillis())
                    .with("retainValues", policy.retainValues()));
        }
        Export export = new Export(source, name, namespace);
        BackupLine.count("path", export.writeTo(out), counts);
        if (export.leasedKeys() > 0) {
            counts.merge("keys left out for their lease", export.leasedKeys(), Long::sum);
        }
    }

    private void write(BackupLine line) throws IOException {
        out.write((line.toJson() + "\n").getBytes(StandardCharsets.UTF_8));
        BackupLine.count(line.kind(), 1, counts);
    }
}
