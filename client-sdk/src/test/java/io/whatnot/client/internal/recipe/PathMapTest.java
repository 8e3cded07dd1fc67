package io.whatnot.client.internal.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An immutable map does what the JDK's map does, and earlier maps stay as they are. */
final class PathMapTest {
    private static Map<String, Integer> entries(PathMap<Integer> map) {
        Map<String, Integer> entries = new HashMap<>();
        map.forEach((path, value) -> assertThat(entries.put(path, value)).isNull());
        return entries;
    }

    /** Changes a map at random, and compares it with one of the JDK's. */
    private static void compare(List<String> paths) {
        Random random = new Random(7);
        Map<String, Integer> expected = new HashMap<>();
        PathMap<Integer> map = PathMap.empty();
        PathMap<Integer> earlier = map;
        Map<String, Integer> expectedEarlier = Map.of();
        for (int i = 0; i < 20_000; i++) {
            String path = paths.get(random.nextInt(paths.size()));
            if (random.nextBoolean()) {
                expected.put(path, i);
                map = map.put(path, i);
            } else {
                expected.remove(path);
                map = map.remove(path);
            }
            assertThat(map.get(path)).isEqualTo(expected.get(path));
            if (i % 500 == 0) {
                assertThat(entries(map)).isEqualTo(expected);
                assertThat(entries(earlier)).isEqualTo(expectedEarlier);
                earlier = map;
                expectedEarlier = Map.copyOf(expected);
            }
        }
        for (String path : paths) {
            map = map.remove(path);
        }
        assertThat(entries(map)).isEmpty();
    }

    @Test
    void itHoldsWhatAMapOfTheJdkHoldsAfterAnyChanges() {
        compare(Stream.iterate(0, i -> i + 1).limit(600).map(i -> "/a/" + i).toList());
    }

    @Test
    void pathsOfTheSameHashAreToldApart() {
        assertThat("/Aa/BB").hasSameHashCodeAs("/BB/Aa");
        compare(List.of("/AaAa", "/AaBB", "/BBAa", "/BBBB", "/Aa", "/BB", "/c"));
    }

    @Test
    void aSubtreeIsInOnePiece() {
        assertThat(Stream.of("/a-b", "/a/x", "/b", "/a").sorted(PathMap::compare))
                .containsExactly("/a", "/a/x", "/a-b", "/b");
    }
}
