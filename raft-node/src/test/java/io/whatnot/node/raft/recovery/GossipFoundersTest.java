package io.whatnot.node.raft.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
    void ofTwoHalvesOfANetworkTheOneWithoutTheFirstSeedFoundsNothing() {
        assertThat(chosen("b:1", "c:1", "d:1", "e:1")).isEmpty();
        assertThat(chosen("c:1", "b:1", "d:1", "e:1")).isEmpty();
    }
}
