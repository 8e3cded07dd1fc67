package io.whatnot.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.engine.keys.KeyCaller;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.wire.Peer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The SDK and an etcd client on the same keys. */
@Timeout(120)
final class KeyNamespaceTest {
    private static final KeyCaller CALLER = new KeyCaller(Peer.HERE, 1, false);
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final Key WITHOUT_PATH = Key.of("/a/" + "x".repeat(300));

    private final SharedEngine engine = new SharedEngine();
    private final KeyService keys = engine.keys("etcd");
    private final NamespaceManager whatnot = engine.client();
    private final Namespace etcd = whatnot.namespace("etcd");

    @BeforeEach
    void awaitNamespace() {
        await().atMost(SOON)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> !whatnot.namespaces().isEmpty());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void aPrefixLockStopsAnEtcdClientWhileItsHolderWrites() throws Exception {
        Key key = Key.of("/registry/shop/web");
        try (LeaseContext freeze = etcd.lease("/registry/shop").prefix().acquire()) {
            assertThat(put(key, Value.of("theirs"), 0))
                    .isInstanceOfSatisfying(
                            Result.Refused.class,
                            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.LOCKED));
            etcd.put("/registry/shop/web", Value.of("mine"), Put.with().lease(freeze));
        }
        assertThat(all()).isEqualTo(Map.of(key, Value.of("mine")));
    }

    @Test
    void aCacheFollowsBothKindsOfWriter() throws Exception {
        put(Key.of("/config/a/b"), Value.of("1"), 0);
        put(Key.of("/config/gone"), Value.of("2"), 0);
        try (SubtreeCache<String> cache = etcd.cache("/config", Value::text)) {
            etcd.delete("/config/gone");
            etcd.put("/config/a", Value.of("3"));
            Result.Keyed last = (Result.Keyed) put(Key.of("/config/a-/"), Value.of("4"), 0);

            cache.await(new Revision(last.revision()), SOON);

            assertThat(cache.contents().values())
                    .isEqualTo(Map.of("/config/a/b", "1", "/config/a", "3", "/config/a-/%", "4"));
            assertThat(cache.contents().digest()).isEqualTo(SubtreeDigest.of(etcd.subtree("/config")));
        }
    }

    @Test
    void childrenThatAreNoKeysAreFoundByTheirWholeNames() throws Exception {
        put(Key.of("/pods/a"), Value.NONE, 0);
        put(Key.of("/pods-old/a"), Value.NONE, 0);

        assertThat(etcd.children("/", "pods", 10, Consistency.LINEARIZABLE))
                .isEqualTo(etcd.children("/"))
                .hasSize(2);
    }

    @Test
    void aLargeTreeIsDeletedInSteps() throws Exception {
        for (int i = 0; i < 12; i++) {
            put(Key.of("/a/" + i % 3 + "/" + i), Value.NONE, 0);
        }
        put(WITHOUT_PATH, Value.NONE, 0);
        put(Key.of("/a-b"), Value.NONE, 0);
        whatnot.admin().changeSettings(Map.of("eventsMax", 2L));

        assertThat(etcd.deleteTree("/a")).isEqualTo(13);
        assertThat(all()).containsOnlyKeys(Key.of("/a-b"));
    }

    @Test
    void aBackupBringsBackTheKeyNamespaceWithAllLastingKeys(@TempDir Path folder) throws Exception {
        put(Key.wrap(new byte[] {-1, '/', 0}), Value.of(new byte[] {-1}, ""), 0);
        put(Key.of("/a/b"), Value.NONE, 0);
        put(Key.of("/large"), Value.of(new byte[Value.BYTES_MAX], ""), 0);
        put(WITHOUT_PATH, Value.of("long"), 0);
        Map<Key, Value> lasting = all();
        write(new KeyCommand.Grant("etcd", "", 7, 3_600));
        put(Key.of("/lock"), Value.NONE, 7);
        put(WITHOUT_PATH.next(), Value.NONE, 7);
        Path file = folder.resolve("backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            assertThat(whatnot.admin().backup(out))
                    .containsEntry("elements", 4L)
                    .containsEntry("keys left out for their lease", 2L);
        }

        try (SharedEngine fresh = new SharedEngine()) {
            NamespaceManager other = fresh.client();
            assertThat(other.admin().restore(file).complete()).isTrue();
            assertThat(other.namespaces()).singleElement().matches(Result.NamespaceView::holdsKeys);
            assertThat(all(fresh.keys("etcd"))).isEqualTo(lasting);
        }
    }

    @Test
    void aKeyWithoutAPathIsImportedOnlyIntoAKeyNamespace() throws Exception {
        put(WITHOUT_PATH, Value.of("long"), 0);
        ByteArrayOutputStream export = new ByteArrayOutputStream();
        etcd.exportTo(export);
        etcd.deleteTree("/");

        assertThat(export.toString(UTF_8)).startsWith("{\"key\":\"L2EveHh4");
        assertThat(etcd.importFrom(new ByteArrayInputStream(export.toByteArray())))
                .isOne();
        assertThat(all()).isEqualTo(Map.of(WITHOUT_PATH, Value.of("long")));
        assertThatThrownBy(() -> whatnot.namespace("plain").importFrom(new ByteArrayInputStream(export.toByteArray())))
                .hasMessageContainingAll("line 1", "does not hold the keys");
    }

    private Result put(Key key, Value value, long lease) throws Exception {
        return write(new KeyCommand.Write("etcd", "", KeyOperation.Put.of(key, value, lease)));
    }

    private Result write(KeyCommand command) throws Exception {
        CompletableFuture<Result> answer = new CompletableFuture<>();
        keys.write(CALLER, command, answer::complete);
        return answer.get();
    }

    private Map<Key, Value> all() throws Exception {
        return all(keys);
    }

    private static Map<Key, Value> all(KeyService keys) throws Exception {
        CompletableFuture<Result> answer = new CompletableFuture<>();
        keys.read(CALLER, new KeyQuery.Read(KeyOperation.Get.of(KeyRange.ALL)), true, answer::complete);
        KeyResult.Found found = (KeyResult.Found) ((Result.Keyed) answer.get()).result();
        return found.records().stream().collect(Collectors.toMap(KeyRecord::key, KeyRecord::value));
    }
}
