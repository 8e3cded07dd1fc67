package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Namespace;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** A reader keeps the other keys of a stripe only if the notes in the cluster prove what was written. */
final class NotesTest extends Processes {
    private final Namespace shop = writerClient.namespace("shop");

    @Test
    void theFormatNeverChanges() throws Exception {
        reader.get(KEY);
        writer.invalidate(KEY);
        writer.invalidate(KEY);

        assertThat(shop.get("/products/coherent-cache/notes/115")
                        .orElseThrow()
                        .value()
                        .text())
                .matches("[0-9a-f]+ 3 1 2:475cb40a 3:475cb40a");
        assertThat(KeyHash.of("größe €")).isEqualTo(new KeyHash(0xea, 0x1762b930));
    }

    @Test
    void notesThatTheClusterHasNoRoomForBeginAgain() throws Exception {
        writerClient.admin().changeSettings(Map.of("valueBytesMax", 60L));

        for (int write = 0; write < 10; write++) {
            reader.get(KEY);
            database.put(KEY, "version " + write);
            writer.invalidate(KEY);
            assertThat(reader.get(KEY)).isEqualTo("version " + write);
        }
        assertThat(reader.stats().droppedStripes()).isPositive();
    }

    @Test
    void writersThatQueueForAStripeKeepEachOthersNotes() throws Exception {
        long unwritten = NEIGHBOURS.get(1);
        List.of(KEY, NEIGHBOUR, unwritten).forEach(reader::get);

        List<Future<Boolean>> queued = writer.update(KEY, lease -> {
            change(KEY);
            Future<Boolean> second =
                    inThread(() -> reader.update(NEIGHBOUR, inner -> database.put(NEIGHBOUR, "new") == null));
            Future<Boolean> third = inThread(() -> writer.update(KEY, inner -> true));
            until(() -> shop.locks("/", Scope.PREFIX).waiting().size() == 2); // both have read the same notes
            return List.of(second, third);
        });
        for (Future<Boolean> write : queued) {
            write.get();
        }

        assertThat(List.of(reader.get(KEY), reader.get(NEIGHBOUR))).containsOnly("new");
        assertThat(reader.getIfPresent(unwritten)).isEqualTo("old");
    }

    @Test
    void aReaderThatMissedMoreWritesThanTheNotesHoldDropsTheStripe() throws Exception {
        reader.get(KEY);
        writer.update(KEY, () -> change(KEY));

        for (int i = 0; i < 32; i++) {
            writer.invalidate(NEIGHBOUR);
        }

        assertThat(reader.get(KEY)).isEqualTo("new");
        assertThat(reader.stats().droppedStripes()).isEqualTo(1);
    }

    @Test
    void restoredNotesProveNothing() throws Exception {
        reader.get(KEY);
        Value saved = shop.get(NOTES).orElseThrow().value();
        writer.update(KEY, () -> change(KEY));

        shop.delete(NOTES);
        shop.put(NOTES, saved);

        assertThat(reader.get(KEY)).isEqualTo("new");
    }

    @Test
    void aWriterReplacesAValueThatIsNoNotes() throws Exception {
        shop.put(NOTES, Value.of(new byte[] {-1, ' ', ' ', ' ', ':'}, ""));
        reader.get(KEY);
        writer.update(KEY, () -> change(KEY));
        assertThat(reader.get(KEY)).isEqualTo("new");

        writer.invalidate(NEIGHBOUR);

        assertThat(reader.getIfPresent(KEY)).isEqualTo("new");
    }

    @Test
    void notesProveThatAKeyWasNotWrittenSinceBeforeTheLease() {
        reader.get(KEY);
        long began = System.nanoTime();
        writer.invalidate(NEIGHBOUR);
        assertThat(reader.lookup(NEIGHBOURS.get(1)).isUnwrittenSince(began)).isTrue();
        assertThat(reader.lookup(NEIGHBOUR).isUnwrittenSince(began)).isFalse();
        assertThat(reader.lookup(NEIGHBOUR).isUnwrittenSince(System.nanoTime())).isTrue();
        assertThat(reader.lookup(KEY + 1).isUnwrittenSince(began))
                .as("a stripe whose notes it had not read")
                .isFalse();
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
