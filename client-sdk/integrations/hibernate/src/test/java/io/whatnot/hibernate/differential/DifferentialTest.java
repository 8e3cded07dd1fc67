package io.whatnot.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.hibernate.differential.model.NotStored;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random programs get the same results and errors, and leave the same rows, with and without the cache.
 *
 * <p>It finds a difference if a {@code Refusal} is switched off, except for these. {@code KnownFaultsTest} and the tests of loads and
 * transactions have examples of them: BATCHED_REFERENCE, REFERENCE_TO_TENANT, CHANGED_COLLECTION, EMPTY_SUBSELECT, HISTORY, WRITING_QUERY,
 * CHANGING_QUERY, and those of the connection. UNCACHED_ELEMENTS only saves statements, and with an UNKNOWN_ARGUMENT there is no key.
 *
 * <p>{@code -Dseconds} makes each variant run for so long, and {@code -Dseed} is the first seed. {@code -Dfamily} and {@code -Dvariant}
 * choose one. {@code -Ddatabase.url} names a server in place of H2. {@code -Ddifferential.traces=true} prints all exceptions.
 */
final class DifferentialTest {
    private static final long FIRST_SEED = Long.getLong("seed", 1);
    private static final Duration TIME = Duration.ofSeconds(Long.getLong("seconds", 0));
    private static final String FAMILY = System.getProperty("family", "");

    private static final int DIFFERENCES_MAX = 40;
    private static final double EXCUSED_SHARE_MAX = 0.01;
    private static final int HIBERNATE =
            org.hibernate.Version.getVersionString().charAt(0) - '0';

    static Stream<Variant> variants() {
        return Stream.of(Variant.values())
                .filter(variant -> variant.name().matches(System.getProperty("variant", ".*")));
    }

    /** A short run gives each family to one variant, and the next seed to the next. */
    private static boolean isChosen(Family family, Variant variant) {
        if (!FAMILY.isEmpty()) {
            return family.name().matches(FAMILY);
        }
        return !TIME.isZero()
                || Math.floorMod(family.name().hashCode() + FIRST_SEED, Variant.values().length) == variant.number;
    }

    @ParameterizedTest
    @MethodSource("variants")
    void theCacheChangesNothingButTheSpeed(Variant variant) {
        try (Comparison comparison = new Comparison(variant, family -> isChosen(family, variant))) {
            List<Family> families = comparison.families;
            List<String> differences = new ArrayList<>();
            long start = System.nanoTime();
            long seed = FIRST_SEED;
            do {
                for (Family family : families) {
                    String repeat = "-Dvariant=%s -Dfamily=%s -Dseed=%d%n".formatted(variant, family.name(), seed);
                    comparison
                            .check(family, Programs.of(seed * 10 + variant.number, family))
                            .ifPresent(found -> differences.add(repeat + found));
                }
                seed++;
            } while (System.nanoTime() - start < TIME.toNanos() && differences.size() < DIFFERENCES_MAX);
            System.out.printf(
                    "%s: seeds %d to %d of %d families, %.3f %% of visits excused%n",
                    variant, FIRST_SEED, seed - 1, families.size(), 100 * comparison.excusedShare());

            assertThat(differences)
                    .withFailMessage(() -> String.join("\n", differences))
                    .isEmpty();
            assertThat(comparison.excusedShare())
                    .as("the share of visits with a difference that Hibernate causes")
                    .isLessThan(EXCUSED_SHARE_MAX);
            assertThat(families.stream().flatMap(family -> surprises(comparison, family)))
                    .isEmpty();
        }
    }

    /** A cache that stores nothing would pass all comparisons. So this finds what has no hits, or has some but should not. */
    private static Stream<String> surprises(Comparison comparison, Family family) {
        List<Statistics> counts = comparison.cached.instances().stream()
                .map(SessionFactory::getStatistics)
                .toList();
        List<String> found = new ArrayList<>();
        if (family.equals(comparison.families.get(0))) {
            check("the query cache", Object.class, counts, Statistics::getQueryCacheHitCount, found);
        }
        for (Class<?> type : family.types()) {
            String name = type.getName();
            if (!family.types().contains(type.getSuperclass())) {
                check(name, type, counts, each -> each.getEntityStatistics(name).getCacheHitCount(), found);
            }
            for (Field field : Beans.fields(type)) {
                String role = name + "." + field.getName();
                if (List.of(counts.get(0).getCollectionRoleNames()).contains(role)) {
                    check(
                            role,
                            field,
                            counts,
                            each -> each.getCollectionStatistics(role).getCacheHitCount(),
                            found);
                }
            }
            if (type.isAnnotationPresent(NaturalIdCache.class)) {
                check(
                        "the natural id of " + name,
                        type,
                        counts,
                        each -> each.getNaturalIdStatistics(name).getCacheHitCount(),
                        found);
            }
        }
        return found.stream();
    }

    private static void check(
            String name,
            AnnotatedElement mapping,
            List<Statistics> counts,
            ToLongFunction<Statistics> hits,
            List<String> found) {
        long sum = counts.stream().mapToLong(hits).sum();
        NotStored refused = mapping.getAnnotation(NotStored.class);
        if ((sum > 0) == (refused != null && refused.since() <= HIBERNATE)) {
            found.add(name + " has " + sum + " hits");
        }
    }
}
