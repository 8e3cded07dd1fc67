package io.whatnot.hibernate.differential;

import io.whatnot.hibernate.differential.model.Derived;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderColumn;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.sql.Blob;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.rowset.serial.SerialBlob;
import org.hibernate.annotations.NaturalId;

/** Random values for the fields of a family, and random changes of them. */
final class Expressions {
    /** Makes a new object each time. */
    record Value(String text, Function<Scope, Object> in) {
        static Value of(Object immutable) {
            return new Value(Beans.show(immutable, 0), scope -> immutable);
        }
    }

    /** Changes an object in place. */
    record Change(String text, BiConsumer<Scope, Object> apply) {}

    private final Random random;
    private final Family family;

    Expressions(Random random, Family family) {
        this.random = random;
        this.family = family;
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    int number() {
        return 1 + random.nextInt(Ids.ROWS);
    }

    String name() {
        return any(List.of("a", "a", "b", "c"));
    }

    /** @param isFirstFill whether it must not collide with the rows of other numbers */
    Value entity(Class<?> type, int number, boolean isFirstFill) {
        Map<Field, Value> values = new LinkedHashMap<>();
        for (Field field : Beans.fields(type)) {
            if (field.isAnnotationPresent(GeneratedValue.class)
                    || field.isAnnotationPresent(Derived.class)
                    || isInverse(field)) {
                continue;
            }
            boolean isUnique = field.isAnnotationPresent(NaturalId.class)
                    || field.getName().equals("code");
            if (field.isAnnotationPresent(MapsId.class) || (Beans.isId(field) && Beans.isEntity(field.getType()))) {
                values.put(field, reference(field.getType(), number));
            } else if (Beans.isId(field)) {
                int part = field.getName().equals("area") ? number % Ids.ROWS + 1 : number;
                values.put(field, new Value("", scope -> Ids.value(field.getType(), part)));
            } else if (isFirstFill
                    && (field.isAnnotationPresent(OneToOne.class) || (isUnique && Beans.isEntity(field.getType())))) {
                values.put(field, reference(field.getType(), number));
            } else if (isUnique && !Beans.isEntity(field.getType())) {
                values.put(field, Value.of(Ids.value(field.getType(), number)));
            } else if (field.isAnnotationPresent(OneToMany.class)) {
                values.put(
                        field,
                        collection(field.getType(), List.of(reference(argument(field.getGenericType(), 0), number))));
            } else {
                values.put(field, field.getName().equals("name") ? Value.of(name()) : value(field.getGenericType()));
            }
        }
        Value bean = bean(type, values);
        return new Value(bean.text.replaceFirst("\\(", "#" + number + "("), bean.in);
    }

    private static boolean isInverse(Field field) {
        OneToMany one = field.getAnnotation(OneToMany.class);
        ManyToMany many = field.getAnnotation(ManyToMany.class);
        return (one != null && !one.mappedBy().isEmpty())
                || (many != null && !many.mappedBy().isEmpty())
                || field.getName().equals("aliases");
    }

    private static Value bean(Class<?> type, Map<Field, Value> values) {
        return new Value(
                values.entrySet().stream()
                        .filter(each -> !each.getValue().text.isEmpty())
                        .map(each -> each.getKey().getName() + "=" + each.getValue().text)
                        .collect(Collectors.joining(", ", "new " + type.getSimpleName() + "(", ")")),
                scope -> {
                    Map<Field, Object> made = new LinkedHashMap<>();
                    values.forEach((field, value) -> made.put(field, value.in.apply(scope)));
                    return Beans.create(type, made);
                });
    }

    private Value reference(Class<?> type, int number) {
        Class<?> target = type.getSimpleName().equals("Row") ? family.types().get(random.nextInt(2)) : type;
        return new Value("find(" + target.getSimpleName() + "#" + number + ")", scope -> scope.find(target, number));
    }

    @SuppressWarnings("JavaUtilDate")
    private Value value(Type generic) {
        Class<?> type = raw(generic);
        int small = random.nextInt(3);
        if (Beans.isEntity(type)) {
            return random.nextInt(6) == 0 ? Value.of(null) : reference(type, number());
        } else if (type == String.class) {
            return Value.of(name());
        } else if (type == int.class || type == Integer.class) {
            return Value.of(small);
        } else if (type == boolean.class) {
            return Value.of(small == 0);
        } else if (type == Date.class) {
            return new Value("new Date(" + small + ")", scope -> new Date(1_000_000_000L * (small + 1)));
        } else if (type == byte[].class) {
            return new Value("new byte[] {" + small + "}", scope -> new byte[] {(byte) small});
        } else if (type == String[].class) {
            return new Value("new String[] {x, " + small + "}", scope -> new String[] {"x", "" + small});
        } else if (type == StringBuilder.class) {
            return new Value("new StringBuilder(" + small + ")", scope -> text(small));
        } else if (type == Blob.class) {
            return new Value("a blob", scope -> blob());
        } else if (Collection.class.isAssignableFrom(type)) {
            return collection(
                    type,
                    Stream.generate(() -> value(argument(generic, 0)))
                            .limit(small + 1)
                            .toList());
        } else if (Map.class.isAssignableFrom(type)) {
            Change put = put(generic);
            return new Value("new Map" + put.text, scope -> {
                Map<Object, Object> map = type == SortedMap.class ? new TreeMap<>() : new HashMap<>();
                put.apply.accept(scope, map);
                return map;
            });
        } else if (Beans.isOfModel(type)) {
            Map<Field, Value> values = new LinkedHashMap<>();
            Beans.fields(type).forEach(field -> values.put(field, value(field.getGenericType())));
            return bean(type, values);
        }
        return Value.of(Ids.value(type, number()));
    }

    private static StringBuilder text(int number) {
        return new StringBuilder().append(number).reverse();
    }

    private static Blob blob() {
        try {
            return new SerialBlob(new byte[] {1});
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private static Value collection(Class<?> type, List<Value> elements) {
        return new Value(elements.stream().map(Value::text).toList().toString(), scope -> {
            Collection<Object> made = type == List.class
                    ? new ArrayList<>()
                    : type == SortedSet.class ? new TreeSet<>() : new LinkedHashSet<>();
            elements.stream()
                    .map(element -> element.in.apply(scope))
                    .filter(Objects::nonNull)
                    .forEach(made::add);
            return made;
        });
    }

    /** A change of one field of an entity or an embeddable. */
    Change change(Class<?> type) {
        Field field = any(Beans.fields(type).stream()
                .filter(each -> !Beans.isId(each)
                        && !each.isAnnotationPresent(Derived.class)
                        && !each.isAnnotationPresent(MapsId.class))
                .toList());
        Change inPlace = random.nextInt(4) == 0 && !isInverse(field) ? null : inPlace(field);
        if (inPlace != null) {
            return new Change("." + field.getName() + inPlace.text, (scope, bean) -> {
                Object value = Beans.get(bean, field);
                if (value != null) {
                    inPlace.apply.accept(scope, value);
                }
            });
        }
        Value value = value(field.getGenericType());
        return new Change(
                "." + field.getName() + " = " + value.text,
                (scope, bean) -> Beans.set(bean, field, value.in.apply(scope)));
    }

    /** Null if the field's values are immutable. */
    @SuppressWarnings("JavaUtilDate") // it is mutable, which is the point
    private Change inPlace(Field field) {
        Class<?> type = field.getType();
        int small = 3 + random.nextInt(3);
        if (type == Date.class) {
            return new Change(
                    ".setTime(" + small + ")", (scope, time) -> ((Date) time).setTime(1_000_000_000L * small));
        } else if (type.isArray()) {
            Object element = type == byte[].class ? (Object) (byte) small : "" + small;
            return new Change("[0] = " + small, (scope, array) -> {
                if (Array.getLength(array) > 0) {
                    Array.set(array, 0, element);
                }
            });
        } else if (type == StringBuilder.class) {
            return new Change(".append(" + small + ")", (scope, text) -> ((StringBuilder) text).append(small));
        } else if (Collection.class.isAssignableFrom(type)) {
            return ofCollection(field);
        } else if (Map.class.isAssignableFrom(type)) {
            return random.nextInt(4) == 0 || isInverse(field)
                    ? new Change(".clear()", (scope, map) -> ((Map<?, ?>) map).clear())
                    : put(field.getGenericType());
        }
        return isMutableBean(type) ? change(type) : null;
    }

    private static boolean isMutableBean(Class<?> type) {
        return Beans.isOfModel(type) && !Beans.isEntity(type) && !type.isRecord();
    }

    @SuppressWarnings("unchecked") // the value is made for the field
    private Change ofCollection(Field field) {
        Class<?> type = argument(field.getGenericType(), 0);
        int choice = random.nextInt(8);
        if (choice == 0) {
            return new Change(".clear()", (scope, all) -> ((Collection<?>) all).clear());
        } else if (choice <= 2) {
            return new Change(".remove(least)", (scope, all) -> least(all).ifPresent(((Collection<?>) all)::remove));
        } else if (choice == 3 && field.isAnnotationPresent(OrderColumn.class)) {
            return new Change(".reverse()", (scope, all) -> Collections.reverse((List<?>) all));
        } else if (choice == 4 && isMutableBean(type)) {
            Change inner = change(type);
            return new Change(
                    ".least" + inner.text,
                    (scope, all) -> least(all).ifPresent(element -> inner.apply.accept(scope, element)));
        }
        Value element = value(type);
        return new Change(
                ".add(" + element.text + ")",
                (scope, all) ->
                        Optional.ofNullable(element.in.apply(scope)).ifPresent(((Collection<Object>) all)::add));
    }

    private static Optional<?> least(Object elements) {
        return ((Collection<?>) elements)
                .stream().filter(Objects::nonNull).min(Comparator.comparing(element -> Beans.show(element, 0)));
    }

    @SuppressWarnings("unchecked") // the values are made for the field
    private Change put(Type map) {
        Value key = value(argument(map, 0));
        Value value = value(argument(map, 1));
        return new Change(".put(" + key.text + ", " + value.text + ")", (scope, target) -> {
            Object madeKey = key.in.apply(scope);
            Object made = value.in.apply(scope);
            if (madeKey != null && made != null) {
                ((Map<Object, Object>) target).put(madeKey, made);
            }
        });
    }

    private static Class<?> argument(Type generic, int index) {
        return raw(((ParameterizedType) generic).getActualTypeArguments()[index]);
    }

    private static Class<?> raw(Type type) {
        return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    }
}
