package io.whatnot.client;

import io.whatnot.core.wire.ClusterSecret;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a client for TLS: which certificates it accepts, and its own certificate. All files are in PEM format. The
 * client checks them every ten seconds, and new connections use changed files.
 *
 * <p>A node's certificate must contain the host name that the client connects to, except with a {@link #secret(String)}.
 *
 * @param authorities the certificates of the trusted authorities; null for those that the JDK trusts
 * @param certificate the client's own certificate; null for none
 * @param key its private key, as PKCS #8, PKCS #1 or SEC1, without a password; it may be in the file of the certificate;
 *     null for none
 * @param secret the text of the cluster's secret, instead of all files; null for none. {@link #toString} hides it
 */
public record Tls(
        @Nullable Path authorities,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable String secret) {
    public Tls {
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException(
                    "a certificate needs its private key, and a key its certificate; set both files");
        }
        if (secret != null) {
            if (authorities != null || certificate != null) {
                throw new IllegalArgumentException(
                        "a secret is both the certificate and the authority; use either the secret or files");
            }
            ClusterSecret.parse(secret);
        }
    }

    /** Settings with files, and without a secret. */
    public Tls(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
        this(authorities, certificate, key, null);
    }

    /**
     * Uses the secret of a cluster, which {@code whatnot secret} prints. The client shows the secret's certificate, and so is
     * an administrator. It accepts only nodes with the same secret, whatever their host.
     *
     * @param text the secret itself, not the name of a file. Changed line ends, quotes, and Base64 of the whole are accepted
     * @throws IllegalArgumentException if the text is no secret, or has expired
     */
    public static Tls secret(String text) {
        return new Tls(null, null, null, Objects.requireNonNull(text, "text must not be null"));
    }

    /** Accepts nodes with a certificate of these authorities. */
    public static Tls trusting(Path authorities) {
        return new Tls(Objects.requireNonNull(authorities, "authorities must not be null"), null, null);
    }

    /** Accepts nodes with a certificate that the JDK trusts. */
    public static Tls trustingSystem() {
        return new Tls(null, null, null);
    }

    /**
     * Settings from the environment, with the same variables as the command-line client: {@code WHATNOT_CLIENT_CA} is the file
     * with the authorities, {@code WHATNOT_CLIENT_CERT} and {@code WHATNOT_CLIENT_KEY} are the client's certificate and its key.
     * If none of them is set, uses the {@link #secret(String)} in {@code WHATNOT_SECRET}. Empty if there are no authorities and
     * no secret.
     */
    public static Optional<Tls> fromEnvironment() {
        Map<String, String> environment = System.getenv();
        String secret = environment.get(ClusterSecret.VARIABLE);
        if (secret != null
                && Stream.of("CA", "CERT", "KEY")
                        .noneMatch(name -> environment.containsKey("WHATNOT_CLIENT_" + name))) {
            return Optional.of(secret(secret));
        }
        return Optional.ofNullable(environment.get("WHATNOT_CLIENT_CA"))
                .map(authorities -> new Tls(
                        Path.of(authorities),
                        file(environment.get("WHATNOT_CLIENT_CERT")),
                        file(environment.get("WHATNOT_CLIENT_KEY"))));
    }

    private static @Nullable Path file(@Nullable String name) {
        return name == null ? null : Path.of(name);
    }

    /** The same settings, with a certificate of the client. */
    public Tls showing(Path certificate, Path key) {
        return new Tls(
                authorities,
                Objects.requireNonNull(certificate, "certificate must not be null"),
                Objects.requireNonNull(key, "key must not be null"),
                secret);
    }

    /** Hides the secret. */
    @Override
    public String toString() {
        return secret == null
                ? "Tls[authorities=" + authorities + ", certificate=" + certificate + ", key=" + key + "]"
                : "Tls[secret]";
    }
}
