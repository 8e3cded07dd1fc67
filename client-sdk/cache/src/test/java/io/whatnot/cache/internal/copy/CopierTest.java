package io.whatnot.cache.internal.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.esotericsoftware.kryo.kryo5.util.Util;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class CopierTest {
    private final Copier copier = new Copier(UnaryOperator.identity());

    record Pair(Object first, @Nullable Object second) {}

    record Defensive(List<Object> parts) {
        Defensive {
            parts = List.copyOf(parts);
        }
    }

    record Decorating(String name, List<String> tags) {
        Decorating {
            name = "Dr " + name;
        }
    }

    /** It has no constructor without parameters, and is not Serializable. */
    static class Bean {
        Object part;
        transient Object derived;

        Bean(Object part, Object derived) {
            this.part = part;
            this.derived = derived;
        }
    }

    static final class Member {
        Set<Member> colleagues = new HashSet<>();
        String name = "";

        @Override
        public boolean equals(Object other) {
            return other instanceof Member member && Objects.equals(name, member.name);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(name);
        }
    }

    @SuppressWarnings("serial")
    static final class Page extends ArrayList<String> {
        long total;
    }

    static Stream<Object> immutables() {
        return Stream.of(
                "text",
                1L,
                new BigDecimal("1.50"),
                ZonedDateTime.parse("2027-01-01T00:00+01:00[Europe/Paris]"),
                TimeUnit.DAYS,
                Optional.of(List.of(new Pair(Map.of("a", Set.of(1)), null))),
                Stream.of(1, null).toList(),
                Collections.emptyList());
    }

    @ParameterizedTest
    @MethodSource("immutables")
    void whatNobodyCanChangeIsShared(Object value) {
        assertThat(Immutables.isDeeplyImmutable(value)).isTrue();
        for (Object around : List.of(
                new Pair(value, new int[1]),
                List.of(value, new Bean(1, 2)),
                Collections.unmodifiableList(new ArrayList<>(List.of(value))))) {
            assertThat(Immutables.isDeeplyImmutable(around)).isFalse();
        }
    }

    @Test
    void aCopyOfARandomValueEqualsItAndSharesNothingThatCanChange() {
        for (int seed = 0; seed < 2_000; seed++) {
            List<Runnable> changes = new ArrayList<>();
            Object value = valueOf(new SplittableRandom(seed), 4, changes);
            String before = show(value);
            Object kept = Immutables.isDeeplyImmutable(value) ? value : copier.copy(copier.copy(value));
            changes.forEach(Runnable::run);
            assertThat(show(kept)).as("seed %d", seed).isEqualTo(before);
        }
    }

    /** @param changes gets a change of each part that has one */
    private static Object valueOf(SplittableRandom random, int depth, List<Runnable> changes) {
        if (depth == 0) {
            Timestamp time = new Timestamp(0);
            time.setNanos(random.nextInt(1_000_000_000));
            byte[] bytes = {1};
            EnumSet<TimeUnit> units = EnumSet.of(TimeUnit.DAYS);
            changes.addAll(List.of(() -> time.setNanos(0), () -> bytes[0]++, units::clear));
            return List.of(time, bytes, units, "text", random.nextLong(), LocalDate.EPOCH)
                    .get(random.nextInt(6));
        }
        Object first = valueOf(random, depth - 1, changes);
        Object second = valueOf(random, random.nextInt(depth), changes);
        List<Object> list = new ArrayList<>(List.of(first, second));
        Map<String, Object> map =
                random.nextBoolean() ? new HashMap<>(1_000) : new TreeMap<>(Comparator.reverseOrder());
        map.putAll(Map.of("first", first, "second", second));
        Set<Object> set = new LinkedHashSet<>(List.of("a", new Bean(first, 1)));
        Object[] array = {first, null, second};
        Bean bean = new Bean(first, second);
        EnumMap<TimeUnit, Object> byUnit = new EnumMap<>(Map.of(TimeUnit.DAYS, first));
        changes.addAll(List.of(
                () -> list.set(0, 0),
                map::clear,
                set::clear,
                () -> array[0] = 0,
                () -> bean.derived = 0,
                byUnit::clear));
        List<Object> all = List.of(
                list,
                map,
                set,
                array,
                bean,
                byUnit,
                new Pair(first, second),
                new Pair(first, first),
                new Defensive(list),
                Optional.of(first),
                List.of(first, second),
                Map.of("key", first),
                Arrays.asList(array),
                Collections.singletonList(first),
                list.subList(0, 1),
                map.values(),
                Collections.unmodifiableList(list),
                Collections.unmodifiableMap(map),
                Collections.unmodifiableSet(set));
        return all.get(random.nextInt(all.size()));
    }

    private static String show(Object value) {
        return switch (value) {
            case Collection<?> parts ->
                (value instanceof Set ? "set" : "")
                        + parts.stream().map(CopierTest::show).toList();
            case Map<?, ?> map -> "map" + show(map.keySet()) + show(map.values());
            case Object[] parts -> "array" + show(Arrays.asList(parts));
            case Bean bean -> "bean" + show(List.of(bean.part, bean.derived));
            case Pair pair -> "pair" + show(List.of(pair.first, pair.second));
            case Defensive defensive -> "defensive" + show(defensive.parts);
            case Optional<?> optional -> "optional " + show(optional.get());
            case byte[] bytes -> Arrays.toString(bytes);
            case null, default -> String.valueOf(value);
        };
    }

    @Test
    void aSetInACycleFindsItsElements() {
        Member anna = new Member();
        anna.name = "anna";
        anna.colleagues.add(anna);
        Member copy = (Member) copier.copy(anna);
        assertThat(copy.colleagues.contains(copy)).isTrue();
        assertThat(copy.colleagues.iterator().next()).isSameAs(copy).isNotSameAs(anna);
    }

    @Test
    void aViewComparesAsTheMapBehindIt() {
        Map<String, int[]> headers = new TreeMap<>(Comparator.comparing(String::strip));
        headers.put("Accept", new int[1]);
        assertThat(((Map<?, ?>) copier.copy(Collections.unmodifiableMap(headers))).get(" Accept "))
                .isNotNull();
        assertThat(((Set<?>) copier.copy(Collections.synchronizedSet(headers.keySet()))).contains(" Accept "))
                .isTrue();
    }

    @Test
    void aDescendingOrSequencedViewKeepsItsInterfacesAndItsOrder() {
        TreeSet<Integer> set = new TreeSet<>(List.of(1, 2, 3));
        TreeMap<Integer, int[]> map = new TreeMap<>(Map.of(1, new int[1], 2, new int[1]));
        for (Object view : List.of(
                set.descendingSet(),
                set.descendingSet().headSet(1),
                map.descendingMap(),
                map.descendingKeySet(),
                Collections.unmodifiableSortedMap(map.reversed()),
                new LinkedHashSet<>(set).reversed(),
                new LinkedHashMap<>(map).reversed(),
                new LinkedHashMap<>(map).sequencedKeySet(),
                Collections.unmodifiableSequencedSet(new LinkedHashSet<>(set)),
                Collections.unmodifiableSequencedMap(new LinkedHashMap<>(map)))) {
            Object copy = copier.copy(view);
            for (Class<?> kind : List.of(SortedSet.class, SequencedSet.class, SortedMap.class, SequencedMap.class)) {
                assertThat(kind.isInstance(copy) || !kind.isInstance(view))
                        .as("%s as a %s", view.getClass(), kind)
                        .isTrue();
            }
            assertThat(keysOf(copy)).isEqualTo(keysOf(view));
        }
    }

    private static List<?> keysOf(Object container) {
        return List.copyOf(container instanceof Map<?, ?> map ? map.keySet() : (Set<?>) container);
    }

    static final class Status {
        static final Status OPEN = new Status();
        static final Bean UNSET = new Bean(0, 0);

        Object label = UNSET;
    }

    @Test
    void aConstantStaysItself() {
        assertThat(((Bean) copier.copy(new Bean(Status.OPEN, 1))).part).isSameAs(Status.OPEN);
        assertThat(((Status) new Copier(UnaryOperator.identity()).copy(new Status())).label)
                .isSameAs(Status.UNSET);
    }

    @Test
    void itNeedsNoUnsafe() {
        assertThat(copier.copy(new Bean(Map.entry(1, 2), 1))).hasFieldOrPropertyWithValue("part", Map.entry(1, 2));
        assertThat(Util.isUnsafeAvailable()).isFalse();
        assertThat(System.getProperty("kryo.unsafe")).isNull();
    }

    @Test
    void aReadOnlyCollectionStaysSo() {
        List<?> copy = (List<?>) copier.copy(List.of(new Bean(1, 2)));
        assertThatThrownBy(copy::clear).isInstanceOf(UnsupportedOperationException.class);
    }

    static Stream<Object> uncopiable() {
        Bean chain = new Bean(1, 1);
        for (int i = 0; i < 100_000; i++) {
            chain = new Bean(chain, 1);
        }
        int[] captured = {1};
        Supplier<int[]> lambda = () -> captured;
        return Stream.of(
                new Page(),
                new AtomicInteger(),
                Thread.currentThread(),
                Collections.newSetFromMap(new IdentityHashMap<>()),
                chain,
                lambda,
                new Decorating("Who", new ArrayList<>()),
                new IdentityHashMap<>());
    }

    @ParameterizedTest
    @MethodSource("uncopiable")
    void whatACopyWouldChangeIsRefused(Object part) {
        assertThatThrownBy(() -> copier.copy(new Bean(part, 1))).isInstanceOf(Copier.Refusal.class);
        assertThat(copier.copy(new Bean(1, 2))).hasFieldOrPropertyWithValue("derived", 2);
    }
}
