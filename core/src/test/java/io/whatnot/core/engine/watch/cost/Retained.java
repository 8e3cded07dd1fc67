package io.whatnot.core.engine.watch.cost;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Estimates the memory that an object keeps alive. It sees the JDK's containers through their public methods. */
final class Retained {
    private static final int HEADER_BYTES = 12;
    private static final int FIELD_BYTES = 5;
    private static final int CONTAINER_BYTES = 72;
    private static final int ENTRY_BYTES = 40;

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (Class<?> each = type; !each.getModule().isNamed(); each = each.getSuperclass()) {
                Stream.of(each.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
                        .forEach(fields::add);
            }
            return fields;
        }
    };

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> left = new ArrayDeque<>();
    private final Predicate<Object> isOfOthers;

    private Retained(Predicate<Object> isOfOthers) {
        this.isOfOthers = isOfOthers;
    }

    static long bytes(Object root, Predicate<Object> isOfOthers) {
        Retained walk = new Retained(isOfOthers);
        walk.reach(root);
        long bytes = 0;
        while (!walk.left.isEmpty()) {
            bytes += walk.visit(walk.left.pop());
        }
        return bytes;
    }

    private void reach(@Nullable Object object) {
        if (object != null && !(object instanceof Enum) && !isOfOthers.test(object) && seen.add(object)) {
            left.push(object);
        }
    }

    private long visit(Object object) {
        return switch (object) {
            case byte[] bytes -> HEADER_BYTES + (long) bytes.length;
            case long[] numbers -> HEADER_BYTES + (long) Long.BYTES * numbers.length;
            case String text -> ENTRY_BYTES + (long) text.length();
            case Object[] array -> visitAll(Arrays.asList(array), Integer.BYTES);
            case EnumSet<?> _ -> ENTRY_BYTES;
            case List<?> list when list.getClass().getModule().isNamed() -> visitAll(list, Integer.BYTES);
            case Collection<?> all when all.getClass().getModule().isNamed() -> visitAll(all, ENTRY_BYTES);
            case Map<?, ?> map -> visitAll(map.keySet(), ENTRY_BYTES) + visitAll(map.values(), 0) - CONTAINER_BYTES;
            default -> visitFields(object);
        };
    }

    private long visitAll(Collection<?> items, int itemBytes) {
        items.forEach(this::reach);
        return CONTAINER_BYTES + (long) itemBytes * items.size();
    }

    private long visitFields(Object object) {
        List<Field> fields = object.getClass().isArray() ? List.of() : FIELDS.get(object.getClass());
        try {
            for (Field field : fields) {
                reach(field.getType().isPrimitive() ? null : field.get(object));
            }
        } catch (IllegalAccessException e) {
            throw new LinkageError("a field that was made accessible is not", e);
        }
        return HEADER_BYTES + (long) FIELD_BYTES * fields.size();
    }
}
