package io.whatnot.cli.command;

import io.whatnot.cli.io.Decoded;
import io.whatnot.cli.io.Seconds;
import io.whatnot.client.Credentials;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.input.Secrets;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.ThisProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Where to find the cluster, and what in it. All commands inherit these options. */
public final class Connection {
    /** The name under which the top command has these options. */
    public static final String MIXIN = "connection";

    @Option(
            names = {"-c", "--connect"},
            scope = ScopeType.INHERIT,
            paramLabel = "HOST:PORT,...",
            defaultValue = "${env:WHATNOT_ENDPOINTS:-127.0.0.1:7400}",
            description = "The endpoints of the cluster's nodes; default: $WHATNOT_ENDPOINTS, or 127.0.0.1:7400.")
    public String endpoints = "";

    @Option(
            names = {"-n", "--namespace"},
            scope = ScopeType.INHERIT,
            paramLabel = "NAMESPACE",
            defaultValue = "${env:WHATNOT_NAMESPACE:-default}",
            description = "The namespace; default: $WHATNOT_NAMESPACE, or \"default\".")
    public String namespace = "";

    enum Output {
        text,
        json
    }

    @Option(
            names = "--output",
            scope = ScopeType.INHERIT,
            paramLabel = "text|json",
            defaultValue = "text",
            description =
                    "The format of the output: text, or json with one object or list on each line. Default: text.")
    private Output output = Output.text;

    @Option(
            names = "--profile",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description = "Read options from ~/.config/whatnot/NAME.properties, such as connect=10.0.0.5:7400;"
                    + " default: $WHATNOT_PROFILE.")
    @SuppressWarnings("unused") // Profile reads it before the others are parsed
    private @Nullable String profile;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            converter = Seconds.class,
            paramLabel = "DURATION",
            description = "The time to wait for an answer of the cluster; default: 10s, 3s for status, and 60s for"
                    + " member, found and copy-etcd. For restore it is at least 60s.")
    private @Nullable Duration timeout;

    @Option(
            names = "--tls-ca",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            defaultValue = "${env:WHATNOT_CLIENT_CA}",
            description =
                    "Use TLS, and accept nodes with a certificate of an authority in this PEM file; default:"
                            + " $WHATNOT_CLIENT_CA. Without it, the command uses the secret in $WHATNOT_SECRET, if that is set.")
    private @Nullable Path tlsAuthorities;

    @Option(
            names = "--tls-cert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            defaultValue = "${env:WHATNOT_CLIENT_CERT}",
            description = "Your client certificate, a PEM file; default: $WHATNOT_CLIENT_CERT.")
    private @Nullable Path tlsCertificate;

    @Option(
            names = "--tls-key",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            defaultValue = "${env:WHATNOT_CLIENT_KEY}",
            description = "The private key of this certificate, a PEM file; default: $WHATNOT_CLIENT_KEY.")
    private @Nullable Path tlsKey;

    @Option(
            names = "--user",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            defaultValue = "${env:WHATNOT_USER}",
            description = "Log in as this user, in clusters with access control; default: $WHATNOT_USER. Set the"
                    + " password with --password-file or $WHATNOT_PASSWORD.")
    private @Nullable String user;

    @Option(
            names = "--password-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "A file with the password in its first line.")
    private @Nullable Path passwordFile;

    @Option(
            names = "--token-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            defaultValue = "${env:WHATNOT_TOKEN_FILE}",
            description = "A file with a JSON Web Token, instead of a user and a password; default:"
                    + " $WHATNOT_TOKEN_FILE. The command reads it whenever it connects.")
    private @Nullable Path tokenFile;

    /** The shell that the command runs in; null if it has a process of its own. */
    public @Nullable SharedClients shell;

    /** How long to wait for an answer of the cluster, if nobody says otherwise. */
    private static final int USUAL_SECONDS = 10;

    /** 68 years. Deadlines are computed in nanoseconds, which a much longer time would overflow. */
    private static final Duration LONGEST = Duration.ofSeconds(Integer.MAX_VALUE);

    public boolean isJson() {
        return output == Output.json;
    }

    public Duration timeout() {
        return timeout(USUAL_SECONDS);
    }

    /** Whether the user has set a time-out. */
    public boolean hasTimeout() {
        return timeout != null;
    }

    /** The time-out that the user wants, or else the given one. */
    public Duration timeout(int usualSeconds) {
        Duration wanted = timeout == null ? Duration.ofSeconds(usualSeconds) : timeout;
        if (wanted.isZero()) {
            throw new IllegalArgumentException("--timeout is 0, but must be at least 1 ms");
        }
        return wanted.compareTo(LONGEST) > 0 ? LONGEST : wanted;
    }

    /** The options with which another process connects in the same way. It must inherit the environment. */
    public List<String> asArguments() {
        Map<String, @Nullable Object> options = new LinkedHashMap<>();
        options.put("--connect", endpoints);
        options.put("--namespace", namespace);
        options.put("--timeout", timeout);
        options.put("--tls-ca", tlsAuthorities);
        options.put("--tls-cert", tlsCertificate);
        options.put("--tls-key", tlsKey);
        options.put("--user", user);
        options.put("--password-file", passwordFile);
        options.put("--token-file", tokenFile);
        List<String> arguments = new ArrayList<>();
        options.forEach((name, value) -> {
            if (value != null) {
                arguments.add(name + "=" + Seconds.asArgument(value));
            }
        });
        return arguments;
    }

    /** The options of the command line that this command is a part of. */
    public static Connection of(CommandSpec command) {
        return (Connection)
                Objects.requireNonNull(command.root().mixins().get(MIXIN)).userObject();
    }

    /** In a shell all commands have the same client. */
    public NamespaceManager open() {
        return shell == null ? openAlone() : shell.manager();
    }

    /** A client that no other command uses. */
    public NamespaceManager openAlone() {
        return builder(Duration.ZERO).connect(endpoints);
    }

    /** With a session that outlives the last sign of life of this process by that time. */
    public NamespaceManager open(Duration sessionTtl) {
        return builder(Duration.ZERO).sessionTtl(sessionTtl).connect(endpoints);
    }

    /** For administration, which a node accepts only from its own machine: stays at that node, wherever the leader is. */
    public NamespaceManager openHere() {
        return openHere(Duration.ZERO);
    }

    /** The same, for requests that may take at least that long. */
    public NamespaceManager openHere(Duration atLeast) {
        Supplier<NamespaceManager> connect =
                () -> builder(atLeast).followLeader(false).connect(endpoints);
        return shell == null ? connect.get() : shell.keep("here, " + atLeast, connect);
    }

    private NamespaceManager.Builder builder(Duration atLeast) {
        NamespaceManager.Builder builder = NamespaceManager.builder()
                .name("whatnot-cli-" + ThisProcess.name())
                .requestTimeout(Collections.max(List.of(timeout(), atLeast)));
        Tls tls = tls();
        if (tls == null) {
            if (user != null || tokenFile != null) {
                throw new IllegalArgumentException(
                        "--user and --token-file need --tls-ca: passwords and tokens are sent only over TLS");
            }
            return builder;
        }
        builder.tls(tls);
        Credentials credentials = credentials();
        return credentials == null ? builder : builder.credentials(credentials);
    }

    /** The options for TLS, else the secret in the environment; null for plain text. */
    public @Nullable Tls tls() {
        if (tlsAuthorities != null) {
            return new Tls(tlsAuthorities, tlsCertificate, tlsKey);
        }
        if (tlsCertificate != null || tlsKey != null) {
            throw new IllegalArgumentException(
                    "--tls-cert and --tls-key need --tls-ca: also give the file with the authorities");
        }
        String secret = System.getenv(ClusterSecret.VARIABLE);
        return secret == null ? null : Tls.secret(secret);
    }

    public @Nullable Credentials credentials() {
        if (user != null && tokenFile != null) {
            throw new IllegalArgumentException("both a user and a token are set; use --user or --token-file");
        }
        Path tokens = tokenFile;
        if (tokens != null) {
            return Credentials.token(() -> fromFile(() -> Secrets.read(tokens)));
        }
        if (user == null) {
            return null;
        }
        String name = Decoded.require("the user's name", user);
        Path file = passwordFile;
        if (file != null) {
            return fromFile(() -> Credentials.passwordFile(name, file));
        }
        String password = System.getenv("WHATNOT_PASSWORD");
        if (password == null) {
            throw new IllegalArgumentException(
                    "user " + user + " needs a password: use --password-file, or set WHATNOT_PASSWORD");
        }
        return Credentials.password(name, Decoded.require("WHATNOT_PASSWORD", password));
    }

    /** Reads a file with a secret. */
    public interface SecretReader<T> {
        T read() throws IOException;
    }

    /** A secret that can't be read counts as a wrong option. */
    public static <T> T fromFile(SecretReader<T> reader) {
        try {
            return reader.read();
        } catch (IOException e) {
            throw new IllegalArgumentException("the password or token can't be read: " + e.getMessage(), e);
        }
    }

    public Namespace namespace(NamespaceManager manager) {
        return manager.namespace(namespace);
    }
}
