package io.whatnot.core.state.cost;

import static org.assertj.core.api.Assertions.assertThat;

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
 * I30: searches for patterns of clients whose cost grows faster than their number, or that make one entry long. It counts steps,
 * and not time. {@code -Dcost.minutes=30} searches for so long, and {@code -Dcost.print=true} prints all counts.
 */
class CostSearchTest {
    private static final ThreadLocal<Function<Object, String>> SEARCH =
            ThreadLocal.withInitial(CostSearchTest::counting);

    @SuppressWarnings("unchecked")
    private static Function<Object, String> counting() {
        try {
            return (Function<Object, String>)
                    new CountingLoader("io.whatnot.core.state.", name -> !name.contains(".cost."))
                            .loadClass(CostSearch.class.getName())
                            .getConstructor()
                            .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the counting copy can't be loaded", e);
        }
    }

    static Set<String> knownShapes() {
        return CostSearch.KNOWN.keySet();
    }

    @ParameterizedTest
    @MethodSource("knownShapes")
    void aKnownShapeIsCheap(String name) {
        assertThat(SEARCH.get().apply(name)).isNull();
    }

    @Test
    void noRandomShapeIsExpensive(TestInfo test) {
        int seeds = TestSize.of("cost.seeds", 60, 2_000);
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
