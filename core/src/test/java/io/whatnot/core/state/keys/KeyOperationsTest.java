package io.whatnot.core.state.keys;

import static io.whatnot.core.state.keys.KeyClient.all;
import static io.whatnot.core.state.keys.KeyClient.at;
import static io.whatnot.core.state.keys.KeyClient.found;
import static io.whatnot.core.state.keys.KeyClient.keyed;
import static io.whatnot.core.state.keys.KeyClient.ok;
import static io.whatnot.core.state.keys.KeyClient.one;
import static io.whatnot.core.state.keys.KeyClient.prefix;
import static io.whatnot.core.state.keys.KeyClient.putting;
import static io.whatnot.core.state.keys.KeyClient.when;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyComparison.Field;
import io.whatnot.core.model.KeyComparison.Relation;
import io.whatnot.core.model.KeyOperation.Bounds;
import io.whatnot.core.model.KeyOperation.Content;
import io.whatnot.core.model.KeyOperation.Delete;
import io.whatnot.core.model.KeyOperation.Get;
import io.whatnot.core.model.KeyOperation.Order;
import io.whatnot.core.model.KeyOperation.Put;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.KeyResult.Problem;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.Machine;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Examples of the rules for reads and writes of keys. */
class KeyOperationsTest {
    private final Machine machine = new Machine().found(FeatureLevel.TWELFTH);
    private final KeyClient client = new KeyClient(machine, "");

    @BeforeEach
    void createTheNamespace() {
        ok(client.create());
    }

    @Test
    void aWriteTakesOneRevisionIfItChangesAKey() {
        assertThat(machine.revision()).isEqualTo(1);
        assertThat(client.write(all(putting("a", "1"), putting("b", "1"))))
                .extracting("revision")
                .isEqualTo(2L);
        assertThat(client.put("a", "1")).isEqualTo(new Result.Keyed(3, new KeyResult.Stored(3, null)));
        assertThat(client.delete(one("c"))).isEqualTo(new Result.Keyed(3, new KeyResult.Deleted(3, 0, List.of())));
    }

    @Test
    void keysAreInByteOrderAndTheCountIgnoresLimitAndBounds() {
        List.of("/a/b", "/a-b", "/a", "/b").forEach(key -> ok(client.put(key, "")));

        KeyResult page = keyed(client.read(new Get(prefix("/a"), 0, 2, Order.BY_KEY, Content.ALL, Bounds.NONE)));
        KeyResult newest =
                keyed(client.read(new Get(prefix("/a"), 0, 2, Order.BY_KEY, Content.ALL, new Bounds(4, 0, 0, 0))));

        assertThat(found(page)).containsExactly("/a=", "/a-b=");
        assertThat(page).extracting("count", "more").containsExactly(3L, true);
        assertThat(found(newest)).containsExactly("/a=");
        assertThat(newest).extracting("count", "more").containsExactly(3L, false);
    }

    @Test
    void conditionsSeeTheKeysBeforeTheWriteAndOperationsSeeEarlierOnes() {
        KeyComparison isMissing = KeyComparison.of(Key.of("a"), Field.VERSION, Relation.EQUAL, 0);

        Result result = client.write(
                all(Get.of(one("a")), putting("a", "1"), when(isMissing, Get.of(one("a")), putting("b", "never"))));

        List<KeyResult> results = ((KeyResult.Branched) keyed(result)).results();
        assertThat(results.get(0)).isEqualTo(new KeyResult.Found(1, List.of(), 0, false));
        KeyResult inner = ((KeyResult.Branched) results.get(2)).results().get(0);
        assertThat(found(inner)).containsExactly("a=1");
        assertThat(inner).extracting("revision").isEqualTo(2L);
    }

    @Test
    void aMissingKeyHasNoValueThatCouldDiffer() {
        KeyComparison differs = new KeyComparison(one("a"), Field.VALUE, Relation.NOT_EQUAL, 0, Value.of("x"));
        ok(client.write(when(differs, putting("held", ""), putting("failed", ""))));
        assertThat(client.keys()).containsExactly("failed=");
    }

    @Test
    void aWriteWithAProblemChangesNothing() {
        Put first = putting("a", "1");
        assertThat(keyed(client.write(all(first, all(first))))).isEqualTo(Problem.DUPLICATE_KEY);
        assertThat(keyed(client.write(all(first, new Delete(KeyRange.ALL, false)))))
                .isEqualTo(Problem.DUPLICATE_KEY);
        assertThat(keyed(client.write(all(first, Put.of(Key.of("b"), Value.NONE, 7)))))
                .isEqualTo(Problem.NO_SUCH_LEASE);
        assertThat(keyed(client.write(all(first, at(2, KeyRange.ALL))))).isEqualTo(Problem.FUTURE_REVISION);
        assertThat(client.keys()).isEmpty();
        assertThat(machine.revision()).isEqualTo(1);
    }

    @Test
    void anOldRevisionCanBeReadUntilALaterOneIsCompacted() {
        ok(client.put("a", "1"));
        ok(client.put("a", "2"));
        ok(client.delete(one("a")));
        ok(client.compact(0));
        assertThat(found(keyed(client.read(at(2, KeyRange.ALL))))).containsExactly("a=1");

        ok(client.compact(3));

        assertThat(keyed(client.read(at(2, KeyRange.ALL)))).isEqualTo(Problem.COMPACTED);
        assertThat(found(keyed(client.read(at(3, KeyRange.ALL))))).containsExactly("a=2");
        assertThat(keyed(client.compact(3))).isEqualTo(Problem.COMPACTED);
        assertThat(keyed(client.compact(5))).isEqualTo(Problem.FUTURE_REVISION);
    }
}
