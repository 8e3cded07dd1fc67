package io.whatnot.core.wire;

import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.wire.StreamFailure.Kind;
import io.whatnot.core.wire.StreamFailure.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The PEM files that a process uses for TLS: its own certificate with its key, and the authorities whose certificates it accepts.
 * The files are checked every ten seconds. New connections use what has changed; open connections stay as they are.
 *
 * <p>A certificate of a node has the name {@code urn:whatnot:node:CLUSTER} among its subject alternative names, of type URI. Nodes
 * accept no other certificate from each other, so that the certificate of a client does not let it in as a node.
 */
public final class TlsFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TlsFiles.class);
    private static final long CHECK_SECONDS = 10;
    private static final int SUBJECT_ALTERNATIVE_URI = 6;

    private static final long WARN_SECONDS = 3_600;

    private final @Nullable Path certificate;
    /** Only the thread of the checks uses it. */
    private Warned warned = new Warned(Instant.MIN, false);

    private final Supplier<X509ExtendedTrustManager> authorities;
    private final @Nullable OwnCertificate own;
    private final ScheduledExecutorService checks;

    /** A further demand on the own certificate. A changed certificate that fails it is not used. */
    public interface Rule {
        /** Throws if the certificate must not be used. */
        void check(X509Certificate certificate) throws IOException;
    }

    /**
     * Reads the files.
     *
     * @param certificate the certificate of this process, with its intermediate certificates; null if it has none
     * @param key the key of that certificate, in a form that {@link PemFile} reads; null exactly if there is no certificate
     * @param authorities the certificates of the authorities that are trusted; null for those that the JDK trusts
     * @throws IOException if a file is missing or is no such PEM file; the message names the file
     */
    public TlsFiles(@Nullable Path certificate, @Nullable Path key, @Nullable Path authorities) throws IOException {
        this(certificate, key, authorities, any -> {}, checkingThread());
    }

    TlsFiles(
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable Path authorities,
            Rule rule,
            ScheduledExecutorService checks)
            throws IOException {
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException(
                    "a certificate needs its key, and a key its certificate; name both files");
        }
        this.certificate = certificate;
        this.checks = checks;
        try {
            own = certificate == null || key == null ? null : identity(certificate, key, rule);
            this.authorities = authorities(authorities);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Reads the files of a node.
     *
     * @throws IOException if a file is missing or invalid, or the certificate fails the rule
     */
    public static TlsFiles ofNode(Path certificate, Path key, Path authorities, Rule rule) throws IOException {
        TlsFiles files = new TlsFiles(certificate, key, authorities, rule, checkingThread());
        files.watchDates();
        return files;
    }

    private static ScheduledExecutorService checkingThread() {
        return Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "whatnot-certificates");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Server credentials for client connections. A client certificate is either optional or required. */
    public TlsCredentials forClients(boolean certificateRequired) {
        return credentials(null, certificateRequired);
    }

    /** Server credentials that accept only nodes of the given cluster. */
    public TlsCredentials forNodes(String cluster) {
        return credentials(cluster, true);
    }

    /** For a client's connections to nodes: the node's certificate has to name the host that the client connects to. */
    public TlsCredentials toHosts() {
        return credentials(null, true);
    }

    /** For connections to nodes of the given cluster. The host name is not verified. */
    public TlsCredentials toNodes(String cluster) {
        return credentials(cluster, false);
    }

    private TlsCredentials credentials(@Nullable String cluster, boolean isStrict) {
        return new TlsCredentials(own, new AuthorityTrust(authorities, cluster), isStrict, 0);
    }

    /** When the certificate in use, or an intermediate one, expires, in milliseconds since 1970; 0 if there is none. */
    public long expiresMillis() {
        return ownChain()
                .mapToLong(each -> each.getNotAfter().toInstant().toEpochMilli())
                .min()
                .orElse(0);
    }

    private Stream<X509Certificate> ownChain() {
        return own == null ? Stream.empty() : own.chain().stream();
    }

    /** Adds what the peer can't say about a failed connection: that the certificate of this process is outside its dates. */
    public StreamFailure explained(StreamFailure why) {
        String problem =
                why.kind() == Kind.UNREACHABLE ? problemOfDates(Instant.now()).orElse(null) : null;
        if (problem == null) {
            return why;
        }
        String start = why.reason() == Reason.OWN_CERTIFICATE_REFUSED
                ? "it refused the TLS connection: "
                : why.message() + ". Also, ";
        return new StreamFailure(why.kind(), why.reason(), start + problem);
    }

    private Optional<String> problemOfDates(Instant now) {
        return ownChain()
                .flatMap(each -> CertificateDates.problem("the certificate in " + certificate, each, now).stream())
                .findFirst();
    }

    /** What a node's operator must hear: its certificate is outside its dates, or in the last tenth of its life. */
    Optional<String> warning(Instant now) {
        return problemOfDates(now)
                .map(problem -> problem + ". Until then, clients and other nodes refuse new connections with this node")
                .or(() -> ownChain()
                        .filter(each -> isNearItsEnd(each, now))
                        .map(each -> "the certificate in " + certificate + " expires at "
                                + each.getNotAfter().toInstant()
                                + ". Renew it; the node reads the file again by itself")
                        .findFirst());
    }

    private static boolean isNearItsEnd(X509Certificate certificate, Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration life = Duration.between(certificate.getNotBefore().toInstant(), end);
        return now.isAfter(end.minus(life.dividedBy(10))) && now.isAfter(end.minus(Duration.ofDays(30)));
    }

    /** Warns at once when the certificate nears its end, and when it has reached it; then once an hour. */
    private void watchDates() {
        checks.scheduleWithFixedDelay(this::warnOfDates, 0, CHECK_SECONDS, TimeUnit.SECONDS);
    }

    private void warnOfDates() {
        Instant now = Instant.now();
        Warned next = new Warned(now, problemOfDates(now).isPresent());
        if (next.isOutdated != warned.isOutdated || now.isAfter(warned.at.plusSeconds(WARN_SECONDS))) {
            warning(now).ifPresent(text -> {
                warned = next;
                LOG.warn("{}", text);
            });
        }
    }

    private record Warned(Instant at, boolean isOutdated) {}

    /** Stops checking the files for changes. */
    @Override
    public void close() {
        checks.shutdownNow();
    }

    /** The name that the certificates of a cluster's nodes have. */
    public static String nodeName(String cluster) {
        return "urn:whatnot:node:" + cluster;
    }

    /** Whether a certificate is that of a node of the cluster. */
    public static boolean isNode(X509Certificate certificate, String cluster) {
        Collection<List<?>> names;
        try {
            names = certificate.getSubjectAlternativeNames();
        } catch (CertificateParsingException e) {
            return false;
        }
        return names != null && names.contains(List.of(SUBJECT_ALTERNATIVE_URI, nodeName(cluster)));
    }

    /** The subject alternative names of a certificate, for messages. */
    public static String alternativeNames(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null ? "none" : Arrays.toString(names.toArray());
        } catch (CertificateParsingException e) {
            return "none that can be read";
        }
    }

    private OwnCertificate identity(Path certificate, Path key, Rule rule) throws IOException {
        Reader<CertifiedKey> reader = () -> {
            CertifiedKey read = CertifiedKey.read(certificate, key);
            rule.check(read.chain().get(0));
            return read;
        };
        List<Long> before = modified(certificate, key);
        OwnCertificate identity = new OwnCertificate(reader.read());
        watch(before, reader, identity::replace, certificate, key);
        return identity;
    }

    private Supplier<X509ExtendedTrustManager> authorities(@Nullable Path file) throws IOException {
        List<Long> before = file == null ? List.of() : modified(file);
        AtomicReference<X509ExtendedTrustManager> trusted = new AtomicReference<>(AuthorityTrust.read(file));
        if (file != null) {
            watch(before, () -> AuthorityTrust.read(file), trusted::set, file);
        }
        return () -> Objects.requireNonNull(trusted.get());
    }

    private interface Reader<T> {
        T read() throws IOException;
    }

    /** Reads the files again when one changes. If that fails, as on a half-written file, the next check retries. */
    private <T> void watch(List<Long> before, Reader<T> reader, Consumer<T> use, Path... files) {
        AtomicReference<List<Long>> loaded = new AtomicReference<>(before);
        checks.scheduleWithFixedDelay(
                () -> {
                    try {
                        List<Long> now = modified(files);
                        if (!now.equals(loaded.get())) {
                            use.accept(reader.read());
                            loaded.set(now);
                            LOG.info("{} was read again", files[0]);
                        }
                    } catch (IOException | RuntimeException e) {
                        LOG.warn(
                                "{} has changed but can't be loaded; its previous content stays in use: {}",
                                files[0],
                                e.getMessage());
                    }
                },
                CHECK_SECONDS,
                CHECK_SECONDS,
                TimeUnit.SECONDS);
    }

    private static List<Long> modified(Path... files) {
        return Arrays.stream(files).map(file -> file.toFile().lastModified()).toList();
    }
}
