package io.whatnot.core.state.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.testing.Seeds;
import io.whatnot.core.testing.Steps;
import io.whatnot.core.testing.TestSize;
import io.whatnot.core.testing.WaitGraph;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Commands that have almost no steps for their searches, and the leader's search after each, against the naive graph. */
class CycleSearchTest {
    @Test
    void nothingIsForgottenAndNobodyOvertakesWithoutReason(TestInfo test) {
        Seeds.of(test).run(TestSize.of("wait.seeds", 500, 20_000), (seed, steps) -> {
            Situation situation = new Situation(new SplittableRandom(seed), steps);
            for (int i = 0; i < 120; i++) {
                situation.step();
                situation.resolve();
            }
        });
    }

    @Test
    void aResultThatIsAppliedAfterOtherChangesLetsNobodyOvertakeWithoutReason(TestInfo test) {
        AtomicInteger granted = new AtomicInteger();
        Seeds.of(test).run(TestSize.of("wait.seeds", 500, 20_000), (seed, steps) -> {
            SplittableRandom random = new SplittableRandom(seed);
            Situation situation = new Situation(random, steps);
            for (int i = 0; i < 40; i++) {
                var found = CycleSearch.search(situation.locks);
                for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
                    situation.step();
                }
                found.forEach(command -> situation.locks.forEachOvertaker(command, request -> {
                    granted.incrementAndGet();
                    situation.grantWaiting(request);
                }));
                if (found.stream().anyMatch(command -> !command.deadlocks().isEmpty())) {
                    situation.resolve();
                }
            }
        });
        assertThat(granted).hasPositiveValue();
    }

    private static final class Situation extends CrowdedLocks {
        Situation(SplittableRandom random, Steps steps) {
            super(random, steps, 3 + random.nextInt(12), 1 + random.nextInt(2), 10);
            locks.bound();
            locks.cutDeadlocksIn("n1", random.nextBoolean());
        }

        @Override
        void beginEntry() {
            locks.beginEntry();
            locks.countSteps(1_000_000);
        }

        @Override
        void ask(WaitingRequest asked) {
            Claim claim = Claim.of(asked);
            steps.add("asks: " + claim);
            if (!locks.rule().mustWait(asked)) {
                granting(claim);
                grant(claim);
            } else if (!locks.isWaiting(asked.owner())) {
                enqueue(asked);
            }
        }

        @Override
        void granting(Claim claim) {
            assertThat(graph().holdersInTheWay(claim)).isEmpty();
            for (Claim earlier : before(claim)) {
                assertThat(ownersThatItWaitsFor(earlier))
                        .as("%s passes %s", claim, earlier)
                        .contains(claim.owner());
            }
        }

        private List<Claim> before(Claim claim) {
            return waiting.stream()
                    .takeWhile(other -> !other.equals(claim))
                    .filter(other -> WaitGraph.conflict(other, claim))
                    .toList();
        }

        /** With every queue edge, also those of requests that may overtake. */
        private Set<Object> ownersThatItWaitsFor(Claim first) {
            Set<Object> owners = new HashSet<>();
            Deque<Claim> todo = new ArrayDeque<>(List.of(first));
            while (!todo.isEmpty()) {
                Claim one = todo.remove();
                Stream.concat(
                                held.values().stream().filter(lease -> WaitGraph.conflict(lease, one)),
                                before(one).stream())
                        .map(Claim::owner)
                        .filter(owners::add)
                        .forEach(owner -> waiting.stream()
                                .filter(next -> next.owner().equals(owner))
                                .forEach(todo::add));
            }
            return owners;
        }

        @Override
        void settled() {}

        void resolve() {
            for (var all = CycleSearch.search(locks); !all.isEmpty(); all = CycleSearch.search(locks)) {
                var found = all.get(0);
                steps.add(found);
                if (found.deadlocks().isEmpty()) {
                    int before = locks.waitingCount();
                    locks.forEachOvertaker(found, this::grantWaiting);
                    assertThat(locks.waitingCount()).isLessThan(before);
                    continue;
                }
                found.deadlocks().forEach(cycle -> {
                    assertThat(locks.waitsOf(cycle)).hasSize(cycle.size());
                    assertThat(cycle.requests()).doesNotHaveDuplicates().startsWith(Collections.max(cycle.requests()));
                });
                takeOutOfLine(Claim.of(Objects.requireNonNull(
                        locks.waitingAt(found.deadlocks().get(0).requests().get(0)))));
            }
            WaitGraph graph = graph();
            assertThat(graph.firstToGrant()).as("could be granted").isNull();
            assertThat(waiting).noneMatch(request -> graph.wouldDeadlock(request, locks::cutsDeadlocksIn));
        }
    }
}
