package io.whatnot.core.wire;

import io.grpc.ChannelCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.TlsServerCredentials.ClientAuth;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier;
import io.grpc.util.AdvancedTlsX509TrustManager.Verification;
import io.whatnot.core.wire.StreamFailure.Kind;
import io.whatnot.core.wire.StreamFailure.Reason;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The PEM files that a process uses for TLS: its own certificate with its key, and the authorities whose certificates it accepts.
 * The files are checked every ten seconds. New connections use what has changed; open connections stay as they are. gRPC's own
 * reloading would take a new certificate with the old key, in the middle of a rotation, and reads fewer forms of keys.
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

    private final @Nullable Path authorities;
    private final @Nullable AdvancedTlsX509KeyManager own;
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
        this.authorities = authorities;
        this.checks = checks;
        try {
            own = certificate == null || key == null ? null : identity(certificate, key, rule);
            trust(Verification.CERTIFICATE_ONLY_VERIFICATION, null); // fail early if the file is invalid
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
    public ServerCredentials forClients(boolean certificateRequired) throws IOException {
        return server(
                certificateRequired ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL,
                trust(Verification.CERTIFICATE_ONLY_VERIFICATION, null));
    }

    /** Server credentials that accept only nodes of the given cluster. */
    public ServerCredentials forNodes(String cluster) throws IOException {
        return server(ClientAuth.REQUIRE, trust(Verification.CERTIFICATE_ONLY_VERIFICATION, new NodesOnly(cluster)));
    }

    /** For a client's connections to nodes: the node's certificate has to name the host that the client connects to. */
    public ChannelCredentials toHosts() throws IOException {
        return client(trust(Verification.CERTIFICATE_AND_HOST_NAME_VERIFICATION, null));
    }

    /** For connections to nodes of the given cluster. The host name is not verified. */
    public ChannelCredentials toNodes(String cluster) throws IOException {
        return client(trust(Verification.CERTIFICATE_ONLY_VERIFICATION, new NodesOnly(cluster)));
    }

    /** When the certificate in use, or an intermediate one, expires, in milliseconds since 1970; 0 if there is none. */
    public long expiresMillis() {
        return ownChain()
                .mapToLong(each -> each.getNotAfter().toInstant().toEpochMilli())
                .min()
                .orElse(0);
    }

    private Stream<X509Certificate> ownChain() {
        return own == null
                ? Stream.empty()
                : Stream.of(own.getCertificateChain(own.chooseEngineServerAlias(null, null, null)));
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

    private ServerCredentials server(ClientAuth clients, AdvancedTlsX509TrustManager trust) {
        if (own == null) {
            throw new IllegalStateException("a server needs a certificate");
        }
        return TlsServerCredentials.newBuilder()
                .keyManager(own)
                .trustManager(trust)
                .clientAuth(clients)
                .build();
    }

    private ChannelCredentials client(AdvancedTlsX509TrustManager trust) {
        TlsChannelCredentials.Builder credentials =
                TlsChannelCredentials.newBuilder().trustManager(trust);
        return (own == null ? credentials : credentials.keyManager(own)).build();
    }

    private AdvancedTlsX509KeyManager identity(Path certificate, Path key, Rule rule) throws IOException {
        AdvancedTlsX509KeyManager manager = new AdvancedTlsX509KeyManager();
        load(
                () -> {
                    CertifiedKey read = CertifiedKey.read(certificate, key);
                    rule.check(read.chain().get(0));
                    manager.updateIdentityCredentials(read.chain().toArray(X509Certificate[]::new), read.key());
                },
                certificate,
                key);
        return manager;
    }

    private AdvancedTlsX509TrustManager trust(
            Verification verification, @Nullable SslSocketAndEnginePeerVerifier verifier) throws IOException {
        AdvancedTlsX509TrustManager.Builder builder =
                AdvancedTlsX509TrustManager.newBuilder().setVerification(verification);
        if (verifier != null) {
            builder.setSslSocketAndEnginePeerVerifier(verifier);
        }
        try {
            AdvancedTlsX509TrustManager manager = builder.build();
            Path file = authorities;
            if (file == null) {
                manager.useSystemDefaultTrustCerts();
            } else {
                load(() -> trustOnly(manager, file), file);
            }
            return manager;
        } catch (GeneralSecurityException e) {
            throw new IOException("the JDK's certificates of authorities can't be read: " + e.getMessage(), e);
        }
    }

    private static void trustOnly(AdvancedTlsX509TrustManager manager, Path file) throws IOException {
        try {
            manager.updateTrustCredentials(PemFile.certificates(file).toArray(X509Certificate[]::new));
        } catch (GeneralSecurityException e) {
            throw new IOException("the certificates in " + file + " can't be used: " + e.getMessage(), e);
        }
    }

    private interface Update {
        void run() throws IOException;
    }

    /** Loads the files now, and when one changes. If that fails, as on a half-written file, the next check retries. */
    private void load(Update update, Path... files) throws IOException {
        AtomicReference<List<Long>> loaded = new AtomicReference<>(modified(files));
        update.run();
        checks.scheduleWithFixedDelay(
                () -> {
                    try {
                        List<Long> now = modified(files);
                        if (!now.equals(loaded.get())) {
                            update.run();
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

    /** Accepts only certificates of the cluster's nodes. */
    private record NodesOnly(String cluster) implements SslSocketAndEnginePeerVerifier {
        @Override
        public void verifyPeerCertificate(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            verify(chain);
        }

        @Override
        public void verifyPeerCertificate(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            verify(chain);
        }

        private void verify(X509Certificate[] chain) throws CertificateException {
            if (!isNode(chain[0], cluster)) {
                throw new CertificateException("the certificate of " + chain[0].getSubjectX500Principal()
                        + " is not one of a node of cluster \"" + cluster
                        + "\": its subject alternative names lack the URI "
                        + nodeName(cluster) + "; it has " + alternativeNames(chain[0]));
            }
        }
    }
}
