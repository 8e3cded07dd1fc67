package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a restore makes of a cluster that has changed since the backup, or that is not like the one of the backup. */
@Timeout(60)
final class RestoreTest {
    private final NamespaceManager whatnot = NamespaceManager.local();
    private final Namespace shop = whatnot.namespace("shop");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @AfterEach
    void close() {
        whatnot.close();
    }

    private Path backup() throws IOException, InterruptedException {
        Path file = folder.resolve("backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            whatnot.admin().backup(out);
        }
        return file;
    }

    private ElementView element(String path) throws InterruptedException {
        return shop.get(path).orElseThrow();
    }

    @Test
    void anElementThatHadNoValueHasNoneAfterwards() throws Exception {
        shop.register("/flag");
        shop.register("/lasting");
        Path file = backup();
        shop.put("/flag", Value.of("changed"));
        shop.put("/lasting", Value.of("changed"), Put.with().ttl(Duration.ofHours(1)));
        shop.put("/", Value.of("changed"));

        assertThat(whatnot.admin().restore(file).complete()).isTrue();

        assertThat(element("/flag").value()).isEqualTo(Value.NONE);
        assertThat(element("/lasting").value()).isEqualTo(Value.NONE);
        assertThat(element("/lasting").ttlMillis()).isZero();
        assertThat(element("/").value()).isEqualTo(Value.NONE);
    }

    @Test
    void anElementThatHadChildrenHasThemAgainAlthoughItHasATtlNow() throws Exception {
        shop.register("/parent");
        shop.put("/parent/child", Value.of("one"));
        Path file = backup();
        shop.deleteTree("/parent");
        shop.put("/parent", Value.of("changed"), Put.with().ttl(Duration.ofHours(1)));

        assertThat(whatnot.admin().restore(file).complete()).isTrue();

        assertThat(element("/parent/child").value()).isEqualTo(Value.of("one"));
    }

    @Test
    void anElementThatCannotBePutIsNamedAndTheOthersAreRestored() throws Exception {
        shop.put("/brief", Value.of("old"), Put.with().ttl(Duration.ofHours(1)));
        shop.put("/last", Value.of("old"));
        Path file = backup();
        shop.delete("/brief");
        shop.put("/brief/child", Value.of("new"));
        shop.delete("/last");

        Admin.Restored restored = whatnot.admin().restore(file);

        assertThat(restored.complete()).isFalse();
        assertThat(restored.notes()).singleElement().asString().matches("line \\d+ was left out: /brief has 1 .*");
        assertThat(element("/last").value()).isEqualTo(Value.of("old"));
        assertThat(element("/brief/child").value()).isEqualTo(Value.of("new"));
    }

    @ParameterizedTest
    @CsvSource({"elementsMax, 2", "namespacesMax, 1", "valueBytesMax, 1", "stateBytesMax, 1048576"})
    void aBackupOfMoreThanItsOwnLimitsAllowIsRestoredWithTheseLimits(String limit, long lowered) throws Exception {
        Value large = Value.of("x".repeat(60_000));
        for (int i = 0; i < 20; i++) {
            shop.put("/" + i, large);
        }
        whatnot.namespace("other").put("/a", large);
        whatnot.admin().changeSettings(Map.of(limit, lowered));
        Path file = backup();

        try (NamespaceManager fresh = NamespaceManager.local()) {
            assertThat(fresh.admin().restore(file).complete()).isTrue();
            assertThat(setting(fresh, limit)).isEqualTo(lowered);
            assertThat(fresh.namespace("shop").children("/")).hasSize(20);

            fresh.namespace("shop").delete("/7");
            fresh.namespace("shop").put("/8", Value.of("y"));
            fresh.dropNamespace("other");
            assertThat(fresh.admin().restore(file).complete())
                    .as("into a cluster with the lowered limit")
                    .isTrue();
            assertThat(setting(fresh, limit)).isEqualTo(lowered);
            assertThat(fresh.namespace("shop").get("/7").orElseThrow().value()).isEqualTo(large);
            assertThat(fresh.namespace("other").get("/a").orElseThrow().value()).isEqualTo(large);
        }
    }

    @Test
    void aRestoreThatFailsLeavesTheLimitsAsTheyWere() throws Exception {
        Path file = folder.resolve("backup");
        Files.writeString(file, """
                {"backup":"whatnot","version":1}
                {"setting":"elementsMax","value":5}
                {"namespace":"shop"}
                {"path":"/a"}
                {"path":"/b"}
                {"path":"/","text":"x","ttl":1000}
                {"end":6}
                """);
        whatnot.admin().changeSettings(Map.of("elementsMax", 2L));

        assertThatThrownBy(() -> whatnot.admin().restore(file))
                .hasMessageContaining("line 6: the root can't have a ttl");

        assertThat(shop.exists("/b")).isTrue();
        assertThat(setting(whatnot, "elementsMax")).isEqualTo(2);
    }

    private static long setting(NamespaceManager whatnot, String name) throws InterruptedException {
        return whatnot.admin().settings().stream()
                .filter(setting -> setting.name().equals(name))
                .findFirst()
                .orElseThrow()
                .value();
    }
}
