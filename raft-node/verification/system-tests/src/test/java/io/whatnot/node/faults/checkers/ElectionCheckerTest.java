package io.whatnot.node.faults.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Leaders that work at once are found, and no others. */
final class ElectionCheckerTest {
    private static List<String> violations(String... lines) {
        return Judged.of(new Losses(), Judged.NOTHING, lines).violations();
    }

    @Test
    void leadersInTurnPassEvenIfAPausedOneRecordsItsTermLate() {
        assertThat(violations("c2 400 l 0 300 390", "c3 500 l 0 410 490", "c1 900 l 0 100 200"))
                .isEmpty();
    }

    @Test
    void eachTermWithinAnotherIsFound() {
        assertThat(violations("c2 300 l 0 200 290", "c3 400 l 0 310 390", "c1 900 l 0 100 800"))
                .hasSize(2)
                .allMatch(words -> words.contains("one leader at a time") && words.contains("c1#0"));
    }
}
