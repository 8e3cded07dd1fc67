package io.whatnot.node.members.elastic.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.members.elastic.model.LostRowsModel.Accident;
import io.whatnot.node.members.elastic.model.LostRowsModel.Rule;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No accident of the store gives a lock two holders, and each rule is needed for that. */
class LostRowsModelTest {
    private static void assertTwoHolders(Accident accident, Set<Rule> without) {
        assertThat(new LostRowsModel(accident, without).explore().violation().map(State.Violation::promise))
                .contains(FenceModel.ONE_HOLDER);
    }

    @ParameterizedTest
    @EnumSource(Accident.class)
    void aLockHasOneHolder(Accident accident) {
        State.Result result = new LostRowsModel(accident, Set.of()).explore();

        assertThat(result.violation()).isEmpty();
        assertThat(result.hasGranted()).as("a new generation can begin").isTrue();
    }

    @ParameterizedTest
    @EnumSource(Accident.class)
    void itHasTwoWithoutAnyRule(Accident accident) {
        assertTwoHolders(accident, EnumSet.allOf(Rule.class));
    }

    @ParameterizedTest
    @EnumSource(Rule.class)
    void itHasTwoWithoutTheRule(Rule rule) {
        assertTwoHolders(rule.accident, Set.of(rule));
    }
}
