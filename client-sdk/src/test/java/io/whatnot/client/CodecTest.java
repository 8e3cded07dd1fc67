package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Int64Value;
import io.whatnot.core.model.Value;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Objects as values, and back. */
final class CodecTest {
    private static final Codec<Map<String, String>> PAIR = Codec.json(
            map -> ("{\"x\":\"" + map.get("x") + "\"}").getBytes(StandardCharsets.UTF_8),
            bytes -> Map.of("x", new String(bytes, StandardCharsets.UTF_8).split("\"", -1)[3]));

    @Test
    void eachFormatComesBackAsItWasAndNamesItself() {
        assertThat(Codec.text().encode("ä")).isEqualTo(Value.of("ä"));
        assertThat(Codec.text().decode(Value.of("ä"))).isEqualTo("ä");
        assertThat(Codec.bytes().decode(Codec.bytes().encode(new byte[] {1, 2})))
                .containsExactly(1, 2);
        assertThat(PAIR.encode(Map.of("x", "1")).contentType()).isEqualTo("application/json");
        assertThat(PAIR.decode(PAIR.encode(Map.of("x", "1")))).containsEntry("x", "1");
        Codec<Int64Value> numbers = Codec.protobuf(Int64Value::toByteArray, Int64Value::parseFrom);
        assertThat(numbers.encode(Int64Value.of(7)).contentType()).isEqualTo("application/x-protobuf");
        assertThat(numbers.decode(numbers.encode(Int64Value.of(7)))).isEqualTo(Int64Value.of(7));
    }

    @Test
    void elementsAreDecodedWhereTheyAreRead() throws Exception {
        try (NamespaceManager whatnot = NamespaceManager.local()) {
            Namespace shop = whatnot.namespace("shop");
            shop.put("/a/b", PAIR.encode(Map.of("x", "1")));
            assertThat(shop.get("/a/b").map(PAIR::decode)).contains(Map.of("x", "1"));
            assertThat(shop.children("/a").stream().map(PAIR::decode)).containsExactly(Map.of("x", "1"));

            try (SubtreeCache<Map<String, String>> cache = shop.cache("/a", PAIR::decode)) {
                assertThat(cache.get("/a/b")).contains(Map.of("x", "1"));
            }

            shop.put("/a/b", Value.of("oops"));
            assertThatThrownBy(() -> shop.get("/a/b").map(PAIR::decode))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith(
                            "in /a/b, a value of 4 bytes of text/plain can't be read as application/json: ");
        }
    }

    @Test
    void whatCantBeWrittenIsNamed() {
        Codec<Object> broken = Codec.of(
                "application/x-mine",
                object -> {
                    throw new IllegalStateException("no ink");
                },
                bytes -> bytes);
        assertThatThrownBy(() -> broken.encode(5))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("a java.lang.Integer can't be written as application/x-mine: no ink");
        assertThatThrownBy(() -> Codec.of("x".repeat(256), text -> new byte[0], bytes -> ""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("content type");
    }
}
