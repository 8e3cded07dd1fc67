package io.whatnot.cli.etcd;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.cli.command.Connection;
import io.whatnot.cli.io.Decoded;
import io.whatnot.cli.io.Progress;
import io.whatnot.client.Admin;
import io.whatnot.client.Credentials;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.client.WhatnotException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Copies the keys of a running etcd. */
@Command(
        name = "copy-etcd",
        mixinStandardHelpOptions = true,
        description = {
            "Copies one revision of a running etcd into Whatnot: keys, values, and their leases. Then it compares the"
                    + " two. It never writes to etcd.",
            "First it raises Whatnot's revision above etcd's, through --connect. So run it on the machine of a node, or"
                    + " as an administrator. The global options for TLS and users also apply to --to.",
            "The exit code is 1 if the copy has failed, or if etcd's keys have changed meanwhile."
        })
public final class CopyEtcdCommand extends ConnectedCommand {
    private static final int USUAL_SECONDS = 60;
    private static final String PASSWORD_VARIABLE = "WHATNOT_FROM_PASSWORD";

    @Option(names = "--from", required = true, paramLabel = "URL,...", description = "The client URLs of etcd.")
    private String from = "";

    @Option(
            names = "--to",
            required = true,
            paramLabel = "URL,...",
            description = "The URLs of listen.etcd of Whatnot's nodes.")
    private String to = "";

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Copy only the keys that start with this text.")
    private String prefix = "";

    @Option(
            names = "--replace",
            description = "Accept a target that has keys. They are overwritten, and deleted if the source lacks them."
                    + " Keys outside the prefix stay. This also continues a copy that has failed.")
    private boolean replace;

    @Option(
            names = "--keep-revision",
            description = "Don't raise Whatnot's revision, which makes its open watches read again. Then no client may"
                    + " remember a revision of etcd, as those of Kubernetes do.")
    private boolean keepRevision;

    @Option(
            names = "--from-ca",
            paramLabel = "FILE",
            description = "The authorities of etcd's certificate, a PEM file.")
    private @Nullable Path authorities;

    @Option(names = "--from-cert", paramLabel = "FILE", description = "Your client certificate for etcd, a PEM file.")
    private @Nullable Path certificate;

    @Option(names = "--from-key", paramLabel = "FILE", description = "The private key of this certificate, a PEM file.")
    private @Nullable Path key;

    @Option(
            names = "--from-user",
            paramLabel = "NAME",
            description = "Log in to etcd as this user. Set the password with --from-password-file or $"
                    + PASSWORD_VARIABLE + ".")
    private @Nullable String user;

    @Option(
            names = "--from-password-file",
            paramLabel = "FILE",
            description = "A file with the password for etcd in its first line.")
    private @Nullable Path passwordFile;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Duration timeout = connection().timeout(USUAL_SECONDS);
        Move move = new Move(source(), target(), prefix, timeout);
        move.checkTarget(replace);
        OptionalLong revision = keepRevision ? OptionalLong.empty() : move.revisionToExceed();
        if (revision.isPresent()) {
            raiseAbove(revision.getAsLong(), move);
        }
        Copy.Copied copied;
        try (Progress progress = Progress.of("keys compared")) {
            copied = move.copy(progress::set);
        }
        show(copied);
        return copied.sourceChange().isEmpty() ? 0 : 1;
    }

    private Side source() {
        if ((certificate == null) != (key == null)) {
            throw wrongArgument("--from-cert and --from-key belong together: give both files");
        }
        Tls tls = authorities == null && certificate == null ? null : new Tls(authorities, certificate, key);
        return Side.of(Side.Role.SOURCE, from, tls, login());
    }

    private @Nullable Credentials login() {
        Path file = passwordFile;
        if (user == null) {
            if (file != null) {
                throw wrongArgument("--from-password-file needs --from-user");
            }
            return null;
        }
        if (user.contains(":")) { // as etcdctl takes it
            throw wrongArgument("--from-user takes only a name. Set the password with --from-password-file or $"
                    + PASSWORD_VARIABLE + ", where other users of this machine can't see it");
        }
        String name = user;
        if (file != null) {
            return Connection.fromFile(() -> Credentials.passwordFile(name, file));
        }
        String password = System.getenv(PASSWORD_VARIABLE);
        if (password == null) {
            throw wrongArgument(
                    "user " + name + " needs a password: use --from-password-file, or set " + PASSWORD_VARIABLE);
        }
        return Credentials.password(name, Decoded.require(PASSWORD_VARIABLE, password));
    }

    private Side target() {
        Tls tls = connection().tls();
        boolean hasFiles = tls != null && tls.secret() == null; // only elastic instances have a secret
        return Side.of(Side.Role.TARGET, to, hasFiles ? tls : null, connection().credentials());
    }

    /**
     * Clients remember revisions. After this, each key's revision is above all of etcd's, so no old one matches by chance,
     * and a watch from an old one is told that it is compacted.
     */
    private void raiseAbove(long revision, Move move) throws IOException, InterruptedException {
        String problem =
                "Nothing was copied: the target's revisions must first be raised above those of the source, but ";
        String remedy = "\nSet --connect to a node of the target. Or run \"whatnot admin raise-tokens " + revision
                + "\" on the machine of a node, and then this command. If no client remembers a revision, add --keep-revision";
        try (NamespaceManager manager = connection().openHere()) {
            Set<String> members =
                    manager.admin().members().stream().map(Admin.Member::raft).collect(Collectors.toSet());
            if (!move.isTarget(members)) {
                throw new IOException(problem + connection().endpoints + " is another cluster." + remedy);
            }
            manager.admin().raiseTokensAbove(revision);
        } catch (WhatnotException e) {
            throw new IOException(problem + "that has failed: " + e.getMessage() + remedy, e);
        }
        err().println("raised the target's revisions above those of the source");
    }

    private void show(Copy.Copied copied) {
        if (!isShownAsJson(copied)) {
            out().println(String.format(
                    Locale.ROOT,
                    "copied and verified revision %d: keys %d, bytes %d, leases %d",
                    copied.revision(),
                    copied.keys(),
                    copied.bytes(),
                    copied.leases()));
            if (copied.expired() > 0) {
                out().println("left out, because their lease has ended meanwhile: keys " + copied.expired());
            }
        }
        if (copied.keys() == 0 && copied.expired() == 0) {
            err().println("warning: the source has no keys"
                    + (prefix.isEmpty() ? "; check --from" : " that start with \"" + prefix + "\"; check --prefix"));
        }
        copied.sourceChange()
                .ifPresent(change -> err().println("The source has changed since revision " + copied.revision() + ": "
                        + change + ". Stop its clients, and run the command again with --replace"));
    }
}
