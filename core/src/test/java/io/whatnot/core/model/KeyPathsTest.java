package io.whatnot.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyPathsTest {
    /** One character is one byte. */
    private static final List<String> PIECES = List.of(
            "/",
            "/",
            "/",
            "a",
            "0",
            "-",
            ".",
            "~",
            "%",
            "%2F",
            "\0",
            "\377",
            "\303\251",
            "\303",
            "\302\205",
            "\355\240\200",
            "\360\237\230\200");

    @ParameterizedTest
    @CsvSource({
        "/service/pg/leader, /service/pg/leader",
        "/, /%",
        "/a/, /a/%",
        "/a//b, /a/%/b",
        "jobs/1, /~/jobs/1",
        "~, /~/~",
        "/~/~, /%7E/~",
        "/./../..., /%2E/%2E%2E/...",
        "/100%, /100%25",
        "/a\tb, /a%09b",
        "/\303\251\377\303, /é%FF%C3",
        "/\302\205x, /%C2%85x"
    })
    void aKeyHasOnePath(String key, String path) {
        assertThat(KeyPaths.pathOf(key(key))).hasToString(path);
        assertThat(KeyPaths.keyOf(AbsolutePath.parse(path))).isEqualTo(key(key));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/~", "/~/%", "/~/%/a", "/%61", "/a%2Fb", "/100%", "/%ff", "/%C3%A9", "/a/%7E"})
    void otherSpellingsHaveNoKey(String path) {
        assertThat(KeyPaths.keyOf(AbsolutePath.parse(path))).isNull();
    }

    @Test
    void theLongestValidAncestorDecidesForAKeyWithoutAPath() {
        assertThat(KeyPaths.pathOf(key("/a/" + "x".repeat(255)))).isNotNull();
        assertThat(KeyPaths.pathOf(key("/a/" + "x".repeat(256)))).isNull();
        assertThat(KeyPaths.deciding(key("/a/" + "x".repeat(256) + "/b"))).hasToString("/a");
        assertThat(KeyPaths.deciding(key("/" + "%".repeat(86)))).isEqualTo(AbsolutePath.ROOT);
        assertThat(KeyPaths.deciding(key("x".repeat(100_000)))).isEqualTo(KeyPaths.UNROOTED);
        assertThat(KeyPaths.pathOf(key("/a".repeat(50)))).isNotNull();
        assertThat(KeyPaths.deciding(key("/a".repeat(51)))).hasToString("/a".repeat(50));
        String longest = ("/" + "x".repeat(255)).repeat(16);
        assertThat(KeyPaths.pathOf(key(longest))).hasToString(longest);
        assertThat(KeyPaths.deciding(key(longest + "/a"))).hasToString(longest);
    }

    @Test
    void pathsAreReversibleAndKeepAncestors() {
        Random random = new Random(1);
        for (int i = 0; i < 3_000; i++) {
            Key key = randomKey(random, 8);
            AbsolutePath path = Objects.requireNonNull(KeyPaths.pathOf(key));
            assertThat(KeyPaths.keyOf(path)).isEqualTo(key);
            int slash = new String(key.array(), StandardCharsets.ISO_8859_1).lastIndexOf('/');
            AbsolutePath parent = slash > 0
                    ? KeyPaths.pathOf(Key.wrap(Arrays.copyOf(key.array(), slash)))
                    : slash == 0 ? AbsolutePath.ROOT : KeyPaths.UNROOTED;
            assertThat(path.parent()).as("the parent of %s", key).contains(parent);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/a/b, '', /a/b",
        "/a/b/, /a/b0, /a/b",
        "/a/b/x, /a/b0, /a/b",
        "/a/b, /a/c, /a",
        "/a/b/, /a/b00, /a",
        "/a/, /b/, /",
        "/, 0, /",
        "jobs/, jobs0, /~/jobs",
        "a, z, /~",
        "+, /, /~",
        "+, z, /"
    })
    void aRangeIsInTheDeepestSubtreeThatHasAllOfIt(String from, String until, String path) {
        assertThat(KeyPaths.containing(new KeyRange(key(from), key(until)))).hasToString(path);
    }

    @Test
    void noKeyOfARangeIsOutsideThePathThatContainsIt() {
        Random random = new Random(2);
        List<Key> keys = new ArrayList<>(List.of(Key.FIRST));
        while (keys.size() < 60) {
            keys.add(randomKey(random, 4));
        }
        List<AbsolutePath> paths = keys.stream().map(KeyPaths::deciding).toList();
        for (Key from : keys) {
            for (Key until : keys) {
                KeyRange range = new KeyRange(from, until);
                AbsolutePath containing = KeyPaths.containing(range);
                for (int i = 0; i < keys.size(); i++) {
                    if (range.contains(keys.get(i)) && !paths.get(i).startsWith(containing)) {
                        throw new AssertionError(keys.get(i) + " is in " + range + ", but not below " + containing);
                    }
                }
            }
        }
    }

    private static Key randomKey(Random random, int piecesMax) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int left = 1 + random.nextInt(piecesMax); left > 0; left--) {
            bytes.writeBytes(key(PIECES.get(random.nextInt(PIECES.size()))).array());
        }
        return Key.wrap(bytes.toByteArray());
    }

    private static Key key(String bytes) {
        return Key.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }
}
