package io.whatnot.node.members.elastic.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rules for a table's accidents keep their promises, and each is needed. */
class TableModelTest {
    @ParameterizedTest
    @EnumSource(TableModel.Accident.class)
    void noAccidentGivesASecondHolderOrAStranger(TableModel.Accident accident) {
        State.Result result = new TableModel(accident, null).explore();

        assertThat(result.violation()).isEmpty();
        assertThat(result.hasGranted()).as("a new generation can begin").isTrue();
    }

    @ParameterizedTest
    @EnumSource(TableModel.Rule.class)
    void aPromiseBreaksWithoutTheRule(TableModel.Rule rule) {
        String promise = switch (rule) {
            case LATE_WRITE_FAILS, PROOF_OF_DEATH -> FenceModel.ONE_SERVES;
            case LEADER_FINDS_NONCE, FRESH_NONCE -> TableModel.SAME_TABLE;
            case ONLY_SOLE_HOLDER, RECORD_BEFORE_SESSION, SOLE_AFTER_RECOVERY -> FenceModel.ONE_HOLDER;
        };

        assertThat(new TableModel(rule.accident, rule).explore().violation().map(State.Violation::promise))
                .contains(promise);
    }
}
