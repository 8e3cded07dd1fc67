package io.whatnot.core.state;

import static io.whatnot.core.state.Answers.done;
import static io.whatnot.core.state.Answers.granted;
import static io.whatnot.core.state.Answers.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.image.ImageReader;
import io.whatnot.core.state.image.ImageWriter;
import io.whatnot.core.state.queries.Outcomes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** From feature level 12 on, the text of a refusal is no part of the state. */
class RefusalTextsTest {
    private static final String TERSE = "no";
    private static final String WORDY = "a much better message. ".repeat(60);

    /** A replica whose software has its own words for a stored answer and a stored ending. */
    private static final class Replica {
        final Machine machine = new Machine().with(Limits.ANSWER_BYTES.max(1_000));
        final Client ann;

        Replica(int level, String words) {
            ann = machine.found(level).open("ann");
            machine.open("bob").createNamespace();
            machine.plant(state -> {
                state.sessions.keep(unacknowledged(ann, 1), new Refused(ErrorCode.NO_SUCH_ELEMENT, words));
                state.sessions.noteEnd(ann.session(), 2, new Refused(ErrorCode.LOCK_TIMEOUT, words));
            });
        }

        /** The codes of further refusals, which soon fill the room for the session's answers. */
        List<ErrorCode> decisions() {
            List<ErrorCode> codes = new ArrayList<>();
            for (long sequence = 3; sequence < 12; sequence++) {
                codes.add(((Refused) machine.send(unacknowledged(ann, sequence))).code());
            }
            return codes;
        }
    }

    @Test
    void replicasThatDifferOnlyInWordsHaveEqualImagesAndDecideAlike() throws IOException {
        assertAlike(new Replica(FeatureLevel.TWELFTH, TERSE), new Replica(FeatureLevel.TWELFTH, WORDY));
    }

    @Test
    void belowTheLevelTheWordsCount() throws IOException {
        Replica terse = new Replica(FeatureLevel.STRICTER_ACCESS, TERSE);
        Replica wordy = new Replica(FeatureLevel.STRICTER_ACCESS, WORDY);

        assertThat(image(terse.machine)).isNotEqualTo(image(wordy.machine));
        assertThat(terse.decisions()).isNotEqualTo(wordy.decisions());
    }

    @Test
    void raisingTheLevelLeavesOutTheTextsOfEarlierAnswers() throws IOException {
        Replica terse = new Replica(FeatureLevel.STRICTER_ACCESS, TERSE);
        Replica wordy = new Replica(FeatureLevel.STRICTER_ACCESS, WORDY);
        done(terse.machine.open("operator").raiseLevel(FeatureLevel.TWELFTH));
        done(wordy.machine.open("operator").raiseLevel(FeatureLevel.TWELFTH));

        assertAlike(terse, wordy);
    }

    @Test
    void settingTheFirstLevelLeavesOutTheTextsOfEarlierAnswers() throws IOException {
        Replica terse = new Replica(0, TERSE);
        Replica wordy = new Replica(0, WORDY);
        terse.machine.found(FeatureLevel.TWELFTH);
        wordy.machine.found(FeatureLevel.TWELFTH);

        assertAlike(terse, wordy);
    }

    @Test
    void aRestoredReplicaDecidesLikeOneThatHasTheTexts() throws IOException {
        Replica original = new Replica(FeatureLevel.TWELFTH, WORDY);
        Replica restored = new Replica(FeatureLevel.TWELFTH, WORDY);
        restore(restored.machine);

        assertAlike(original, restored);
    }

    @Test
    void aClientGetsTheSameTextAsBelowTheLevelAlsoWhenItAsksAgain() {
        Machine below = new Machine().found(FeatureLevel.STRICTER_ACCESS);
        Result expected = below.send(unacknowledged(below.open("ann"), 1));
        Machine machine = new Machine().found(FeatureLevel.TWELFTH);
        Request request = unacknowledged(machine.open("ann"), 1);

        assertThat(machine.send(request)).isEqualTo(expected);
        assertThat(machine.send(request)).isEqualTo(expected);
    }

    @Test
    void aLongTextIsSentWholeAndKeptWithoutItsMiddle() {
        Machine machine = new Machine().found(FeatureLevel.TWELFTH);
        Client ann = machine.open("ann");
        ann.createNamespace();
        String path = ("/" + "\uD83D\uDE00".repeat(60)).repeat(15);
        Request request = ann.request(delete(path));

        String first = refused(ErrorCode.NO_SUCH_ELEMENT, machine.send(request)).message();
        String again = refused(ErrorCode.NO_SUCH_ELEMENT, machine.send(request)).message();

        assertThat(first).contains(path);
        assertThat(again.codePoints().boxed())
                .hasSizeLessThanOrEqualTo(500)
                .noneMatch(each -> Character.getType(each) == Character.SURROGATE);
        assertThat(again).startsWith(first.substring(0, 100)).endsWith(first.substring(first.length() - 100));
    }

    @Test
    void aRestoredReplicaExplainsAStoredRefusalByItsCodeAndDetails() throws IOException {
        Machine machine = new Machine().found(FeatureLevel.TWELFTH);
        Client ann = machine.open("ann");
        LeaseId lease = granted(ann.lockFor(1_000, Target.element("/l"))).id();
        machine.pass(2_000);
        Request request = ann.request(delete("/missing"));
        Refused first = refused(ErrorCode.NO_SUCH_ELEMENT, machine.send(request));

        restore(machine);

        Refused again = refused(ErrorCode.NO_SUCH_ELEMENT, machine.send(request));
        assertThat(again.detail()).isEqualTo(first.detail());
        assertThat(again.message()).contains(ErrorCode.NO_SUCH_ELEMENT.meaning(), ErrorCode.NO_SUCH_ELEMENT.remedy());
        Refused lost = refused(ErrorCode.LEASE_LOST, ann.renew(lease));
        assertThat(lost.message()).contains("EXPIRED", ErrorCode.LEASE_LOST.remedy());
        assertThat(Outcomes.of(machine.state(), ann.session())).containsExactly(new Applied.Push(lease, lost));
    }

    private static void assertAlike(Replica one, Replica other) throws IOException {
        assertThat(image(one.machine)).isEqualTo(image(other.machine));
        assertThat(one.machine.state().bytes()).isEqualTo(other.machine.state().bytes());
        assertThat(one.decisions())
                .isEqualTo(other.decisions())
                .startsWith(ErrorCode.NO_SUCH_ELEMENT)
                .endsWith(ErrorCode.RESOURCE_EXHAUSTED);
        assertThat(image(one.machine)).isEqualTo(image(other.machine));

        for (Replica each : List.of(one, other)) {
            each.machine.send(each.ann.request(20, 20, List.of(2L), delete("/a")));
        }
        assertThat(one.machine.state().bytes()).isEqualTo(other.machine.state().bytes());
    }

    /** A request that is refused, and acknowledges no earlier answer. */
    private static Request unacknowledged(Client client, long sequence) {
        return client.request(sequence, 1, List.of(), delete("/missing"));
    }

    private static ElementCommand delete(String path) {
        return new ElementCommand.Delete("n", AbsolutePath.parse(path), false, ElementCommand.Condition.NONE, 0);
    }

    private static void restore(Machine machine) throws IOException {
        machine.fallBackTo(ImageReader.read(new ByteArrayInputStream(image(machine))));
    }

    private static byte[] image(Machine machine) throws IOException {
        ByteArrayOutputStream image = new ByteArrayOutputStream();
        ImageWriter.write(machine.state(), image);
        return image.toByteArray();
    }
}
