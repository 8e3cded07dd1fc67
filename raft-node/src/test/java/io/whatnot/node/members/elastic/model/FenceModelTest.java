package io.whatnot.node.members.elastic.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.members.elastic.model.FenceModel.Rule;
import io.whatnot.node.members.elastic.model.State.Violation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The rules of the fence keep its promises, and each is needed. {@code -Delastic.print} prints the counter-examples. */
class FenceModelTest {
    private static State.Result explore(FenceModel model) {
        State.Result result = model.explore();
        if (System.getProperty("elastic.print") != null) {
            System.out.println(model + ": " + result);
        }
        return result;
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "1, 3", "3, 1", "2, 0"})
    void noLeaderServesAfterATakeoverAndNoLeaseHasTwoHolders(int fenceOfA, int fenceOfB) {
        State.Result result = explore(new FenceModel(fenceOfA, fenceOfB, null));

        assertThat(result.violation()).isEmpty();
        assertThat(result.hasGranted()).as("a new generation can begin").isEqualTo(fenceOfB != 0);
    }

    @ParameterizedTest
    @EnumSource(Rule.class)
    void aPromiseBreaksWithoutTheRule(Rule rule) {
        FenceModel model = switch (rule) {
            case INHERIT_THE_AGE -> new FenceModel(3, 1, rule);
            case LONGEST_FENCE -> new FenceModel(1, 3, rule);
            case ALL_VOTERS_FENCED -> new FenceModel(2, 0, rule);
            default -> new FenceModel(2, 2, rule);
        };

        assertThat(explore(model).violation().map(Violation::promise))
                .contains(
                        rule == Rule.PROMISE_WITHIN_FENCE
                                        || rule == Rule.LATER_TIME
                                        || rule == Rule.FOLLOWER_KEEPS_THE_FENCE
                                ? FenceModel.ONE_HOLDER
                                : FenceModel.ONE_SERVES);
    }
}
