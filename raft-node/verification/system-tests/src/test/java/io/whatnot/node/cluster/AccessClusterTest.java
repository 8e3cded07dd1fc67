package io.whatnot.node.cluster;

import static java.nio.file.attribute.PosixFilePermission.OWNER_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.whatnot.cache.CoherentCache;
import io.whatnot.client.Credentials;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.client.WatchListener;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.node.config.NodeConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster with access control: who gets in, by which proof, and what becomes of those who may not any more. */
final class AccessClusterTest {
    private static final Duration VALID = Duration.ofDays(30);

    /** Only ends a test that hangs. A password's hash takes seconds of processor time in a cold JVM. */
    private static final Duration LOGIN = Duration.ofMinutes(3);

    @TempDir
    static Path files;

    private static RSAKey issuersKey;
    private static RSAKey strangersKey;

    @TempDir
    Path folder;

    private TestCluster cluster;

    @BeforeAll
    static void makeKeys() throws Exception {
        TrialAuthority authority = TrialAuthority.in(files);
        authority.issueForNodes("node", "test", List.of("127.0.0.1"), VALID);
        authority.issueForClient("ada", VALID);
        authority.issueForClient("eve", VALID);
        Files.writeString(files.resolve("password"), "first password\n");
        issuersKey = new RSAKeyGenerator(2048).keyID("one").generate();
        strangersKey = new RSAKeyGenerator(2048).keyID("one").generate();
        Files.writeString(files.resolve("keys.json"), new JWKSet(issuersKey).toString());
    }

    @BeforeEach
    void start() throws Exception {
        start(1);
    }

    private void start(int size) throws Exception {
        if (cluster != null) {
            cluster.close();
        }
        cluster = TestCluster.of(folder.resolve("of-" + size), size);
        cluster.tls(new NodeConfig.Tls(file("node.pem"), file("node.key"), file("ca.pem"), false));
        cluster.access(new NodeConfig.Access(
                List.of("ada"),
                file("password"),
                new NodeConfig.Jwt(file("keys.json"), "https://issuer.example", "whatnot"),
                folder.resolve("audit.jsonl")));
        cluster.startAll();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static Path file(String name) {
        return files.resolve(name);
    }

    private static Tls tls(@Nullable String certificate) {
        Tls tls = Tls.trusting(file("ca.pem"));
        return certificate == null ? tls : tls.showing(file(certificate + ".pem"), file(certificate + ".key"));
    }

    private NamespaceManager by(@Nullable String certificate, @Nullable Credentials credentials) {
        NamespaceManager.Builder builder =
                NamespaceManager.builder().tls(tls(certificate)).requestTimeout(LOGIN);
        return (credentials == null ? builder : builder.credentials(credentials)).connect(cluster.endpoints());
    }

    private NamespaceManager administrator() {
        return by("ada", null);
    }

    private static void assertRefused(NamespaceManager manager, ErrorCode code, String why) {
        try (manager) {
            assertThatThrownBy(() -> manager.namespace("n").put("/a", Value.of("1")))
                    .isInstanceOfSatisfying(
                            WhatnotException.class,
                            refusal -> assertThat(refusal.code())
                                    .as(refusal.getMessage())
                                    .isEqualTo(code))
                    .hasMessageContaining(why);
        }
    }

    private static String token(RSAKey key, String subject, String audience, Instant expiry) throws JOSEException {
        return token(new RSASSASigner(key), JWSAlgorithm.RS256, subject, audience, expiry);
    }

    private static String token(
            JWSSigner signer, JWSAlgorithm algorithm, String subject, String audience, Instant expiry)
            throws JOSEException {
        SignedJWT token =
                new SignedJWT(new JWSHeader.Builder(algorithm).keyID("one").build(), claims(subject, audience, expiry));
        token.sign(signer);
        return token.serialize();
    }

    private static JWTClaimsSet claims(String subject, String audience, Instant expiry) {
        return new JWTClaimsSet.Builder()
                .issuer("https://issuer.example")
                .subject(subject)
                .audience(audience)
                .expirationTime(Date.from(expiry))
                .build();
    }

    private static Instant inAnHour() {
        return Instant.now().plusSeconds(3_600);
    }

    // ---- who gets in

    @Test
    void theFirstAdministratorGetsInByCertificateAndByPassword() throws Exception {
        try (NamespaceManager byCertificate = administrator();
                NamespaceManager byPassword = by(null, Credentials.password("ada", "first password"))) {
            byCertificate.namespace("n").put("/a", Value.of("1"));

            assertThat(byPassword.namespace("n").get("/a")).isPresent();
            assertThat(byPassword.access().whoAmI().user()).isEqualTo("ada");
            assertThat(byPassword.access().whoAmI().administrator()).isTrue();
        }
    }

    @Test
    void whoShowsNothingOrIsUnknownIsKeptOut() {
        assertRefused(by(null, null), ErrorCode.UNAUTHENTICATED, "this cluster needs credentials");
        assertRefused(by("eve", null), ErrorCode.PERMISSION_DENIED, "does not know the user eve");
        assertRefused(
                by(null, Credentials.password("ada", "wrong")),
                ErrorCode.UNAUTHENTICATED,
                "wrong user name or password");
        assertRefused(
                by(null, Credentials.password("nobody", "x")),
                ErrorCode.UNAUTHENTICATED,
                "wrong user name or password");
    }

    @Test
    @Tag("slow")
    void whoGuessesPasswordsIsSlowed() {
        AtomicInteger slowed = new AtomicInteger();
        Instant giveUp = Instant.now().plus(LOGIN);
        for (int guess = 0; Instant.now().isBefore(giveUp) && slowed.get() < 3; guess++) {
            try (NamespaceManager manager = NamespaceManager.builder()
                    .tls(tls(null))
                    .credentials(Credentials.password("ada", "guess " + guess))
                    .requestTimeout(Duration.ofSeconds(1))
                    .connect(cluster.endpoints())) {
                assertThatThrownBy(() -> manager.namespace("n").put("/a", Value.of("1")))
                        .isInstanceOf(WhatnotException.class)
                        .satisfies(refusal -> {
                            if (String.valueOf(refusal.getMessage()).contains("failed logins from this address")) {
                                slowed.incrementAndGet();
                            }
                        });
            }
        }
        assertThat(slowed.get()).isEqualTo(3);
    }

    @Test
    void onlyTokensOfTheIssuerForThisClusterAreAccepted() throws Exception {
        try (NamespaceManager ada = administrator()) {
            ada.access().grant("sue", "administrator");
        }
        String good = token(issuersKey, "sue", "whatnot", inAnHour());
        try (NamespaceManager sue = by(null, Credentials.token(() -> good))) {
            sue.namespace("n").put("/a", Value.of("1"));
        }
        List<String> bad = List.of(
                token(strangersKey, "sue", "whatnot", inAnHour()),
                token(issuersKey, "sue", "another", inAnHour()),
                token(issuersKey, "sue", "whatnot", Instant.now().minusSeconds(120)),
                token(
                        new MACSigner(issuersKey.toRSAPublicKey().getEncoded()),
                        JWSAlgorithm.HS256,
                        "sue",
                        "whatnot",
                        inAnHour()),
                new PlainJWT(claims("sue", "whatnot", inAnHour())).serialize(),
                good.substring(0, good.length() - 5),
                "garbage",
                "wt1.garbage.garbage");
        for (String token : bad) {
            assertRefused(by(null, Credentials.token(() -> token)), ErrorCode.UNAUTHENTICATED, "");
        }
    }

    @Test
    @Tag("slow")
    void aTokenThatExpiresIsReplacedAndTheSessionGoesOn() throws Exception {
        AtomicInteger supplied = new AtomicInteger();
        Credentials shortLived = Credentials.token(() -> {
            supplied.incrementAndGet();
            try { // the nodes allow clocks to differ by a minute
                return token(issuersKey, "ada", "whatnot", Instant.now().minusSeconds(57));
            } catch (JOSEException e) {
                throw new IllegalStateException(e);
            }
        });
        try (NamespaceManager manager = by(null, shortLived)) {
            Namespace namespace = manager.namespace("n");
            try (var lease = namespace.lease("/a").acquire()) {
                await().atMost(Duration.ofSeconds(20)).until(() -> {
                    namespace.put("/b", Value.of("x"));
                    return supplied.get() >= 3;
                });
                lease.ensureHeld(Duration.ofSeconds(1));
            }
        }
    }

    @Test
    @Tag("slow")
    @Tag("slow")
    void anotherPasswordEndsWhatWasBegunWithTheOldOne() throws Exception {
        try (NamespaceManager ada = administrator();
                NamespaceManager thief = NamespaceManager.builder()
                        .tls(tls(null))
                        .credentials(Credentials.password("bob", "old password"))
                        .sessionTtl(Duration.ofMinutes(5)) // it must outlast three slow checks of a password
                        .requestTimeout(Duration.ofMinutes(2))
                        .connect(cluster.endpoints())) {
            ada.access().grant("bob", "administrator");
            ada.access().setPassword("bob", "old password".toCharArray());
            thief.namespace("n").put("/a", Value.of("1"));

            ada.access().setPassword("bob", "new password".toCharArray());

            // A node that lags can still issue a token for the old password. Then the refusal names that token.
            await().atMost(Duration.ofMinutes(2)).until(() -> {
                Throwable refusal = catchThrowable(() -> thief.namespace("n").put("/a", Value.of("2")));
                assertThat(refusal).hasMessageStartingWith("UNAUTHENTICATED");
                return refusal.toString().contains("wrong user name or password");
            });
            try (NamespaceManager bob = by(null, Credentials.password("bob", "new password"))) {
                assertThat(bob.namespace("n").get("/a").orElseThrow().value().text())
                        .isEqualTo("1");
            }
        }
    }

    /** Snapshots have the key that tokens are signed with, and the file of users the hashes of passwords. */
    @Test
    void nobodyElseReadsWhatANodeKeeps() throws Exception {
        try (NamespaceManager ada = administrator()) {
            ada.namespace("n").put("/a", Value.of("1"));
        }
        assertThat(Files.getPosixFilePermissions(folder.resolve("of-1").resolve("n1")))
                .containsExactlyInAnyOrder(OWNER_READ, OWNER_WRITE, OWNER_EXECUTE);
    }

    // ---- rights

    @Test
    void aLostRightEndsLeasesAndWatchesAndIsToldToTheirClient() throws Exception {
        try (NamespaceManager ada = administrator();
                NamespaceManager eve = by("eve", null)) {
            ada.access().add("worker", Permission.allow("n", "/", Right.READ, Right.WRITE, Right.LOCK, Right.WATCH));
            ada.access().grant("eve", "worker");
            List<WatchEvent> seen = new CopyOnWriteArrayList<>();
            CompletableFuture<WhatnotException> ended = new CompletableFuture<>();
            WatchSubscription watch = eve.namespace("n").watch("/").recursive().start(new WatchListener() {
                @Override
                public void events(Revision at, List<WatchEvent> events) {
                    seen.addAll(events);
                }

                @Override
                public void ended(WhatnotException why) {
                    ended.complete(why);
                }
            });
            watch.started().get(10, TimeUnit.SECONDS);
            var lease = eve.namespace("n").lease("/a").acquire();
            await().untilAsserted(() -> assertThat(seen).isNotEmpty());

            ada.access().revoke("eve", "worker");
            ada.namespace("n").put("/after", Value.of("secret"));

            assertThat(ended.get(10, TimeUnit.SECONDS)).hasMessageContaining("may not watch / in namespace n");
            assertThat(seen).noneMatch(event -> event.path().toString().equals("/after"));
            await().untilAsserted(() -> assertThat(lease.isHeld()).isFalse());
            assertThatThrownBy(() -> eve.namespace("n").put("/b", Value.of("1")))
                    .hasMessageContaining(
                            "user eve may not WRITE at /b in namespace n: no role of this user allows it");
            watch.close();
        }
    }

    @Test
    @Tag("slow")
    void usersOutliveTheLossOfTheStateAndWorkGoesOnWhileALeaderDies() throws Exception {
        start(3);
        Credentials password = Credentials.password("bob", "bobs password");
        try (NamespaceManager ada = administrator();
                NamespaceManager bob = by(null, password)) {
            ada.access().add("worker", Permission.allow("n", "/", Right.READ, Right.WRITE));
            ada.access().grant("bob", "worker");
            ada.access().setPassword("bob", "bobs password".toCharArray());
            Namespace namespace = bob.namespace("n");
            namespace.put("/a", Value.of("1"));
            int leader = cluster.awaitLeader();
            cluster.stop(leader);
            namespace.put("/a", Value.of("2"));
            cluster.start(leader);
        }
        for (int node = 0; node < 3; node++) {
            cluster.stop(node);
        }
        cluster.startAll();

        try (NamespaceManager bob = by(null, password)) {
            bob.namespace("n").put("/a", Value.of("3"));
            assertThatThrownBy(() -> bob.access().grant("bob", "administrator"))
                    .hasMessageContaining("only an administrator may do that");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void aUserWhoWasRemovedWhileANodeWasDownStaysRemoved(boolean keepsItsOldState) throws Exception {
        start(3);
        cluster.stop(0);
        cluster.logOnDisk(keepsItsOldState); // with the only log, this node is certain to be elected
        cluster.start(0);
        cluster.logOnDisk(false);
        try (NamespaceManager ada = administrator()) {
            ada.access().grant("eve", "administrator");
            cluster.awaitSameState();
            cluster.stop(0);
            ada.access().removeUser("eve");
        }
        cluster.stop(1);
        cluster.stop(2);

        cluster.start(1);
        cluster.start(2);
        cluster.logOnDisk(keepsItsOldState);
        cluster.start(0);
        cluster.awaitLeader();

        try (NamespaceManager ada = administrator()) {
            assertThat(ada.access().users()).extracting(Result.UserView::name).containsExactly("ada");
        }
        assertRefused(by("eve", null), ErrorCode.PERMISSION_DENIED, "does not know the user eve");
        await().untilAsserted(() -> assertThat(
                        new String(Files.readAllBytes(cluster.data(0).resolve("users")), StandardCharsets.ISO_8859_1))
                .doesNotContain("\3eve"));
    }

    @Test
    void whoDidWhatIsWrittenDownWithoutPasswords() throws Exception {
        try (NamespaceManager ada = administrator()) {
            ada.access().setPassword("bob", "bobs password".toCharArray());
            ada.namespace("n").put("/a", Value.of("a value"));
        }
        assertRefused(by("eve", null), ErrorCode.PERMISSION_DENIED, "eve");
        assertRefused(by(null, Credentials.password("bob", "guessed")), ErrorCode.UNAUTHENTICATED, "wrong");

        await().untilAsserted(() -> assertThat(Files.readString(folder.resolve("audit.jsonl.0")))
                .contains("\"user\":\"ada\",\"role\":\"administrator\"", "\"action\":\"Put\"", "\"action\":\"Login\"")
                .contains("\"user\":\"eve\"", "\"outcome\":\"PERMISSION_DENIED\"")
                .doesNotContain("bobs password", "guessed", "pbkdf2", "a value"));
    }

    @Test
    void aCacheStoresOnlyWithTheRightToWatchAndOtherwiseSaysWhy() throws Exception {
        try (NamespaceManager ada = administrator();
                NamespaceManager eve = by("eve", null)) {
            ada.createNamespace("n");
            ada.access().add("caching", Permission.allow("n", "/", Right.READ, Right.WRITE, Right.DELETE, Right.LOCK));
            ada.access().add("caching", Permission.allow("n", "/watched", Right.WATCH));
            ada.access().grant("eve", "caching");

            assertThat(loadsOfTwoReads(eve, "/watched")).isOne();
            assertThat(eve.health().isHealthy()).isTrue();

            assertThat(loadsOfTwoReads(eve, "/unwatched")).isEqualTo(2);
            assertThat(eve.health().isHealthy()).isFalse();
            await().untilAsserted(() ->
                    assertThat(eve.health().toString()).contains("/unwatched", "stores nothing", "right to watch"));

            ada.createNamespace("unlocked");
            ada.access().add("caching", Permission.allow("unlocked", "/", Right.READ, Right.WATCH));
            CoherentCache<String, String> cache = CoherentCache.in(eve.namespace("unlocked"), "/p")
                    .readWait(Duration.ofMinutes(1))
                    .build(key -> key);
            cache.get("key");
            assertThat(eve.health().toString()).contains("and 1 more");
            assertThat(cache.getIfPresent("key")).isNull();
            assertThatThrownBy(() -> cache.invalidate("key")).hasMessageContaining("PERMISSION_DENIED");
        }
    }

    @Test
    void keptElementsOnASharedWatchComeBackWithTheRightToWatch() throws Exception {
        try (NamespaceManager ada = administrator();
                NamespaceManager eve = by("eve", null)) {
            ada.createNamespace("kept");
            Permission watching = Permission.allow("kept", "/services", Right.WATCH);
            ada.access().add("keeping", Permission.allow("kept", "/", Right.WRITE, Right.DELETE));
            ada.access().add("keeping", Permission.allow("kept", "/other", Right.WATCH));
            ada.access().add("keeping", watching);
            ada.access().grant("eve", "keeping");
            for (int i = 0; i < 110; i++) {
                eve.namespace("kept").keep("/services/" + i, Value.of("up"));
            }

            ada.access().remove("keeping", watching);
            ada.namespace("kept").deleteTree("/services");
            ada.access().add("keeping", watching);

            await().until(() -> ada.namespace("kept").exists("/services")
                    && ada.namespace("kept").children("/services").size() == 110);
        }
    }

    private static int loadsOfTwoReads(NamespaceManager client, String path) {
        AtomicInteger loads = new AtomicInteger();
        CoherentCache<String, Integer> cache = CoherentCache.in(client.namespace("n"), path)
                .readWait(Duration.ofMinutes(1))
                .build(key -> loads.incrementAndGet());
        cache.get("key");
        return cache.get("key");
    }
}
