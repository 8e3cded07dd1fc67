package io.whatnot.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.cli.etcd.Copy.Copied;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRange;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The copy between two stores in memory. scripts/checks/etcd-clients has it with a real etcd. */
final class CopyTest {
    private final MemoryStore source = new MemoryStore();
    private final MemoryStore target = new MemoryStore();

    @Test
    void keysValuesAndLeasesArriveAsTheyAre() throws IOException {
        fill(300);
        source.ttls.putAll(Map.of(-7L, 60L, 8L, 5L));
        source.put(Key.FIRST, new byte[0], -7);
        source.put(Key.wrap(new byte[] {-1, -1}), new byte[] {0, -128}, -7);

        assertThat(copy("")).isEqualTo(new Copied(303, 302, 300 * 8 + 5, 1, 0, Optional.empty()));

        assertThat(target.contents()).isEqualTo(source.contents());
        assertThat(target.ttls).isEqualTo(Map.of(-7L, 60L));
    }

    @Test
    void onlyWhatDiffersBelowThePrefixIsChanged() throws IOException {
        source.put("/a/changed", "new", 0);
        source.put("/a/equal", "same", 0);
        source.put("/b", "not copied", 0);
        target.put("/a/changed", "old", 0);
        target.put("/a/equal", "same", 0);
        target.put("/a/extra", "deleted", 0);
        target.put("/a0", "kept", 0);

        copy("/a/");

        assertThat(target.written).containsExactly(Key.of("/a/changed"));
        assertThat(target.contents())
                .extracting(entry -> entry.key().toString())
                .containsExactly("/a/changed", "/a/equal", "/a0");
    }

    @Test
    void largeValuesAfterManySmallOnesFitIntoPagesAndRequests() throws IOException {
        fill(300);
        byte[] large = new byte[1_400_000];
        for (int i = 0; i < 14; i++) {
            source.put(Key.of("/large/" + i), large, 0);
        }

        assertThat(copy("").keys()).isEqualTo(314);
    }

    @Test
    void aValueThatIsTooLargeIsNamed() {
        fill(3);
        source.put(Key.of("/huge"), new byte[2 << 20], 0);

        assertThatThrownBy(() -> copy("")).hasMessageStartingWith("key /huge has 2097157 bytes");
    }

    @Test
    void aBrokenCopyIsContinued() throws IOException {
        fill(300);
        target.beforeWrite = request -> {
            if (request == 2) {
                throw new IOException("broken");
            }
        };
        assertThatThrownBy(() -> copy("")).hasMessage("broken");

        copy("");

        assertThat(target.contents()).isEqualTo(source.contents());
        assertThat(target.written).hasSize(300);
    }

    @Test
    void afterACompactionTheNewestRevisionIsCopied() throws IOException {
        fill(300);
        target.beforeWrite = request -> {
            if (request == 1) {
                source.delete("/k/1000");
                source.put("/k/1001", "changed", 0);
                source.compact();
            }
        };

        assertThat(copy("")).extracting(Copied::revision, Copied::sourceChange).containsExactly(303L, Optional.empty());

        assertThat(target.contents()).isEqualTo(source.contents());
    }

    @Test
    void endlessCompactionsEndTheCopy() {
        fill(3);
        source.beforePage = request -> source.compact();

        assertThatThrownBy(() -> copy(""))
                .hasMessageContaining("compacted the revision that was being copied, 5 times");
    }

    @Test
    void laterChangesOfTheSourceAreReportedAndNotCopied() throws IOException {
        fill(300);
        var before = source.contents();
        target.beforeWrite = request -> source.put("/k/1299", "late", 0);

        assertThat(copy("").sourceChange()).contains("key /k/1299 was written at revision 304");
        assertThat(target.contents()).isEqualTo(before);

        target.beforeWrite = request -> source.delete("/k/1000");
        assertThat(copy("").sourceChange()).contains("a key was deleted");
    }

    @Test
    void changesOutsideThePrefixAndEndsOfLeasesAreNoChange() throws IOException {
        source.ttls.put(1L, 60L);
        source.put("/a/event", "x", 1);
        target.beforeWrite = request -> {
            source.put("/b", "x", 0);
            source.expire(1);
        };

        assertThat(copy("/a/").sourceChange()).isEmpty();
    }

    @Test
    void aLeaseThatEndsOnEitherSideTakesAllItsKeys() throws IOException {
        fill(300);
        source.ttls.putAll(Map.of(1L, 2L, 2L, 2L));
        source.put("/a", "written, then expired in the target", 1);
        source.put("/y", "refused by the target", 1);
        source.put("/z", "expired in the source", 2);
        target.put("/y", "old", 0);
        target.put("/z", "old", 0);
        target.beforeWrite = request -> {
            if (request == 2) {
                target.expire(1);
                source.expire(2);
            }
        };

        assertThat(copy("")).extracting(Copied::keys, Copied::expired).containsExactly(300L, 3L);
        assertThat(target.contents()).hasSize(300);
    }

    @Test
    void aWriteOfAnotherClientOfTheTargetFailsTheComparison() {
        fill(300);
        target.beforeWrite = request -> target.put("/k/1000", "other", 0);

        assertThatThrownBy(() -> copy("")).hasMessageContaining("key /k/1000 in the target differs from the source");
    }

    private void fill(int count) {
        for (int i = 0; i < count; i++) {
            source.put("/k/" + (1000 + i), "v", 0);
        }
    }

    private Copied copy(String prefix) throws IOException {
        return new Copy(source, target, KeyRange.withPrefix(Key.of(prefix)), keys -> {}).run();
    }
}
