package io.whatnot.cli.admin;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.cli.command.Connection;
import io.whatnot.cli.io.Decoded;
import io.whatnot.client.Access;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.input.Secrets;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Role;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Who may do what. */
public final class AccessCommands {
    private AccessCommands() {}

    /** What all of them have. */
    abstract static class OfAccess extends ConnectedCommand {
        @Override
        public Integer call() throws Exception {
            try (NamespaceManager manager = connection().open()) {
                return run(manager.access(), out());
            }
        }

        abstract int run(Access access, PrintWriter out) throws Exception;
    }

    /** The rights that a word of the command line names. */
    private static Set<Right> rights(String text) {
        if (text.equals("all")) {
            return EnumSet.allOf(Right.class);
        }
        Set<Right> rights = EnumSet.noneOf(Right.class);
        for (String name : text.split(",", -1)) {
            rights.add(right(name));
        }
        return rights;
    }

    private static Right right(String name) {
        return Arrays.stream(Right.values())
                .filter(right -> right.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("\"" + name + "\" is not a right; the rights are "
                        + Arrays.toString(Right.values()).toLowerCase(Locale.ROOT)));
    }

    // ---- users

    /** Users. */
    @Command(
            name = "user",
            mixinStandardHelpOptions = true,
            description = "Shows and changes the users of a cluster with access control.",
            subcommands = {Users.class, SetPassword.class, RemoveUser.class})
    public static final class OfUsers {}

    /** Lists users. */
    @Command(name = "list", mixinStandardHelpOptions = true, description = "Lists the users and their roles.")
    static final class Users extends OfAccess {
        @Override
        int run(Access access, PrintWriter out) throws InterruptedException {
            List<Result.UserView> users = access.users();
            if (isShownAsJson(users)) {
                return 0;
            }
            for (Result.UserView user : users) {
                out.println(
                        user.name() + "  roles " + (user.roles().isEmpty() ? "none" : String.join(",", user.roles()))
                                + (user.hasPassword() ? ", has a password" : "")
                                + (user.administrator() ? ", is an administrator" : ""));
            }
            return 0;
        }
    }

    /** Sets a password. */
    @Command(
            name = "password",
            mixinStandardHelpOptions = true,
            description =
                    "Sets a user's password, and creates the user if necessary. Asks for the password on the terminal.")
    static final class SetPassword extends OfAccess {
        @Parameters(paramLabel = "USER")
        private String user = "";

        @Option(
                names = "--from",
                paramLabel = "FILE",
                description = "Read the password from the first line of this file.")
        private @Nullable Path from;

        @Option(names = "--remove", description = "Remove the password.")
        private boolean remove;

        @Override
        int run(Access access, PrintWriter out) throws IOException, InterruptedException {
            if (remove) {
                access.removePassword(user);
                out.println("removed the password of user " + user);
                return 0;
            }
            Path file = from;
            access.setPassword(
                    user,
                    file == null
                            ? ask()
                            : Connection.fromFile(() -> Secrets.read(file)).toCharArray());
            out.println("changed the password of user " + user);
            return 0;
        }

        /** Without a terminal there is no console, and at the end of the input no password. */
        @SuppressWarnings("SystemConsoleNull")
        private char[] ask() {
            Console console = System.console();
            char[] password = console == null ? null : console.readPassword("New password of %s: ", user);
            if (console == null || password == null) {
                throw new IllegalArgumentException("there is no terminal to ask for the password; use --from FILE");
            }
            char[] again = console.readPassword("Repeat the password: ");
            if (!Arrays.equals(password, again)) {
                throw new IllegalArgumentException("the two passwords differ; try again");
            }
            return Decoded.require(password);
        }
    }

    /** Removes a user. */
    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = "Removes a user, and ends the user's sessions with all their locks.")
    static final class RemoveUser extends OfAccess {
        @Parameters(paramLabel = "USER")
        private String user = "";

        @Override
        int run(Access access, PrintWriter out) throws InterruptedException {
            access.removeUser(user);
            out.println("removed user " + user);
            return 0;
        }
    }

    // ---- roles

    /** Roles. */
    @Command(
            name = "role",
            mixinStandardHelpOptions = true,
            description = {
                "Shows and changes roles and their permissions.",
                "The cluster denies everything that no permission allows. The permission with the longest"
                        + " path decides. If two have the same path, the one that denies decides."
            },
            subcommands = {Roles.class, Allow.class, Deny.class, RemoveRole.class})
    public static final class OfRoles {}

    /** Lists roles. */
    @Command(name = "list", mixinStandardHelpOptions = true, description = "Lists the roles and their permissions.")
    static final class Roles extends OfAccess {
        @Override
        int run(Access access, PrintWriter out) throws InterruptedException {
            List<Role> roles = access.roles();
            if (isShownAsJson(roles)) {
                return 0;
            }
            for (Role role : roles) {
                out.println(role.name());
                role.permissions().forEach(permission -> out.println("  " + permission));
            }
            return 0;
        }
    }

    /** Adds a permission, or takes it away. */
    abstract static class Permit extends OfAccess {
        @Parameters(index = "0", paramLabel = "ROLE", description = "The role; created if necessary.")
        private String role = "";

        @Parameters(
                index = "1",
                paramLabel = "RIGHT,...",
                description = "read, write, delete, lock, claim, watch, admin; or all.")
        private String rights = "";

        @Parameters(
                index = "2",
                paramLabel = "PATH",
                description = "The path; the permission also applies to everything below it.")
        private String path = "";

        @Option(names = "--undo", description = "Revoke the same permission.")
        private boolean undo;

        final int permit(Access access, PrintWriter out, boolean allowed, boolean startsWith)
                throws InterruptedException {
            Permission permission = new Permission(
                    allowed, rights(rights), connection().namespace, AbsolutePath.parse(path), startsWith);
            if (undo) {
                requireThere(access, permission);
                access.remove(role, permission);
            } else {
                access.add(role, permission);
            }
            out.println("role " + role + (undo ? " no longer has: " : ": ") + permission);
            return 0;
        }

        /** To take a part of a permission away would change nothing, and whoever asked for it has to know. */
        private void requireThere(Access access, Permission permission) throws InterruptedException {
            List<Permission> there = access.roles().stream()
                    .filter(known -> known.name().equals(role))
                    .flatMap(known -> known.permissions().stream())
                    .toList();
            if (!there.contains(permission)) {
                throw new IllegalArgumentException("role " + role + " does not have the permission \"" + permission
                        + "\", but " + there + ": use --undo with one of these, or use \"whatnot role deny\"");
            }
        }
    }

    /** Allows. */
    @Command(
            name = "allow",
            mixinStandardHelpOptions = true,
            description = "Allows rights at a path and below it, in the namespace of --namespace. A * at the end of"
                    + " the namespace stands for any characters.")
    static final class Allow extends Permit {
        @Option(
                names = "--starts-with",
                description =
                        "Allow all paths that start with PATH, as a prefix does in etcd: /app then includes /app2.")
        private boolean startsWith;

        @Override
        int run(Access access, PrintWriter out) throws InterruptedException {
            return permit(access, out, true, startsWith);
        }
    }

    /** Denies. */
    @Command(
            name = "deny",
            mixinStandardHelpOptions = true,
            description = "Denies rights at a path and below it, even if another permission allows them.")
    static final class Deny extends Permit {
        @Override
        int run(Access access, PrintWriter out) throws InterruptedException {
            return permit(access, out, false, false);
        }
    }

    /** Removes a role. */
    @Command(name = "remove", mixinStandardHelpOptions = true, description = "Removes a role, also from its users.")
    static final class RemoveRole extends OfAccess {
        @Parameters(paramLabel = "ROLE")
        private String role = "";

        @Override
        int run(Access access, PrintWriter out) throws InterruptedException {
            access.removeRole(role);
            out.println("removed role " + role);
            return 0;
        }
    }

    /** Gives roles, or takes them away. */
    @Command(
            name = "grant",
            mixinStandardHelpOptions = true,
            description = "Gives roles to a user, and creates the user if necessary.")
    public static final class Grant extends OfAccess {
        @Parameters(index = "0", paramLabel = "USER")
        private String user = "";

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "ROLE")
        private List<String> roles = List.of();

        @Option(names = "--undo", description = "Revoke these roles.")
        private boolean undo;

        @Override
        int run(Access access, PrintWriter out) throws InterruptedException {
            for (String role : roles) {
                if (undo) {
                    if (access.users().stream()
                            .noneMatch(known ->
                                    known.name().equals(user) && known.roles().contains(role))) {
                        throw new IllegalArgumentException("user " + user + " does not exist or does not have role "
                                + role + ": \"whatnot user list\" shows the users and their roles");
                    }
                    access.revoke(user, role);
                } else {
                    access.grant(user, role);
                }
                out.println("user " + user + (undo ? " no longer has role " : " has role ") + role);
            }
            return 0;
        }
    }

    // ---- questions

    /** Tells who one is. */
    @Command(name = "whoami", mixinStandardHelpOptions = true, description = "Shows your user name and roles.")
    public static final class WhoAmI extends OfAccess {
        @Override
        int run(Access access, PrintWriter out) throws InterruptedException {
            Result.Identity who = access.whoAmI();
            if (isShownAsJson(who)) {
                return 0;
            }
            if (!who.accessControl()) {
                out.println("this cluster has no access control: everybody whom it lets in may do everything"
                        + (who.user().isEmpty() ? "" : "; your certificate names you " + who.user()));
            } else {
                out.println(who.user() + ", with "
                        + (who.roles().isEmpty() ? "no role" : "role " + String.join(", ", who.roles()))
                        + (who.administrator() ? "; is an administrator" : ""));
            }
            return 0;
        }
    }

    /** Tells what one may do. */
    @Command(
            name = "can-i",
            mixinStandardHelpOptions = true,
            description =
                    "Shows whether a user has a right, and which permission decides. Exit code 1 if the right is denied.")
    public static final class CanI extends OfAccess {
        @Parameters(
                index = "0",
                paramLabel = "RIGHT",
                description = "read, write, delete, lock, claim, watch or admin.")
        private String right = "";

        @Parameters(index = "1", paramLabel = "PATH")
        private String path = "";

        @Option(names = "--below", description = "Check the right also for everything below the path.")
        private boolean below;

        @Option(
                names = "--for",
                paramLabel = "USER",
                description = "The user to check; only for administrators. Default: you.")
        private @Nullable String other;

        @Override
        int run(Access access, PrintWriter out) throws InterruptedException {
            Result.Decision decision = access.explain(other, right(right), connection().namespace, path, below);
            if (isShownAsJson(decision)) {
                return decision.allowed() ? 0 : 1;
            }
            Permission permission = decision.permission();
            out.println((decision.allowed() ? "yes" : "no")
                    + (permission == null
                            ? decision.allowed() ? ": this cluster has no access control" : ": no permission allows it"
                            : ": role " + decision.role() + " has \"" + permission + "\""));
            return decision.allowed() ? 0 : 1;
        }
    }
}
