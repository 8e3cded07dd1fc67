package io.whatnot.node.faults.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What breaks C1 or C3 is objected to, and so is a run that did not test them; what cached leases may do is not. */
final class CachingJudgementTest {
    private final Losses losses = new Losses();

    private List<String> violations(String... lines) {
        return Judged.of(losses, Judged.NOTHING, lines).violations();
    }

    /** Two uses of one lease, of which the first lasts until then. */
    private List<String> twoUses(long firstUntil, String secondClient) {
        return violations(
                "c1 100 b 1 use Ex/a",
                "c1 110 g 1 5 3.1",
                "c1 120 k 1 ",
                secondClient + " 200 b 2 use Ex/a",
                secondClient + " 210 g 2 5 3.1",
                secondClient + " 220 k 2 ",
                "c1 " + firstUntil + " k 1 ");
    }

    @Test
    void usesInOneClientMayShareATokenButMustNotOverlap() {
        assertThat(twoUses(150, "c1")).isEmpty();
        assertThat(twoUses(250, "c1")).singleElement().asString().startsWith("C1, as I2 ");
        assertThat(twoUses(150, "c2")).singleElement().asString().startsWith("C1, as I4 ");
    }

    /** The second client is granted at 210; the first asks for its old lease then, and can't prove it afterwards. */
    private List<String> oldLeaseAskedFor(long nanos) {
        return violations(
                "c2 100 b 1 use Px/a", "c2 210 g 1 6 4.1", "c1 " + nanos + " b 1 use Es/a/x", "c1 300 g 1 5 3.1");
    }

    @Test
    void aUseThatBeginsAfterAConflictingGrantIsFoundWithoutAProof() {
        assertThat(oldLeaseAskedFor(220)).singleElement().asString().startsWith("C1 no use begins after");
        assertThat(oldLeaseAskedFor(50)).as("its thread may have been paused").isEmpty();
    }

    private List<String> nextUseReads(long revision) {
        return violations(
                "c1 100 b 1 use Ex/a",
                "c1 110 g 1 5 3.1",
                "c1 120 b 2 fenced /a 1",
                "c1 130 a 1 released",
                "c1 140 c 2 seen " + revision,
                "c1 150 a 2 ok 8 1");
    }

    @Test
    void theNextUseMissesAChangeOnlyInALossOfMemory() {
        assertThat(nextUseReads(8)).isEmpty();
        assertThat(nextUseReads(7)).singleElement().asString().startsWith("C1 a use begins only when");
        losses.add(135, 500);
        assertThat(nextUseReads(0)).isEmpty();
    }

    private List<String> changedAfterTheNextGrant(String kind) {
        return violations(
                "c1 100 b 1 use Ex/a",
                "c1 110 g 1 5 3.1",
                "c2 200 b 1 use Ex/a",
                "c2 210 g 1 6 4.1",
                "c1 300 b 2 " + kind + " /a 1",
                "c1 310 a 2 ok 8 1");
    }

    @Test
    void onlyAChangeThatNamesItsLeaseEndsWithIt() {
        assertThat(changedAfterTheNextGrant("owned")).isEmpty();
        assertThat(changedAfterTheNextGrant("fenced"))
                .singleElement()
                .asString()
                .startsWith("C1, as I3 ");
    }

    @Test
    void aDeadlockOfUsesThatStandsIsFound() {
        assertThat(violations(
                        "c1 100 b 1 nested Ex/a one",
                        "c1 110 g 1 5 3.1",
                        "c1 120 k 1 ",
                        "c1 130 b 2 nested Ex/b two",
                        "c1 140 g 2 6 3.2",
                        "c1 150 k 2 ",
                        "c1 200 b 3 nested Ex/b one",
                        "c1 210 q 3 waits",
                        "c1 220 b 4 nested Ex/a two",
                        "c1 230 q 4 waits",
                        "c1 4000000200 a 3 not LOCK_TIMEOUT",
                        "c1 4000000210 k 1 ",
                        "c1 4000000220 a 4 not LOCK_TIMEOUT",
                        "c1 4000000230 k 2 "))
                .singleElement()
                .asString()
                .startsWith("C3, as I7 no deadlock is missed");
    }

    @Test
    void aLongRunInWhichNothingWasCachedFails() {
        List<String> found = new ArrayList<>();
        CachingJudgement judgement = new CachingJudgement(losses, (rule, words) -> found.add(words));
        judgement.conclude(1_000);
        assertThat(found).isEmpty();
        judgement.conclude(100_000);
        assertThat(found).singleElement().asString().contains("hits", "recalls", "deadlocks", "updates");
    }
}
