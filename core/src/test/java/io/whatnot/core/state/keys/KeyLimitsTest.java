package io.whatnot.core.state.keys;

import static io.whatnot.core.state.Answers.done;
import static io.whatnot.core.state.Answers.refused;
import static io.whatnot.core.state.Answers.written;
import static io.whatnot.core.state.keys.KeyClient.all;
import static io.whatnot.core.state.keys.KeyClient.keyed;
import static io.whatnot.core.state.keys.KeyClient.ok;
import static io.whatnot.core.state.keys.KeyClient.one;
import static io.whatnot.core.state.keys.KeyClient.putting;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyComparison.Field;
import io.whatnot.core.model.KeyComparison.Relation;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Branch;
import io.whatnot.core.model.KeyOperation.Delete;
import io.whatnot.core.model.KeyOperation.Get;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.KeyResult.Problem;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.Limits;
import io.whatnot.core.state.Machine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The bounds of the history, of the state, and of one request. */
class KeyLimitsTest {
    private final Machine machine = new Machine().found(FeatureLevel.TWELFTH);
    private final KeyClient client = new KeyClient(machine, "");

    @BeforeEach
    void createTheNamespace() {
        ok(client.create());
    }

    private static String kibibytes(int count) {
        return "x".repeat(count << 10);
    }

    @Test
    void theHistoryDropsWholeRevisionsButNeverTheNewest() {
        done(machine.open("operator").set("keyHistoryBytesMax", 1 << 10));
        KeyOperation both = all(putting("a", kibibytes(1)), putting("b", kibibytes(1)));
        ok(client.write(both));
        ok(client.write(both));

        KeyHistory history = client.space().history();
        assertThat(history.oldestRevision()).isEqualTo(machine.revision());
        assertThat(history.size()).isEqualTo(2);
        ok(client.compact(machine.revision() - 1));
    }

    @Test
    void theHistoryGivesWayBeforeTheStateIsFull() {
        machine.with(Limits.STATE_BYTES.max(1 << 20));
        for (int i = 0; i < 30; i++) {
            ok(client.put("a", kibibytes(100)));
        }
        assertThat(machine.state().bytes()).isBetween(900L << 10, 1L << 20);
        written(machine.open("ann").in("other").put("/a", "1"));
    }

    @Test
    void aFullStateRefusesGrowthAndOneLargeDeleteEndsThat() {
        machine.with(Limits.STATE_BYTES.max(1 << 20));
        long lease = client.lease(10);
        long other = client.lease(10);
        ok(client.put("a", kibibytes(600)));
        ok(client.put("b", kibibytes(600)));

        assertThat(keyed(client.put("c", ""))).isEqualTo(Problem.NO_SPACE);
        assertThat(keyed(client.grant(0, 10))).isEqualTo(Problem.NO_SPACE);
        assertThat(keyed(client.keepAlive(lease))).isEqualTo(new KeyResult.Alive(lease, 10));
        ok(client.revoke(other));
        ok(client.compact(2));
        ok(client.delete(KeyRange.ALL));

        ok(client.put("c", ""));
    }

    @Test
    void aWriteWhoseAnswerIsTooLargeIsUndone() {
        ok(client.put("large", kibibytes(1_024)));
        List<KeyOperation> operations = new ArrayList<>(Collections.nCopies(8, Get.of(one("large"))));
        operations.add(0, putting("a", "1"));
        long bytes = machine.state().bytes();

        List<Result> results = machine.together(
                KeyClient.request(new KeyCommand.Write("n", "", putting("before", ""))),
                KeyClient.request(new KeyCommand.Write("n", "", new Branch(List.of(), operations, List.of()))),
                KeyClient.request(new KeyCommand.Write("n", "", new Delete(one("before"), true))));

        assertThat(refused(ErrorCode.RESOURCE_EXHAUSTED, results.get(1)).message())
                .contains("8388608 bytes", "nothing was written");
        assertThat(client.space().history().from(3))
                .toIterable()
                .extracting(change -> change.revision() + " " + change.key())
                .containsExactly("3 before", "4 before");
        assertThat(client.space().size()).isEqualTo(1);
        assertThat(machine.state().bytes()).isLessThan(bytes + 1_000);
        ok(client.read(new Branch(List.of(), operations.subList(1, 9), List.of())));
    }

    @Test
    void aRequestCannotGoThroughARangeThousandsOfTimes() {
        for (int i = 0; i < 300; i++) {
            ok(client.put("key" + i, ""));
        }
        KeyComparison exist = new KeyComparison(KeyRange.ALL, Field.VERSION, Relation.GREATER, 0, Value.NONE);
        Branch compares = new Branch(Collections.nCopies(64, exist), List.of(), List.of());
        Branch reads = new Branch(List.of(), Collections.nCopies(64, Get.of(KeyRange.ALL)), List.of());

        assertThat(refused(ErrorCode.RESOURCE_EXHAUSTED, client.write(all(times64(compares), putting("a", ""))))
                        .message())
                .contains("fewer or smaller ranges");
        assertThat(refused(ErrorCode.RESOURCE_EXHAUSTED, client.read(times64(reads)))
                        .message())
                .contains("give each range a limit");
        assertThat(client.space().size()).isEqualTo(300);
    }

    private static Branch times64(KeyOperation operation) {
        return new Branch(List.of(), Collections.nCopies(64, operation), List.of());
    }
}
