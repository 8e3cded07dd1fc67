package io.whatnot.core.engine.watch.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.state.cost.CountingLoader;
import io.whatnot.core.testing.Seeds;
import io.whatnot.core.testing.TestSize;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * I32: searches for crowds of watches whose cost grows faster than their size, or that delay a bystander. It counts steps and bytes,
 * and not time. {@code -Dcost.minutes=20} searches for so long, and {@code -Dcost.print=true} prints all counts.
 */
class CrowdSearchTest {
    private static final ThreadLocal<Function<Object, String>> SEARCH =
            ThreadLocal.withInitial(CrowdSearchTest::counting);

    @SuppressWarnings("unchecked")
    private static Function<Object, String> counting() {
        try {
            return (Function<Object, String>) new CountingLoader(
                            "io.whatnot.core.",
                            name -> name.matches(".*\\.(engine\\.watch|wire|protocol)\\.(?!cost\\.).*"))
                    .loadClass(CrowdSearch.class.getName())
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the counting copy can't be loaded", e);
        }
    }

    static Set<String> knownCrowds() {
        return CrowdSearch.KNOWN.keySet();
    }

    @ParameterizedTest
    @MethodSource("knownCrowds")
    void aKnownCrowdIsCheap(String name) {
        assertThat(SEARCH.get().apply(name)).isNull();
    }

    @Test
    void noRandomCrowdIsExpensive(TestInfo test) {
        int seeds = TestSize.of("cost.seeds", 8, 300);
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("cost.minutes", 0));
        List<String> findings = Collections.synchronizedList(new ArrayList<>());
        Seeds.of(test).runWhile(begun -> begun < seeds || System.nanoTime() - end < 0, (seed, steps) -> {
            String finding = SEARCH.get().apply(seed);
            if (finding != null) {
                findings.add("seed " + seed + ": " + finding);
                System.out.println("seed " + seed + ": " + finding);
            }
        });
        assertThat(findings).isEmpty();
    }
}
