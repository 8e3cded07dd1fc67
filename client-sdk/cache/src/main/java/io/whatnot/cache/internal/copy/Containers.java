package io.whatnot.cache.internal.copy;

import java.lang.reflect.Modifier;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Copies the JDK's collections and maps through their interfaces, because it does not show their fields. A copy keeps the order. That of a
 * class which no caller can name, such as a view, is a usual collection of the same kind.
 */
final class Containers {
    @SuppressWarnings("JdkObsolete") // a copy has the class of its original
    private static final Map<Class<?>, Supplier<Collection<@Nullable Object>>> COLLECTIONS = Map.of(
            ArrayList.class, ArrayList::new,
            LinkedList.class, LinkedList::new,
            ArrayDeque.class, ArrayDeque::new,
            Vector.class, Vector::new,
            CopyOnWriteArrayList.class, CopyOnWriteArrayList::new,
            HashSet.class, LinkedHashSet::new,
            LinkedHashSet.class, LinkedHashSet::new);

    private static final Map<Class<?>, Supplier<Map<@Nullable Object, @Nullable Object>>> MAPS = Map.of(
            HashMap.class, LinkedHashMap::new,
            LinkedHashMap.class, LinkedHashMap::new,
            ConcurrentHashMap.class, ConcurrentHashMap::new);

    private static final List<Class<?>> KINDS = List.of(
            List.class,
            Queue.class,
            SequencedCollection.class,
            SortedSet.class,
            SequencedMap.class,
            SortedMap.class,
            ConcurrentMap.class);

    private static final Pattern READ_ONLY = Pattern.compile(".*(Unmodifiable|Immutable|Singleton|Empty).*");

    /** The rows of JdbcTemplate. */
    private static final String SPRINGS_MAP = "org.springframework.util.LinkedCaseInsensitiveMap";

    private Containers() {}

    /** Null if the class is none of them. */
    static @Nullable UnaryOperator<Object> copierOf(Class<?> type, Copier.Run run) {
        boolean isHidden = type.getName().startsWith("java.util.") && !Modifier.isPublic(type.getModifiers());
        boolean isReadOnly = isHidden && READ_ONLY.matcher(type.getName()).matches();
        if (type == EnumMap.class || type.getName().equals(SPRINGS_MAP)) {
            return original -> copyValues(original, run);
        } else if (MAPS.containsKey(type) || type == TreeMap.class || (isHidden && Map.class.isAssignableFrom(type))) {
            Supplier<Map<@Nullable Object, @Nullable Object>> empty = MAPS.getOrDefault(type, LinkedHashMap::new);
            return original -> copy((Map<?, ?>) original, empty, isHidden, isReadOnly, run);
        } else if (COLLECTIONS.containsKey(type)
                || type == TreeSet.class
                || (isHidden && Collection.class.isAssignableFrom(type) && !Queue.class.isAssignableFrom(type))) {
            Supplier<Collection<@Nullable Object>> empty = COLLECTIONS.getOrDefault(
                    type, Set.class.isAssignableFrom(type) ? LinkedHashSet::new : ArrayList::new);
            return original -> copy((Collection<?>) original, empty, isHidden, isReadOnly, run);
        }
        return null;
    }

    @SuppressWarnings("unchecked") // a clone has the types of its original
    private static Object copyValues(Object original, Copier.Run run) {
        try {
            Map<Object, @Nullable Object> copy = (Map<Object, @Nullable Object>)
                    original.getClass().getMethod("clone").invoke(original);
            run.reference(copy);
            copy.replaceAll((key, value) -> run.copy(value));
            return copy;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object copy(
            Collection<?> original,
            Supplier<Collection<@Nullable Object>> empty,
            boolean isView,
            boolean isReadOnly,
            Copier.Run run) {
        Collection<@Nullable Object> copy = original instanceof Set<?> keys && isSorted(keys)
                ? new TreeSet<>(comparatorOf(keys, run))
                : empty.get();
        Object shown = alike(original, isReadOnly ? readOnly(copy) : copy);
        run.reference(shown);
        List<@Nullable Object> elements = new ArrayList<>(original.size());
        boolean hasCopies = false;
        for (Object element : original) {
            Object own = run.copy(element);
            hasCopies |= isCopy(own, element);
            elements.add(own);
        }
        copy.addAll(elements);
        if (original instanceof Set<?> set) {
            finish(set, (Set<?>) copy, isView, hasCopies, () -> copy.addAll(elements), run);
        }
        return shown;
    }

    private static Object copy(
            Map<?, ?> original,
            Supplier<Map<@Nullable Object, @Nullable Object>> empty,
            boolean isView,
            boolean isReadOnly,
            Copier.Run run) {
        Set<?> keys =
                original instanceof SortedMap<?, ?> sorted ? new TreeSet<>(sorted.comparator()) : original.keySet();
        Map<@Nullable Object, @Nullable Object> copy =
                isSorted(keys) ? new TreeMap<>(comparatorOf(keys, run)) : empty.get();
        Object shown = alike(original, isReadOnly ? readOnly(copy) : copy);
        run.reference(shown);
        List<Map.Entry<@Nullable Object, @Nullable Object>> entries = new ArrayList<>(original.size());
        boolean hasCopies = false;
        for (Map.Entry<?, ?> entry : original.entrySet()) {
            Object key = run.copy(entry.getKey());
            hasCopies |= isCopy(key, entry.getKey());
            entries.add(new AbstractMap.SimpleEntry<>(key, run.copy(entry.getValue())));
        }
        Runnable fill = () -> entries.forEach(entry -> copy.put(entry.getKey(), entry.getValue()));
        fill.run();
        finish(original.keySet(), copy.keySet(), isView, hasCopies, fill, run);
        return shown;
    }

    /** The JDK's views hand out the spliterator of the set behind them, which tells how that compares, unless it descends. */
    private static boolean isSorted(Set<?> keys) {
        Spliterator<?> behind = keys.spliterator();
        String name = behind.getClass().getName();
        if (name.startsWith("java.util.IdentityHashMap") || name.startsWith("java.util.WeakHashMap")) {
            throw new Copier.Refusal("it has a set or a map that goes by identities or weak references");
        }
        return keys instanceof SortedSet || behind.hasCharacteristics(Spliterator.SORTED);
    }

    @SuppressWarnings("unchecked") // it gets copies of what it has compared before
    private static @Nullable Comparator<Object> comparatorOf(Set<?> keys, Copier.Run run) {
        Comparator<Object> own = (Comparator<Object>)
                (keys instanceof SortedSet<?> sorted
                        ? sorted.comparator()
                        : keys.spliterator().getComparator());
        return own == null || own.getClass().getName().startsWith("java.") ? own : run.copy(own);
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isCopy(@Nullable Object own, @Nullable Object original) {
        return own != original;
    }

    private static Object readOnly(Object copy) {
        return switch (copy) {
            case NavigableSet<?> sorted -> Collections.unmodifiableNavigableSet(sorted);
            case SequencedSet<?> set -> Collections.unmodifiableSequencedSet(set);
            case NavigableMap<?, ?> sorted -> Collections.unmodifiableNavigableMap(sorted);
            case SequencedMap<?, ?> map -> Collections.unmodifiableSequencedMap(map);
            default -> Collections.unmodifiableList((List<?>) copy);
        };
    }

    /** A method may declare any interface of its result, and the caller casts a hit to that. */
    private static Object alike(Object original, Object copy) {
        for (Class<?> kind : KINDS) {
            if (kind.isInstance(original) && !kind.isInstance(copy)) {
                throw new Copier.Refusal(
                        "a copy of its " + original.getClass().getName() + " would be no " + kind.getSimpleName());
            }
        }
        return copy;
    }

    /** The set behind a view may be another library's, so the copy is asked for another spelling of a key. */
    private static void finish(
            Set<?> original, Set<?> copy, boolean isView, boolean hasCopies, Runnable fill, Copier.Run run) {
        run.refills.add(() -> {
            if (hasCopies) {
                copy.clear();
                fill.run();
            }
            if (copy.size() != original.size() || (isView && ignoresCase(original) != ignoresCase(copy))) {
                throw new Copier.Refusal(
                        "a copy of its " + original.getClass().getName() + " would compare keys in another way");
            }
        });
    }

    private static boolean ignoresCase(Set<?> keys) {
        for (Object key : keys) {
            if (!(key instanceof String text)) {
                return false;
            }
            String upper = text.toUpperCase(Locale.ROOT);
            String other = upper.equals(text) ? text.toLowerCase(Locale.ROOT) : upper;
            if (!other.equals(text)) {
                return keys.contains(other);
            }
        }
        return false;
    }

    /** Another library's set or map is copied by its fields, which is wrong if the copies of its keys have other hashes. */
    static void requireFindable(Object copy) {
        Set<?> keys = copy instanceof Map<?, ?> map ? map.keySet() : (Set<?>) copy;
        if (!keys.stream().allMatch(keys::contains)) {
            throw new Copier.Refusal("a copy of its " + copy.getClass().getName() + " would not find its keys");
        }
    }
}
