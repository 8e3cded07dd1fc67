package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.Namespace;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What the cluster carries of a write, and what readers drop for it. */
final class WrittenKeysTest extends Processes {
    private final Namespace shop = writerClient.namespace("shop");

    @Test
    void theFormatNeverChanges() throws Exception {
        try (CoherentCache.Change change = writer.announceChange()) {
            change.known().get();
            new InvalidationBatch().key(writer, KEY).group(writer, "größe €").invalidate();
            String own = shop.children("/products/coherent-cache/writers")
                    .get(0)
                    .path()
                    .toString();
            assertThat(shop.get(own).orElseThrow().value().bytes())
                    .asHexString()
                    .isEqualToIgnoringCase("0173475cb40a" + "02ea1762b930" + "02f23eb67a1f" + "034f53cda18c");
        }
        assertThat(KeyHash.of("größe €")).isEqualTo(new KeyHash(0xea, 0x1762b930));
        assertThat(KeyHash.of("grosse€")).as("the folded text").isEqualTo(new KeyHash(0xf2, 0x3eb67a1f));
    }

    @Test
    void keysThatTheClusterHasNoRoomForEmptyTheCache() throws Exception {
        writerClient.admin().changeSettings(Map.of("valueBytesMax", 6L));

        for (int write = 0; write < 10; write++) {
            until(() -> reader.get(KEY).equals(reader.getIfPresent(KEY)));
            database.put(KEY, "version " + write);
            writer.invalidateAll(List.of(KEY, NEIGHBOUR));
            assertThat(reader.get(KEY)).isEqualTo("version " + write);
        }
        assertThat(reader.stats().droppedStripes()).isPositive();
    }

    @Test
    void aFullNamespaceStopsNoWrite() throws Exception {
        Namespace shop = writerClient.namespace("shop");
        shop.put("/a", Value.of("a"));
        writerClient.admin().changeSettings(Map.of("elementsMax", 2L));
        assertThatThrownBy(() -> shop.put("/b/c", Value.of("c"))).hasMessageContaining("elementsMax");
        List.of(KEY, NEIGHBOUR).forEach(reader::get);

        writer.update(KEY, () -> change(KEY));
        change(NEIGHBOUR);
        writer.invalidate(NEIGHBOUR);

        assertThat(List.of(reader.get(KEY), reader.get(NEIGHBOUR))).containsOnly("new");
    }

    @Test
    void updatesThatQueueForAStripeDropOnlyTheirKeys() throws Exception {
        long unwritten = NEIGHBOURS.get(1);
        List.of(KEY, NEIGHBOUR, unwritten).forEach(reader::get);

        List<Future<Boolean>> queued = writer.update(KEY, lease -> {
            change(KEY);
            Future<Boolean> second =
                    inThread(() -> reader.update(NEIGHBOUR, inner -> database.put(NEIGHBOUR, "new") == null));
            Future<Boolean> third = inThread(() -> writer.update(KEY, inner -> true));
            until(() -> shop.locks("/", Scope.PREFIX).waiting().size() == 2);
            return List.of(second, third);
        });
        for (Future<Boolean> write : queued) {
            write.get();
        }

        assertThat(List.of(reader.get(KEY), reader.get(NEIGHBOUR))).containsOnly("new");
        assertThat(reader.getIfPresent(unwritten)).isEqualTo("old");
    }

    @Test
    void aHotKeyHarmsNoOtherEvenInTheSmallestTable() {
        CoherentCache<Long, String> small =
                builder(cluster.client("small")).maximumSize(100).build(this::load);
        List<Long> neighbours = LongStream.iterate(KEY + 1, key -> key + 1)
                .filter(key -> stripeOf(key) == stripeOf(KEY))
                .limit(90)
                .boxed()
                .toList();
        neighbours.forEach(small::get);
        for (int write = 0; write < 50; write++) {
            writer.invalidate(KEY);
        }
        assertThat(neighbours).allMatch(key -> small.getIfPresent(key) != null);
    }

    @Test
    void keysThatShareASlotAreAllDropped() {
        List<Long> keys = LongStream.range(0, 5_000).boxed().toList();
        keys.forEach(reader::get);
        writer.invalidateAll(keys);
        assertThat(keys).allMatch(key -> reader.getIfPresent(key) == null);
        assertThat(reader.stats().droppedStripes()).isZero();
    }

    @Test
    void aMillionKeysEmptyTheCache() {
        List<Long> million = LongStream.range(0, 1_000_000).boxed().toList();
        reader.get(999_999L);
        writer.invalidateAll(million);
        assertThat(reader.getIfPresent(999_999L)).isNull();

        reader.get(999_999L);
        InvalidationBatch batch = new InvalidationBatch();
        million.forEach(key -> batch.key(writer, key));
        batch.invalidate();
        assertThat(reader.getIfPresent(999_999L)).isNull();
    }

    @Test
    void aValueThatIsNoListOfKeysEmptiesTheCache() throws Exception {
        for (String value : List.of("short", "sixsix")) {
            reader.get(KEY);
            shop.put("/products/coherent-cache/writers/stranger", Value.of(value));
            writer.invalidate(NEIGHBOUR);
            assertThat(reader.getIfPresent(KEY)).isNull();
        }
    }

    @Test
    void aReaderKnowsWhichKeysWereWrittenSinceItHasSubscribed() {
        long early = System.nanoTime();
        reader.get(KEY);
        long began = System.nanoTime();
        writer.invalidate(NEIGHBOUR);
        assertThat(reader.lookup(NEIGHBOURS.get(1)).isUnwrittenSince(began)).isTrue();
        assertThat(reader.lookup(NEIGHBOUR).isUnwrittenSince(began)).isFalse();
        assertThat(reader.lookup(NEIGHBOUR).isUnwrittenSince(System.nanoTime())).isTrue();
        assertThat(reader.lookup(KEY + 1).isUnwrittenSince(early)).isFalse();
    }

    @Test
    void aKeyWithoutATextMeetsAllOthers() {
        CoherentCache<Long, String> untold =
                builder(writerClient).keyText(key -> KeyText.UNKNOWN).build(this::load);
        untold.get(KEY);
        assertThat(untold.getIfPresent(KEY)).isEqualTo("old");
        reader.invalidate(NEIGHBOUR);
        assertThat(untold.getIfPresent(KEY)).isNull();

        reader.get(KEY);
        untold.invalidate(NEIGHBOUR);
        assertThat(reader.getIfPresent(KEY)).isNull();
    }
}
