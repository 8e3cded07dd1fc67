package io.whatnot.node.members.fixed.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Who founds a cluster where nobody was told all the nodes. */
final class GossipFoundersTest {
    private static final List<String> SEEDS = List.of("a:1", "b:1");

    private static List<String> chosen(String self, String... others) {
        return new GossipFounders(self, SEEDS, 3, () -> List.of(others)).chosenFrom(List.of(others));
    }

    @Test
    void theFirstSeedFoundsItWithAsManyAsAreToVote() {
        assertThat(chosen("a:1", "b:1", "c:1", "d:1")).containsExactly("a:1", "b:1", "c:1");
    }

    @Test
    void theFirstSeedWaitsUntilThereAreEnough() {
        assertThat(chosen("a:1", "b:1")).isEmpty();
    }

    @Test
    void theLogSaysThatAFirstSeedWhichIsNoNodesEndpointFoundsNothing() {
        List<String> others = List.of("b:1", "c:1");
        assertThat(new GossipFounders("a:1", List.of("shop.internal:1"), 3, () -> others).waitingFor(others, Set.of()))
                .contains("None of these nodes has the endpoint shop.internal:1", "a name for several addresses");
        assertThat(new GossipFounders("a:1", List.of("b:1"), 5, () -> others).waitingFor(others, Set.of()))
                .doesNotContain("several addresses");
    }

    @Test
    void theFirstSeedPassesOverANameOfItselfButNeverOverASilentSeed() {
        Founders founders = new GossipFounders("a:1", SEEDS, 2, List::of);
        for (int i = 0; i < 1_000; i++) {
            assertThat(founders.others()).containsExactly("b:1");
            assertThat(founders.chosenFrom(founders.others())).isEmpty();
            founders.unanswered("b:1");
        }
        assertThat(founders.waitingFor(founders.others(), Set.of())).contains("do not answer: [b:1]");
        for (int i = 0; i < GossipFounders.OWN_ANSWERS_MAX; i++) {
            assertThat(founders.others()).containsExactly("b:1");
            founders.answeredItself("b:1");
        }
        assertThat(founders.others()).isEmpty();
    }

    @Test
    void ofTwoHalvesOfANetworkTheOneWithoutTheFirstSeedFoundsNothing() {
        assertThat(chosen("b:1", "c:1", "d:1", "e:1")).isEmpty();
        assertThat(chosen("c:1", "b:1", "d:1", "e:1")).isEmpty();
    }
}
