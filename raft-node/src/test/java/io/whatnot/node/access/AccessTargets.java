package io.whatnot.node.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.grpc.util.CertificateUtils;
import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.model.TokenKey;
import io.whatnot.core.model.User;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.wire.TlsFiles;
import io.whatnot.core.wire.TrialAuthority;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** What somebody sends who has not shown who he is. Nothing that was not signed here may be accepted, whatever becomes of it. */
public final class AccessTargets {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private AccessTargets() {}

    // ---- tokens

    static final class WebTokens {
        static final WebTokens ALL = make();

        final JsonWebTokens tokens;
        final String good;
        private final RSAKey key;

        private WebTokens(JsonWebTokens tokens, String good, RSAKey key) {
            this.tokens = tokens;
            this.good = good;
            this.key = key;
        }

        /** A token with the issuer's signature, whatever its header and claims are. */
        String signed(String header, String claims) {
            String content = Base64URL.encode(header) + "." + Base64URL.encode(claims);
            try {
                return content + "."
                        + new RSASSASigner(key)
                                .sign(new JWSHeader(JWSAlgorithm.RS256), content.getBytes(StandardCharsets.UTF_8));
            } catch (JOSEException e) {
                throw new IllegalStateException(e);
            }
        }

        private static WebTokens make() {
            try {
                RSAKey key = new RSAKeyGenerator(2048).keyID("one").generate();
                Path file = Files.createTempFile("fuzz-keys", ".json");
                Files.writeString(file, new JWKSet(key).toString());
                SignedJWT token = new SignedJWT(
                        new JWSHeader.Builder(JWSAlgorithm.RS256).keyID("one").build(),
                        new JWTClaimsSet.Builder()
                                .issuer("issuer")
                                .audience("whatnot")
                                .subject("ada")
                                .expirationTime(Date.from(NOW.plusSeconds(60)))
                                .build());
                token.sign(new RSASSASigner(key));
                JsonWebTokens tokens = new JsonWebTokens(file, "issuer", "whatnot", InstantSource.fixed(NOW));
                Files.delete(file);
                return new WebTokens(tokens, token.serialize(), key);
            } catch (JOSEException | IOException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /**
     * The bytes are a JSON Web Token; a star stands for the header, the claims and the signature of one that was good once.
     * {@code HEADER|CLAIMS} is encoded and signed first, so that mutations reach the JSON and the checks of the claims.
     */
    public static void webToken(byte[] input) {
        String[] good = WebTokens.ALL.good.split("\\.", -1);
        String text = new String(input, StandardCharsets.UTF_8);
        String[] json = text.split("\\|", 2);
        if (json.length == 2) {
            signedWebToken(json[0], json[1]);
            return;
        }
        for (String part : good) {
            text = text.replaceFirst("\\*", part);
        }
        try {
            Identity identity = WebTokens.ALL.tokens.check(text);
            require(text.startsWith(good[0] + "." + good[1] + "."), "accepted: " + text + " as " + identity);
        } catch (TokenException refused) {
            require(!String.valueOf(refused.getMessage()).isBlank(), "refused without a word");
        }
    }

    private static void signedWebToken(String header, String claims) {
        try {
            Identity identity = WebTokens.ALL.tokens.check(WebTokens.ALL.signed(header, claims));
            require(!identity.user().isEmpty(), "accepted without a user: " + claims);
        } catch (TokenException refused) {
            require(!String.valueOf(refused.getMessage()).isBlank(), "refused without a word");
        }
    }

    /** The bytes are a token of the cluster's own; as above. */
    public static void clusterToken(byte[] input) {
        Access access = new Access(new Edit());
        access.begin(new TokenKey("A".repeat(43) + "="));
        access.putUser(
                new User(
                        "ada",
                        List.of(),
                        new PasswordHash("pbkdf2-sha512:1:" + "A".repeat(22) + "==:" + "A".repeat(43) + "=")),
                7);
        String good = ClusterTokens.issue(access, Objects.requireNonNull(access.account("ada")), 1);
        String text = new String(input, StandardCharsets.UTF_8);
        for (String part : good.split("\\.", -1)) {
            text = text.replaceFirst("\\*", part);
        }
        try {
            Identity identity = ClusterTokens.check(access, 7, text, 1);
            require(text.startsWith(good.substring(0, good.lastIndexOf('.'))), "accepted: " + text + " as " + identity);
        } catch (TokenException refused) {
            require(!String.valueOf(refused.getMessage()).isBlank(), "refused without a word");
        }
    }

    // ---- TLS

    private static final SSLContext SERVER = server();

    private static SSLContext server() {
        try {
            Path folder = Files.createTempDirectory("fuzz-certificates");
            TrialAuthority.in(folder).issueForNodes("node", "test", List.of("localhost"), Duration.ofDays(1));
            KeyStore keys = KeyStore.getInstance("PKCS12");
            keys.load(null, null);
            try (var certificate = Files.newInputStream(folder.resolve("node.pem"));
                    var key = Files.newInputStream(folder.resolve("node.key"))) {
                keys.setKeyEntry(
                        "node",
                        CertificateUtils.getPrivateKey(key),
                        new char[0],
                        CertificateUtils.getX509Certificates(certificate));
            }
            KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
            managers.init(keys, new char[0]);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(managers.getKeyManagers(), null, null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The bytes are the first that a client sends to a port with TLS: it ends in an SSLException, or waits for more. */
    public static void handshake(byte[] input) {
        SSLEngine engine = SERVER.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setWantClientAuth(true);
        ByteBuffer from = ByteBuffer.wrap(input);
        ByteBuffer to = ByteBuffer.allocate(1 << 17);
        try {
            engine.beginHandshake();
            for (int step = 0; step < 1_000; step++) {
                HandshakeStatus status = engine.getHandshakeStatus();
                if (status == HandshakeStatus.NEED_TASK) {
                    for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                        task.run();
                    }
                } else if (status == HandshakeStatus.NEED_WRAP) {
                    to.clear();
                    engine.wrap(ByteBuffer.allocate(0), to);
                } else if (!from.hasRemaining()
                        || engine.unwrap(from, ByteBuffer.allocate(1 << 17)).bytesConsumed() == 0) {
                    return;
                }
            }
        } catch (SSLException refused) {
            require(!String.valueOf(refused.getMessage()).isBlank(), "refused without a word");
        } catch (ClassCastException e) {
            // A bug of the JDK, if a client sends a HelloRequest. DamagedHandshakesClusterTest shows that it does no
            // harm.
            if (Arrays.stream(e.getStackTrace())
                    .noneMatch(at -> at.getClassName().startsWith("sun.security.ssl.HelloRequest"))) {
                throw e;
            }
        }
    }

    /** The bytes are a client's certificate: it names a user, or a node, or nobody. */
    public static void certificate(byte[] input) {
        try {
            X509Certificate certificate = (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(input));
            TlsFiles.isNode(certificate, "test");
        } catch (CertificateException refused) {
            require(!String.valueOf(refused.getMessage()).isBlank(), "refused without a word");
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
