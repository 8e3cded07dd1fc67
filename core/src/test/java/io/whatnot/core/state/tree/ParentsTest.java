package io.whatnot.core.state.tree;

import static io.whatnot.core.state.Answers.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.ElementCommand.Parents;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a write does about missing parents. */
class ParentsTest {
    private final Machine machine = new Machine();
    private final Client ann = machine.open("ann");
    private final Client bob = machine.open("bob");

    ParentsTest() {
        ann.raiseLevel(FeatureLevel.SIXTEENTH);
    }

    private static ElementCommand.Put put(String path, long ttlMillis, boolean ephemeral, Parents parents) {
        return new ElementCommand.Put(
                "n", AbsolutePath.parse(path), Value.of("x"), ttlMillis, ephemeral, Condition.NONE, 0, parents, false);
    }

    @Test
    void aWriteThatRequiresItsParentDoesNotBringItBack() {
        bob.put("/apps/a", "spec");
        assertThat(ann.send(put("/apps/a/status", 0, false, Parents.REQUIRED))).isInstanceOf(Result.Written.class);

        bob.deleteAll("/apps/a");

        assertThat(refused(ErrorCode.NO_SUCH_ELEMENT, ann.send(put("/apps/a/status", 0, false, Parents.REQUIRED)))
                        .message())
                .startsWith("/apps/a is not registered");
        assertThat(bob.get("/apps/a")).isEmpty();
    }

    @Test
    void temporaryParentsEndWithTheirLastChildHoweverThatEnds() {
        bob.register("/kept");
        ann.send(put("/kept/a/b/deleted", 0, false, Parents.TEMPORARY));
        ann.send(put("/kept/a/expired", 500, false, Parents.TEMPORARY));
        ann.send(put("/kept/c/ephemeral", 0, true, Parents.TEMPORARY));
        ann.send(put("/kept/d/pruned", 0, false, Parents.TEMPORARY));
        bob.prunePolicy("/kept/d/pruned", 1_000);

        bob.delete("/kept/a/b/deleted");
        assertThat(bob.get("/kept/a/b")).isEmpty();
        assertThat(bob.get("/kept/a")).isPresent();

        ann.close();
        machine.pass(2_000);
        assertThat(machine.state().elements().count("n"))
                .as("the root and /kept")
                .isEqualTo(2);
    }

    @Test
    void onlyAWriteWithTheSameOptionAndNoValueLeavesAParentTemporary() {
        for (String parent : List.of("/same", "/valued", "/registered")) {
            ann.send(put(parent + "/child", 0, false, Parents.TEMPORARY));
        }
        ann.send(new ElementCommand.Put(
                "n", AbsolutePath.parse("/same"), Value.NONE, 0, false, Condition.NONE, 0, Parents.TEMPORARY, false));
        ann.send(put("/valued", 0, false, Parents.TEMPORARY));
        ann.register("/registered");

        List.of("/same", "/valued", "/registered").forEach(parent -> ann.delete(parent + "/child"));

        assertThat(ann.get("/same")).isEmpty();
        assertThat(ann.read("/valued")).isEqualTo("x");
        assertThat(ann.get("/registered")).isPresent();
    }

    @Test
    void aLockOnAMissingParentStopsItsCreation() {
        bob.lock(Target.element("/a"));

        refused(ErrorCode.LOCKED, ann.send(put("/a/b", 0, false, Parents.TEMPORARY)));
    }

    @Test
    void theEndOfASessionSpreadsManyTemporaryParentsOverSeveralRevisions() {
        for (int i = 0; i < 1_000; i++) {
            ann.send(put("/" + i + "/x".repeat(29), 0, true, Parents.TEMPORARY));
        }

        machine.crowded();
        ann.close();

        assertThat(machine.state().elements().count("n")).isGreaterThan(19_000);
        for (int entry = 0; entry < 100; entry++) {
            machine.pass(1);
        }
        assertThat(machine.state().elements().count("n")).isOne();
    }
}
