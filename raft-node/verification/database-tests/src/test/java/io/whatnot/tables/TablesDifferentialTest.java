package io.whatnot.tables;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Random programs get the same results with caches that follow their tables as without any cache. The properties {@code programs} and
 * {@code seed} choose them.
 */
final class TablesDifferentialTest {
    private static final int PROGRAMS = Integer.getInteger("programs", 300);
    private static final long SEED = Long.getLong("seed", 1);

    private static Side cached(int instances, String tablesOfMenus) {
        return new Side(
                "cached",
                instances,
                "whatnot.cache.enabled=true",
                "whatnot.cache.caches.roles.tables=role",
                "whatnot.cache.caches.menus.tables=" + tablesOfMenus,
                "whatnot.cache.caches.staff.tables=staff",
                "whatnot.cache.caches.pages.tables=role," + tablesOfMenus);
    }

    /** Returns the first program whose results differ, with both. */
    private static Optional<String> firstDifference(Side cached, int programs) {
        try (Side control = new Side("control", 1, "spring.cache.type=none")) {
            for (long seed = SEED; seed < SEED + programs; seed++) {
                new Program(control, seed).run();
                new Program(cached, seed).run();
                if (!cached.trace.equals(control.trace)) {
                    return Optional.of("program " + seed + " with caches:\n" + String.join("\n", cached.trace)
                            + "\nand without:\n" + String.join("\n", control.trace));
                }
                control.trace.clear();
                cached.trace.clear();
            }
            return Optional.empty();
        }
    }

    @Test
    void thereIsNoDifferenceAndEachCacheHasHits() {
        try (Side cached = cached(2, "menu,role_menu")) {
            assertThat(firstDifference(cached, PROGRAMS)).isEmpty();

            for (String cache : Portal.CACHES) {
                System.out.println(cache + ": " + cached.stats(cache));
                assertThat(cached.stats(cache).hitRate()).as(cache).isGreaterThan(0.4);
            }
        }
    }

    @Test
    void aTableThatIsLeftOffTheListMakesOne() {
        try (Side cached = cached(1, "role_menu")) {
            assertThat(firstDifference(cached, 300)).isPresent();
        }
    }
}
